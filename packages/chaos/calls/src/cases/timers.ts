import type { Harness } from '../harness/harness.ts';
import { brief } from '../trace/point.ts';
import type { Timer } from '../trace/timers.ts';
import type { Case } from './case.ts';

/** The time for the cases of one timer in one experiment, each of which waits for about two ticks. */
const BUDGET_MS = 40_000;

/** Leaves the last cases of a slow timer to `--all-cases`. */
export function affordable<One extends Pick<Case, 'isEquivalent'>>(
  harness: Harness,
  { periodMs, calls }: Timer,
  noun: string,
  cases: readonly One[],
): readonly One[] {
  const most = Math.ceil(BUDGET_MS / (2 * Math.max(periodMs, 500)));
  if (cases.length > most && harness.run.selection !== 'all')
    harness.leaveOut(
      `${cases.length - most} of ${cases.length} ${noun} of the timer of "${brief(calls[0]!)}"`,
      `each waits for ticks of ${(periodMs / 1_000).toFixed(1)} s; --all-cases runs them`,
    );
  return cases.map((one, place) => ({ ...one, isEquivalent: place >= most }));
}
