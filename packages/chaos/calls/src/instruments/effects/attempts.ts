import { type Call, isAmong } from '../trace/call.ts';
import { factOf, type LinePair, pathsIn, pathsThatDiffer } from './compare.ts';
import { STEP } from './facts.ts';
import { hasTime } from './generated.ts';
import type { Line } from './masks.ts';
import { isNamedAmount, isNamedAttempts, isNamedNote, isNamedRecord } from './names.ts';

/**
 * Whether a change of a refused request only counts or logs the attempt. Any other leftover of a refusal, such as a half-made order,
 * is damage, and does not excuse the same leftover after a fault.
 * @param whole the effect of the accepted request, with its `calls`
 */
export function recordsAttempt(pair: LinePair, whole: readonly Line[], calls: readonly Call[]): boolean {
  const fact = factOf(pair);
  const paths = pathsIn(pair);
  const isTime = (path: string): boolean => hasTime(pair[1]?.fact.fields.get(path)?.join() ?? '');
  const isNamed = isNamedRecord(fact) || isNamedAttempts(fact.subject);
  const isNewRow = fact.kind === 'added' && pair[0] === undefined;
  if (!isNewRow)
    return (
      fact.kind !== 'removed' &&
      paths.every(
        (path) => isTime(path) || isNamedNote(path) || isNamedAttempts(path) || (isNamed && !isNamedAmount(path)),
      )
    );

  const isReferredTo = whole.some(
    (line) => line.fact.subject !== fact.subject && [...line.fact.fields.values()].join().includes(`|${fact.subject}`),
  );
  const isQueried = calls.some(({ kind, touches }) => kind === 'read' && isAmong(fact.subject, touches));
  const looksLikeLog = !isQueried && [...fact.fields.keys()].some(isTime) && !paths.some(isNamedAmount);
  return !isReferredTo && (isNamed || looksLikeLog);
}

/** Whether an amount differs, or a number that is no count of attempts and no version. */
export function movesNumber([before, after]: LinePair): boolean {
  const isCount = (path: string): boolean =>
    after?.fields.get(path)?.startsWith(STEP) === true &&
    !hasTime(after.fact.fields.get(path)!.join()) &&
    !isNamedNote(path) &&
    !isNamedAttempts(path);
  return pathsThatDiffer(before, after).some((path) => isCount(path) || isNamedAmount(path));
}
