import { allPairsIn, compared, type Graded, type Violation } from '../../cases/violation.ts';
import { linesIn, type Mismatch, mismatchOf, storedIn } from '../../instruments/effects/compare.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { isWrittenBy } from '../../instruments/effects/roles.ts';
import type { Call } from '../../instruments/trace/call.ts';
import type { Judging } from '../judging.ts';

// Judges a violation again, by what its kind has found out since. The excuses then get it once more.

export function judgeFollowUp(record: Judging<'follow-up'>): readonly Violation[] {
  const { violation } = record;
  if (record.end === 'unfinished' && violation.rule === 'half-done-across-systems')
    return [{ ...violation, rule: 'half-done', excuse: undefined }];
  if (record.end !== 'broken-read') return [violation];
  const isRaisedByRead = violation.excuse !== undefined;
  return [{ ...(isRaisedByRead ? failureFrom(violation) : violation), brokenRead: record.read, isRaisedByRead }];
}

/** As the oracles would have judged with the broken read among theirs. */
function failureFrom({ effect, comparedWith }: Violation): Violation {
  if (effect === undefined) throw new TypeError('a read breaks only over an effect');
  const { after, differences, left } = effect;
  const gravest = (graded: Graded): Mismatch =>
    storedIn(linesIn(graded)).length > 0 ? graded : mismatchOf(allPairsIn(graded));
  const evidence = { effect, ...compared(gravest(differences), after === 'race' ? comparedWith : undefined) };
  if (left !== undefined) return { rule: 'half-done', left: gravest(left).extra, isLeftToJob: false, ...evidence };
  return { rule: after === 'race' ? 'no-serial-order' : 'incomplete', ...evidence };
}

export function judgeFirstUse({ violation, setUp, race }: Judging<'first-use'>): readonly Violation[] {
  if (race === undefined) return leavesOnlySetUp(violation, setUp) ? [] : [violation];
  if (violation.rule !== 'error-in-race' || violation.mayBeRefusal) return [violation];
  // A request may be turned away on purpose while no call fails, and any two transactions may conflict.
  const isOfSetUp = ({ shape, touches }: Call): boolean =>
    setUp.some((one) => one.shape === shape || touches.some((table) => one.writes.includes(table)));
  const hasFailed = race.failed.length === 0 ? !violation.isOnPurpose : race.failed.some(isOfSetUp);
  return [hasFailed ? { ...violation, rule: 'failed-first-use' } : violation];
}

/** A finished set-up may stay although its request has failed, so that is not even a note. */
function leavesOnlySetUp(violation: Violation, setUp: readonly Call[]): boolean {
  const isSetUp = (lines: readonly Line[]): boolean =>
    storedIn(lines).every(({ fact }) => setUp.some((call) => isWrittenBy(fact, call)));
  if (violation.rule === 'half-done-across-systems') return isSetUp(violation.left);
  return (
    violation.rule === 'minor-difference' &&
    violation.mismatch.missing.length === 0 &&
    isSetUp(violation.mismatch.extra)
  );
}
