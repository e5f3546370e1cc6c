import { compared, type Violation } from '../../cases/violation.ts';
import { compare, linesIn } from '../../instruments/effects/compare.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { isSent } from '../../instruments/effects/roles.ts';
import { isError } from '../../instruments/effects/status.ts';
import type { Judging } from '../judging.ts';
import { minorIn } from '../notes.ts';
import { graderOfRuns, judgeRepeats } from './fault.ts';

// Judges work that arrives twice or late, without any fault.

/** A request that clients retry must count once. */
export const judgeRepeat = (record: Judging<'repeat'>): readonly Violation[] =>
  judgeRepeats(graderOfRuns(record).grade(record.runs.whole, record.found));

/** The second run of a command must repeat no call of the first. Its other calls are for the next rows of a batch. */
export function judgeSecondRun({ first, second }: Judging<'second-run'>): readonly Violation[] {
  const sentIn = (lines: readonly Line[]) => lines.filter(({ fact }) => isSent(fact));
  const repeats = compare(sentIn(first), sentIn(second)).extra.filter(({ text }) =>
    first.some((one) => one.text === text),
  );
  if (repeats.length === 0) return [];
  return [{ rule: 'doubled', repeats, ...compared({ missing: [], extra: repeats }, 'after one run') }];
}

/** After a second delivery the effect has to stay as it was, or to become whole. */
export function judgeRedelivery(record: Judging<'redelivery'>): readonly Violation[] {
  const { expected, before, found, others, calls, reply, endpoint } = record;
  const grader = record.graderFor({ after: 'fault', outcomes: [expected], others, calls });
  const mismatch = grader.grade(grader.matches(before, found) ? before : expected, found);
  if (linesIn(mismatch).length === 0)
    return isError(reply) ? [{ rule: 'blocked-retry', status: reply.code, ...compared(mismatch) }] : [];
  const evidence = compared(mismatch, 'with one delivery');
  return [
    record.isDeclared ? { rule: 'redelivery', ...evidence } : { rule: 'possible-redelivery', endpoint, ...evidence },
  ];
}

/** Two events in the other order have to leave the same state. */
export function judgeLateEvent({ expected, found, others, graderFor }: Judging<'late-event'>): readonly Violation[] {
  // A receiver that drops the stale event rightly sends fewer mails, and keeps a shorter history.
  const isState = ({ name, fact }: Line): boolean =>
    fact.store !== undefined &&
    !isSent(fact) &&
    fact.kind !== 'shared' &&
    (fact.kind !== 'added' || expected.filter((one) => one.name === name).length < 2);
  const grader = graderFor({ after: 'fault', outcomes: [expected], others });
  const mismatch = grader.grade(expected.filter(isState), found.filter(isState));
  return linesIn(mismatch).length === 0 ? [] : [{ rule: 'event-order', ...compared(mismatch, 'in the usual order') }];
}

/** Two runs of one job at once have to leave the effect of one. */
export function judgeOverlap({ expected, found, calls, graderFor }: Judging<'overlap'>): readonly Violation[] {
  const mismatch = graderFor({ after: 'fault', outcomes: [expected], calls }).grade(expected, found);
  if (linesIn(mismatch).length === 0) return minorIn(mismatch);
  return [{ rule: 'overlapping-jobs', ...compared(mismatch, 'with one run') }];
}
