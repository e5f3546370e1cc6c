// Provokes a conflict before any fault. A description that misreads a refusal as a success would make a sound system look broken.
import { randomUUID } from 'node:crypto';
import type { Requests } from '../../http/requests.ts';
import { Aborted, type Operations } from '../../operations/operations.ts';
import { type Preflight, send } from '../../system/preflight.ts';
import type { Exchanges } from './exchanges.ts';

/** The operation of the preflight. Its value is `lock` or `transaction`, and its result tells whether the conflict was refused. */
export const TRY_CONFLICT = 'try-conflict';

/**
 * Why the description takes a conflict for a success, or null. A transaction with `begin` may wait for its rival, so it is not tried.
 * @param key the key of the description that serves the workload
 */
export async function whyConflictPasses(
  { transaction }: Requests,
  key: string | undefined,
  preflight: Preflight,
): Promise<string | null> {
  if (key !== 'lock' && (key !== 'transaction' || transaction?.begin !== undefined)) return null;
  const outcome = await send({ f: TRY_CONFLICT, value: key }, preflight);
  if (outcome.type !== 'ok' || outcome.value === true) return null;
  const what =
    key === 'lock' ? 'a taken lock was granted again' : 'a transaction was committed after its read had changed';
  return `${what}: ${outcome.transcript}. If that response is a refusal, say "mismatch: TEXT" or "mismatch: { without: TEXT }"`;
}

export async function isConflictRefused(
  system: Required<Operations<Exchanges>>,
  http: Exchanges,
  what: unknown,
): Promise<boolean> {
  const key = http.naming.key(`conflict-${randomUUID()}`);
  if (what === 'lock') {
    const acquire = (holder: string) => system.acquire(http, key, { holder, leaseMs: 60_000 });
    await acquire('first');
    return !(await acquire('second'));
  }
  try {
    await system.transaction(http, async (transaction) => {
      await transaction.read(key);
      await system.transaction(http, async (rival) => void (await rival.write(key, 'rival')));
      await transaction.write(key, 'late');
    });
    return false;
  } catch (thrown) {
    if (thrown instanceof Aborted) return true;
    throw thrown;
  }
}
