import { compared, type Graded, type Violation } from '../../cases/violation.ts';
import { linesIn, pairsIn } from '../../instruments/effects/compare.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { isError } from '../../instruments/effects/status.ts';
import type { Judging } from '../judging.ts';
import { minorIn } from '../notes.ts';
import { judgeAcknowledged, lacksWork, repeatsIn, withGrader } from './fault.ts';

// Judges the state after a second try. The work has to be done, and no part of it twice.

/** Of the comparisons that show no damage, the one with the fewest notes. */
const soundestOf = (...all: readonly Graded[]): Graded | undefined =>
  all.filter((one) => linesIn(one).length === 0).sort((one, other) => one.minor.length - other.minor.length)[0];

/** A retry has to be acknowledged, or to get the response of a duplicate with its effect in place. */
export function judgeRetry(record: Judging<'retry'>): readonly Violation[] {
  const { reply, found, refused, undoneBy } = record;
  const expected = withGrader(record);
  const { whole, twice, grader } = expected;
  const mismatch = grader.grade(whole, found);
  const done = soundestOf(mismatch, grader.grade(twice, found));
  const retried = (violation: Violation): Violation => ({ ...violation, when: 'retried' });
  if (done !== undefined && (reply.outcome === 'accepted' || reply.code === record.repeatCode))
    return minorIn(done).map(retried);
  if (reply.outcome === 'accepted') {
    // A request that seemed to have left nothing may have been waiting in a queue.
    if (!record.isRetried && !grader.matches(whole, twice) && repeatsIn(mismatch).length > 0) return [];
    return judgeAcknowledged(found, expected).map((violation) =>
      lacksWork(violation) ? { ...violation, rule: 'stuck-retry', effect: undefined, undoneBy } : retried(violation),
    );
  }
  const evidence = { status: reply.code, ...compared(mismatch) };
  if (done === undefined && refused !== undefined) return [{ rule: 'stuck-retry', ...evidence, refused }];
  return [
    isError(reply)
      ? { rule: 'no-recovery', ...evidence, subject: 'a retry', sender: 'retry' }
      : { rule: 'stuck-retry', ...evidence },
  ];
}

/** A scheduler runs a command again whatever its exit code was, so only the state after that run counts. */
export function judgeCommand(record: Judging<'command'>): readonly Violation[] {
  const { found } = record;
  const expected = withGrader(record);
  const { whole, twice, grader } = expected;
  const done = soundestOf(grader.grade(whole, found), grader.grade(twice, found));
  // A command that takes a few rows in each run has gone on to further ones.
  const has = (lines: readonly Line[], { text }: Line): boolean => lines.some((one) => one.text === text);
  const further = pairsIn(grader.grade(whole, twice)).flatMap(([earlier, line]) =>
    earlier === undefined && has(found, line) && !has(whole, line) ? line : [],
  );
  const violations = done ? minorIn(done) : judgeAcknowledged(found, { ...expected, whole: [...whole, ...further] });
  return violations.map((violation) =>
    lacksWork(violation) ? { rule: 'stuck-retry', ...compared(violation.mismatch) } : { ...violation, when: 'retried' },
  );
}
