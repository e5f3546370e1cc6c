import * as z from 'zod';
import { thresholds } from '../crypto/thresholds.ts';

export const hex = (bytes: number) =>
  z.string().regex(new RegExp(`^[0-9a-f]{${bytes * 2}}$`), `must be ${bytes} bytes in lower-case hex`);

/** Keys that each validator made for itself. */
const madeKeys = z.strictObject({
  /** One for each validator, in order. */
  seats: z
    .array(z.strictObject({ seal: hex(48), possession: hex(96) }))
    .min(1)
    .max(16)
    .readonly(),
});

const dealtKey = z.strictObject({
  threshold: z.int().min(1).max(16),
  group: hex(48),
  shares: z.array(hex(48)).min(1).max(16).readonly(),
});

/** Keys that one dealer made for the whole cluster. */
const dealtKeys = z.strictObject({ quorum: dealtKey, result: dealtKey });

/** What anyone may know of a cluster's keys. */
export const clusterKeys = z.union([madeKeys, dealtKeys]);

/** What one validator knows of them. */
export const nodeKeys = z.union([
  z.strictObject({ cluster: clusterKeys, secret: z.strictObject({ seal: hex(32) }) }),
  z.strictObject({ cluster: dealtKeys, secret: z.strictObject({ quorum: hex(32), result: hex(32) }) }),
]);

/** Where keys do not fit so many validators, and why. */
export function* misfitsOf(
  keys: z.infer<typeof clusterKeys>,
  validators: number,
): Generator<[(string | number)[], string]> {
  if ('seats' in keys) {
    if (keys.seats.length !== validators) {
      yield [['seats'], `must hold one key for each of ${validators} validators`];
    }
    return;
  }
  const needed = thresholds(validators);
  for (const key of ['quorum', 'result'] as const) {
    if (keys[key].threshold !== needed[key]) {
      yield [[key, 'threshold'], `must be ${needed[key]} for ${validators} validators`];
    }
    if (keys[key].shares.length !== validators) {
      yield [[key, 'shares'], `must hold one key for each of ${validators} validators`];
    }
  }
}
