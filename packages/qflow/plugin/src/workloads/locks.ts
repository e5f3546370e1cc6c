import type { Json } from '@qflow/checkers';
import type { PlannedOperation, Workload } from '@qflow/core';
import type { Random } from '@qflow/ports';
import * as z from 'zod';

const optionsSchema = z.strictObject({
  /** How many locks, each with the register that it guards. */
  locks: z.int().positive().max(100).default(12),
  /** How long others wait for a holder that does nothing. */
  leaseMs: z.number().positive().max(60_000).default(150),
  /** In what share of the pairs the first holder stands still before it writes, as a paused process does. */
  late: z.number().min(0).max(1).default(0.4),
  /** For how long it does: longer than its lease. */
  standsStillMs: z.number().positive().max(60_000).default(500),
  ratePerSecond: z.number().positive().max(1_000).default(15),
  /** The share of operations that read a register instead. */
  reads: z.number().min(0).max(0.9).default(0.3),
  /** The share of operations that ask for locks as such, also for those that others hold, and under tokens that may be wrong. */
  asks: z.number().min(0).max(0.9).default(0),
  /** Whether clients also write under guessed tokens. Refusals then tell the state of the lock. */
  inDetail: z.boolean().default(false),
  timeoutMs: z.number().positive().default(4_000),
});

export type LocksOptions = z.input<typeof optionsSchema>;

/** So many asks go to one lock before the next has its turn: tokens that are guessed are often right. */
const asksEach = 15;

/**
 * Registers that are written only by who holds their lock, one lock after the other, by two clients each time, the second
 * right after the first. A `guarded-write` of `{value, leaseMs, standsStillMs}` takes the lock of the register's name, stands
 * still, writes under its token, and releases the lock; it is answered with `{token, version}`, and refused as a mismatch
 * where another has the lock by then. A `read` needs no lock.
 *
 * With `asks`, also `acquire` of `{holder, leaseMs, seen}`, and `renew` and `release` of `{token}`, of locks that guard nothing.
 * The first two are answered with `{token, renewals}`, a release with `released`, and what is refused with `taken` or `stale`.
 * With `inDetail`, also `write-under` of `{token}`, answered with `written`. Refusals then are `{taken: {holder, leaseMs, token, renewals}}`
 * and `{stale}`, the newest token.
 */
export function locks(options: LocksOptions = {}): Workload {
  const complete = optionsSchema.parse(options);
  const { leaseMs, late, standsStillMs, ratePerSecond, reads, asks, inDetail, timeoutMs } = complete;
  const names = Array.from({ length: complete.locks }, (_, place) => `k${place + 1}`);

  return {
    name: 'locks',
    options: complete,
    ratePerSecond,
    timeoutMs,
    begin(random) {
      let writes = 0;
      let asked = 0;
      return (sequence) => {
        if (asks > 0 && random.unit() < asks) {
          const key = `asked-${Math.floor(asked / asksEach) + 1}`;
          asked += 1;
          return { key, ...(inDetail ? askInDetail : ask)(random, `h${sequence}`, leaseMs) };
        }
        if (random.unit() < reads) {
          return { f: 'read', key: names[random.between(0, names.length - 1)]!, value: null };
        }
        const key = names[Math.floor(writes / 2) % names.length]!;
        const isLate = writes % 2 === 0 && random.unit() < late;
        writes += 1;
        const value = { value: `v${sequence}`, leaseMs, standsStillMs: isLate ? standsStillMs : 0 };
        return { f: 'guarded-write', key, value };
      };
    },
    probe: (name) => ({ f: 'write', key: 'probes', value: `probe-${name}` }),
    finalReads: (): readonly PlannedOperation[] => names.map((key) => ({ f: 'read', key, value: null })),
  };
}

type Ask = { readonly f: string; readonly value: Readonly<Record<string, Json>> };

/** Tokens and renewals are few, so that what is asked for meets what there is, and what there was. */
function ask(random: Random, holder: string, leaseMs: number): Ask {
  const token = random.between(1, 4);
  const kind = random.unit();
  if (kind < 0.3) return { f: 'renew', value: { token } };
  if (kind < 0.6) return { f: 'release', value: { token } };
  const seen = random.unit() < 0.5 ? null : { token, renewals: random.between(0, 2) };
  return { f: 'acquire', value: { holder, leaseMs, seen } };
}

function askInDetail(random: Random, holder: string, leaseMs: number): Ask {
  const { f, value } =
    random.unit() < 0.2
      ? { f: 'write-under', value: { token: random.between(1, 2) } }
      : ask(random, holder, leaseMs * random.between(1, 3));
  return { f, value: { ...value, inDetail: true } };
}
