import type { Checker } from '../checker.ts';
import { type History, isFaultEvent } from '../history/history.ts';
import { byKey, linesOf, type Operation, operations } from '../history/operations.ts';
import { fail, inconclusive, pass, type Verdict } from '../verdict.ts';
import { lostWriteAdvice } from './advice.ts';
import { lossEvidence, sizeOfLoss } from './loss.ts';

/** The phase whose reads count as final: it comes after all harm is healed and all other operations are over. */
export const FINAL_READS = 'final-reads';

/**
 * The final read of each key returns the last acknowledged write, or a write that may follow it.
 *
 * Reads registers: `write` with a value, `cas` with `[old, new]`, `read`; final are those of the phase `final-reads`.
 */
export function noLostWrites(): Checker {
  return {
    name: 'no-lost-writes',
    meaning: 'The final read of each key returns the last acknowledged write, or a write that may follow it.',
    category: 'durability',
    advice: lostWriteAdvice,

    check(history) {
      const all = operations(history);
      const unread: string[] = [];
      const losses: Loss[] = [];
      let acknowledged = 0;

      for (const [key, ofKey] of byKey(all)) {
        const written = ofKey.filter((operation) => operation.outcome === 'ok' && writtenBy(operation) !== undefined);
        if (written.length === 0) continue;
        acknowledged += written.length;

        const finalReads = ofKey.filter(isFinalRead);
        if (finalReads.length === 0) unread.push(key);
        const [greatest] = finalReads
          .map((read) => lossSeenBy(read, ofKey, written))
          .sort((one, other) => other.lost.length - one.lost.length);
        if (greatest !== undefined && greatest.lost.length > 0) losses.push(greatest);
      }

      if (losses.length > 0) return lossOf(history, losses, acknowledged);
      if (unread.length > 0) {
        return inconclusive(`no final read completed for ${unread.map((key) => JSON.stringify(key)).join(', ')}`);
      }
      if (acknowledged === 0) return inconclusive('no write was acknowledged');
      return hidesLosses(history, all) ? inconclusive(unseen) : pass();
    },
  };
}

const isFinalRead = ({ f, outcome, phase }: Operation): boolean =>
  f === 'read' && outcome === 'ok' && phase === FINAL_READS;

interface Loss {
  readonly read: Operation;
  /** Acknowledged, and surely later than what was read. */
  readonly lost: readonly Operation[];
  /** Those that may have written what was read. */
  readonly seen: readonly Operation[];
}

function lossSeenBy(read: Operation, ofKey: readonly Operation[], acknowledged: readonly Operation[]): Loss {
  const value = JSON.stringify(read.result);
  const seen = ofKey.filter(
    (operation) =>
      operation.outcome !== 'fail' &&
      operation.invokedAt < read.completedAt &&
      JSON.stringify(writtenBy(operation)) === value,
  );
  // Whatever was invoked after all writers of the value had completed surely follows them.
  const overAt = seen.reduce((latest, { completedAt }) => Math.max(latest, completedAt), -1);
  const lost = acknowledged.filter(({ invokedAt, completedAt }) => invokedAt > overAt && completedAt < read.invokedAt);
  return { read, lost, seen };
}

/** Its size first, then the key that lost the most. */
function lossOf(history: History, losses: readonly Loss[], acknowledged: number): Verdict {
  const lost = losses.flatMap((loss) => loss.lost).sort((one, other) => one.invokedAt - other.invokedAt);
  const size = sizeOfLoss(
    history,
    lost.map((operation) => ({ operation, value: writtenBy(operation) })),
    acknowledged,
  );
  const worst = losses.reduce((one, other) => (other.lost.length > one.lost.length ? other : one));
  const [first] = worst.lost;
  const { read, seen } = worst;
  const where = read.key === undefined ? '' : ` of ${JSON.stringify(read.key)}`;
  const wrote = JSON.stringify(first === undefined ? null : writtenBy(first));
  return fail(
    `${size}: the final read${where} returned ${JSON.stringify(read.result)}, but ${wrote} was acknowledged after that`,
    [...[...seen, ...worst.lost.slice(0, 1), read].flatMap(linesOf), lossEvidence(history, lost, acknowledged)],
  );
}

const unseen = 'no client read before the end, and later writes may hide a loss: let the workload read, or take "set"';

/** Whether harm was done, every register was written to after it, and nobody looked in between. */
function hidesLosses({ events }: History, all: readonly Operation[]): boolean {
  const healedAt = events.findLastIndex((event) => isFaultEvent(event) && event.phase === 'healed');
  if (healedAt < 0 || all.some(({ f, outcome, phase }) => f === 'read' && outcome === 'ok' && phase !== FINAL_READS)) {
    return false;
  }
  const written = [...byKey(all.filter((operation) => writtenBy(operation) !== undefined)).values()];
  return written.every((ofKey) => ofKey.some(({ invokedAt, outcome }) => outcome === 'ok' && invokedAt > healedAt));
}

/** The value that the operation leaves behind, or undefined when it writes nothing. */
function writtenBy({ f, value }: Operation) {
  if (f === 'write') return value;
  if (f === 'cas' && Array.isArray(value)) return value[1];
  return undefined;
}
