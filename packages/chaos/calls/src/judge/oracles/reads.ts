import { compared, type Violation } from '../../cases/violation.ts';
import { isNumber } from '../../instruments/effects/amounts.ts';
import { compare, linesIn, pathsThatDiffer } from '../../instruments/effects/compare.ts';
import { STATUS } from '../../instruments/effects/facts.ts';
import { labelsIn } from '../../instruments/effects/fields.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { isError } from '../../instruments/effects/status.ts';
import type { Judging } from '../judging.ts';

// Judges the response to a read that has met a write or a fault.

/** No field may keep its value of before the write, unless an order without a race leaves it too. */
export function judgeCachedRead(record: Judging<'cached-read'>): readonly Violation[] {
  const { found, before, after, afterWriteAlone, eviction } = record;
  if (!found || !after || [found, before, after, afterWriteAlone].some((line) => !line || isError(line.fact.status)))
    return [];
  const changed = pathsThatDiffer(before, found);
  const wrong = pathsThatDiffer(afterWriteAlone, found);
  if (!pathsThatDiffer(after, found).some((path) => wrong.includes(path) && !changed.includes(path))) return [];
  return [{ rule: 'stale-read', after: 'race', eviction, ...compared(compare([after], [found]), 'after the write') }];
}

/** A read that a whole write has overtaken has to show the state before that write, or the state after it. */
export function judgeHeldRead({ subject, statuses, found, before, after }: Judging<'held-read'>): readonly Violation[] {
  const { code, meaning } = statuses.found;
  if (isError(statuses.found) && !statuses.sound.some(isError))
    return [{ rule: 'error-in-race', subject, sender: 'B', status: code, isOnPurpose: meaning === 'unavailable' }];
  if ([statuses.found, ...statuses.sound].some((one) => one.meaning !== 'ok') || !found || !after) return [];
  const sinceOld = pathsThatDiffer(before, found);
  const untilNext = pathsThatDiffer(after, found);
  if (sinceOld.length === 0 || untilNext.length === 0) return [];
  const hasWrongNumber = sinceOld.some(
    (path) =>
      untilNext.includes(path) &&
      !path.includes('[]') &&
      [found, before, after].every((line) => isNumber(line?.fields.get(path))),
  );
  return [{ rule: 'torn-read', hasWrongNumber, ...compared(compare([after], [found]), 'after the write') }];
}

/** A read with a fault may fail. But it must not succeed with other data, or blame its caller. */
export function judgeFaultedRead(record: Judging<'faulted-read'>): readonly Violation[] {
  const { reply, dependency, mayDiffer } = record;
  if (reply.meaning === 'timeout') return [{ rule: 'hang', subject: dependency, sender: 'read' }];
  const isAccepted = reply.outcome === 'accepted';
  const mismatch = compare(record.expected, record.found);
  const [expected, found] = linesIn(mismatch);
  if (!(isAccepted || reply.meaning === 'denied') || expected === undefined || found === undefined) return [];
  const labelsOf = (line: Line) => labelsIn([...line.fields.values()].join());
  const isEmpty = [...found.fields].every(([path, value]) => path === STATUS || value === 'null');
  const lacksData = isAccepted && (isEmpty || labelsOf(expected).some((label) => !labelsOf(found).includes(label)));
  if (!lacksData && mayDiffer) return [];
  const content = lacksData ? 'lacking' : isAccepted ? 'other' : undefined;
  return [{ rule: 'wrong-read', content, status: reply.code, ...compared(mismatch) }];
}
