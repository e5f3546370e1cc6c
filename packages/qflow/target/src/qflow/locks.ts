import { MISMATCH, type Outcome, type PlannedOperation } from '@qflow/core';
import type { LockOperation, Operation, Result, Seen } from '@qflow/engine';
import type { Ask } from './transactions.ts';
import type { Wire } from './wire.ts';

/** A write of the workload `locks`, by somebody who takes the lock of the register's name for it. */
interface Tenure {
  readonly key: string;
  readonly value: string;
  readonly leaseMs: number;
  /** From having the lock to writing. */
  readonly standsStillMs: number;
}

/** What `guarded-write` asks for; null for any other operation. */
export function tenureOf({ f, key, value }: PlannedOperation): Tenure | null {
  return f === 'guarded-write' && key !== undefined ? { key, ...(value as unknown as Omit<Tenure, 'key'>) } : null;
}

type Asked = { readonly inDetail?: boolean; readonly token: number };

/** What is asked of a lock as such, as the ledger has it; null for any other operation. */
export function lockOperationOf({ f, key, value }: PlannedOperation): Operation | null {
  if (key === undefined || !['acquire', 'renew', 'release', 'write-under'].includes(f)) return null;
  const { inDetail: _, ...asked } = value as Asked;
  return f === 'write-under'
    ? { kind: 'guarded-write', key, value: null, guard: { lock: key, ...asked } }
    : ({ kind: `${f}-lock`, lock: key, ...asked } as LockOperation);
}

/** A refusal is an answer too: it tells who has the lock. */
export function lockOutcomeOf({ value }: PlannedOperation, result: Result, node: string): Outcome {
  const { inDetail = false } = value as Asked;
  switch (result.kind) {
    case 'lock-held':
      return { type: 'ok', value: { token: result.token, renewals: result.renewals }, node };
    case 'lock-released':
      return { type: 'ok', value: 'released', node };
    case 'written':
      return { type: 'ok', value: 'written', node };
    case 'lock-taken': {
      const { holder, leaseMs, token, renewals } = result;
      return { type: 'ok', value: inDetail ? { taken: { holder, leaseMs, token, renewals } } : 'taken', node };
    }
    case 'stale-token':
      return { type: 'ok', value: inDetail ? { stale: result.newest } : 'stale', node };
    default:
      return { type: 'fail', error: result.kind, node };
  }
}

/**
 * Takes the lock, writes under its token, and releases it. Like every holder it may find when it writes that its lease was
 * over and another has the lock: then it surely wrote nothing.
 */
export async function writeUnderLock(
  { key, value, leaseMs, standsStillMs }: Tenure,
  ask: Ask,
  wire: Pick<Wire, 'nowMs' | 'after'>,
  withinMs: number,
): Promise<Outcome> {
  const deadlineMs = wire.nowMs() + withinMs;
  const leftMs = () => Math.max(0, Math.floor(deadlineMs - wire.nowMs()));
  const pause = (delayMs: number) => new Promise<void>((resolve) => void wire.after(delayMs, resolve));

  let token: number | null = null;
  let seen: Seen | null = null;
  while (token === null) {
    const { outcome, result } = await answerTo(
      { kind: 'acquire-lock', lock: key, holder: value, leaseMs, seen },
      ask,
      leftMs(),
    );
    if (result?.kind === 'lock-held') {
      token = result.token;
    } else if (result?.kind === 'lock-taken' && result.leaseMs < leftMs()) {
      // If it is still like this when the lease is over, its holder is taken for gone.
      await pause(result.leaseMs);
      seen = { token: result.token, renewals: result.renewals };
    } else {
      return { type: 'fail', error: outcome.type === 'ok' ? 'the lock stayed taken' : outcome.error };
    }
  }

  await pause(standsStillMs);
  if (leftMs() === 0) {
    return { type: 'fail', error: 'its time was over before it wrote' };
  }
  const guard = { lock: key, token };
  const written = await ask({ kind: 'guarded-write', key, value, guard }, leftMs(), (result, node) =>
    result.kind === 'written'
      ? { type: 'ok', value: { value, token: guard.token, version: result.version }, node }
      : { type: 'fail', error: result.kind === 'stale-token' ? MISMATCH : result.kind, node },
  );
  if (written.type === 'ok') {
    await answerTo({ kind: 'release-lock', ...guard }, ask, leftMs());
  }
  return written;
}

/** The result itself, which is null unless the outcome is `ok`. */
async function answerTo(
  operation: Operation,
  ask: Ask,
  withinMs: number,
): Promise<{ readonly outcome: Outcome; readonly result: Result | null }> {
  const results: Result[] = [];
  const outcome = await ask(operation, withinMs, (result, node) => {
    results.push(result);
    return { type: 'ok', value: null, node };
  });
  return { outcome, result: results[0] ?? null };
}
