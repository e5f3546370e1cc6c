import type { Checker, History } from '@qflow/checkers';
import type { Stage } from '../stage.ts';
import { type Accepted, acceptedIn } from './accepted.ts';
import { runCheck } from './run-check.ts';

/** A check has failed, and nothing that comes later could change that. */
export class FailedForGood extends Error {
  override readonly name = 'FailedForGood';

  constructor(check: string) {
    super(`${check} has failed for good`);
  }
}

/** How often it is looked, on the run's clock; and no more of the run than this share goes into looking. */
const EVERY_MS = 500;
const GREATEST_SHARE = 0.05;
/** Nothing else happens while a check looks. One that took longer is asked again only when the run is over. */
const LONGEST_LOOK_MS = 1_000;

/**
 * Looks again and again at what has happened so far, until `over`, and cuts the run short once a check has failed for good.
 * What nodes say comes late, from one later than from another: a check that reads it has to fail twice in a row. Never rejects.
 */
export async function watchForFailure(stage: Stage, over: AbortSignal): Promise<void> {
  const { cluster, history, cut } = stage;
  const { checks, configuration } = stage.experiment;
  const { clock } = cluster;
  // Bounds of size say nothing in a world that they are not meant for.
  const counts = ({ isFinalOnceFailed, sizing }: Checker): boolean =>
    isFinalOnceFailed === true && !(sizing === true && configuration?.isTimed === false);
  const accepted = acceptedIn(stage);
  const decisive = new Set(
    checks.filter((one) => counts(one) && one.onlyWarns !== true && !accepted.hasWholeCheck(one.name)),
  );
  const failing = new Set<Checker>();
  const msSince = (startNs: number): number => (clock.nowNs() - startNs) / 1e6;
  for (let pauseMs = EVERY_MS; decisive.size > 0;) {
    try {
      await clock.sleep(pauseMs, over);
    } catch {
      return;
    }
    const startNs = clock.nowNs();
    for (const check of decisive) {
      const lookedNs = clock.nowNs();
      const isFailing = hasFailed(check, history.soFar(), accepted);
      if (isFailing && (check.reads === undefined || failing.has(check))) {
        cut.abort(new FailedForGood(check.name));
        // Nothing is judged any more: what is left to heal comes back sooner without it.
        void stage.load?.stop();
        return;
      }
      if (isFailing) failing.add(check);
      else failing.delete(check);
      if (msSince(lookedNs) > LONGEST_LOOK_MS) decisive.delete(check);
    }
    pauseMs = Math.max(EVERY_MS, msSince(startNs) / GREATEST_SHARE);
  }
}

/** A check that crashes on half a history has found nothing. */
function hasFailed(check: Checker, history: History, { split }: Accepted): boolean {
  try {
    const found = runCheck(check, history);
    if (found.verdict !== 'fail') return false;
    return split([{ name: check.name, verdict: 'fail', evidence: [...found.evidence] }]).others.length > 0;
  } catch {
    return false;
  }
}
