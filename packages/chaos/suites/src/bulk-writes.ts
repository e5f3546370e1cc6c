import { register, type Subject, type Workload } from '@qflow/core';

/** The size of a value, which is large unless the rate is. */
const valueSizes = { leastBytes: 1_000, mostBytes: 60_000 };

/** A load of large values that writes about so many bytes a second at the target's rate, with the exact figure. */
export function bulkWrites(
  { ratePerSecond = 25 }: Pick<Subject, 'ratePerSecond'>,
  wantedBytesPerSecond: number,
): { workload: Workload; bytesPerSecond: number } {
  const writesPerSecond = ratePerSecond / 2;
  const { leastBytes, mostBytes } = valueSizes;
  const valueBytes = Math.min(mostBytes, Math.max(leastBytes, Math.round(wantedBytesPerSecond / writesPerSecond)));
  const workload = register({
    keys: 3,
    ratePerSecond,
    valueBytes,
    mix: { read: 1, write: 1, cas: 0 },
    timeoutMs: 4_000,
  });
  // At a lower rate the links would have room.
  return { workload: { ...workload, isRateStated: true }, bytesPerSecond: valueBytes * writesPerSecond };
}
