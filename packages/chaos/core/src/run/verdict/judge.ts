import { pick } from 'es-toolkit/object';
import { messageOf } from '../../cluster/bounded.ts';
import { counted } from '../../counted.ts';
import { casesIn, wasInjected } from '../../result/case.ts';
import { WHOLE_TRAFFIC } from '../../result/endpoint.ts';
import type { ChaosVerdict, CheckResult } from '../../result/result.ts';
import { Halted } from '../../safety/kill-switch.ts';
import { StoppedForSafety } from '../../safety/monitor.ts';
import { Interrupted } from '../interrupted.ts';
import { NotSteady } from '../stage.ts';
import { DiskEvidence } from './disk-verdict.ts';
import { type Findings, isDrawnWorld } from './findings.ts';
import { type Judged, judgeChecks } from './judge-checks.ts';

export interface Judgement {
  readonly verdict: Exclude<ChaosVerdict, 'not-runnable'>;
  readonly reason: string;
  readonly cause?: string;
  /** The verdict is open because the host was starved. */
  readonly isHostStarved?: true;
  readonly checks: readonly CheckResult[];
  readonly withoutFindings?: Pick<Judgement, 'verdict' | 'reason'>;
  /** Failed checks that decide nothing, and are not among `checks`. */
  readonly warnings?: readonly CheckResult[];
  readonly accepted?: readonly (CheckResult & { readonly why: string })[];
}

/** These stop conditions watch the tool, and not the system. On a starved host their experiment is worth a repeat. */
const STOPS_OF_A_SLOW_TOOL = new Set<StoppedForSafety['stop']>(['deadline', 'host-starved', 'uncared']);

/**
 * What a run shows. The worst wins: fail, aborted, inconclusive, pass. A violation counts even where harm was not proved, and one that
 * nothing can put right even in a run that was cut short.
 */
export function judge(findings: Findings): Judgement {
  const disks = new DiskEvidence(findings.history);
  const broken = disks.whyBroken();
  if (broken !== null) return { ...onBrokenDisk(broken, findings), checks: [] };
  const judged = judgeChecks(findings, disks);

  const { others = judged, lowered = [], accepted = [] } = findings.accepted?.split(judged) ?? {};
  const warnings = [...lowered, ...others.filter(({ verdict, onlyWarns }) => verdict === 'fail' && onlyWarns === true)];
  // A broken recording may lack any endpoint.
  const gaps = warnings
    .filter(({ name }) => name === WHOLE_TRAFFIC)
    .map((check): Judged => ({ ...check, verdict: 'inconclusive', onlyWarns: false, evidence: [] }));
  const deciding = [...gaps, ...others]
    .filter(({ onlyWarns }) => onlyWarns !== true)
    .map((check) => (findings.accepted?.hasWholeCheck(check.name) ? { ...check, isSpare: true } : check));
  const unfailed = deciding.filter(({ verdict }) => verdict !== 'fail');
  const withoutFindings =
    unfailed.length < deciding.length && pick(verdictOf(unfailed, findings), ['verdict', 'reason']);
  return {
    ...verdictOf(deciding, findings),
    ...(withoutFindings && { withoutFindings }),
    checks: deciding.map(resultOf),
    ...(warnings.length > 0 && { warnings: warnings.map(resultOf) }),
    ...(accepted.length > 0 && { accepted: accepted.map((one) => ({ ...resultOf(one), why: one.why })) }),
  };
}

const resultOf = ({ isTimed, isSized, isFinal, isSpare, isUnmet, onlyWarns, ...check }: Judged): CheckResult => check;

/** No check counts. A safety stop may be the cause, since the watchdog ends file servers, or the consequence. */
function onBrokenDisk(why: string, { cut }: Findings): Outcome {
  if (cut instanceof Interrupted || cut instanceof Halted) return { verdict: 'aborted', reason: cut.message };
  const reason = cut instanceof StoppedForSafety ? `${why}; stopped for safety: ${cut.message}` : why;
  return { verdict: 'inconclusive', cause: 'a broken disk', reason };
}

function verdictOf(judged: readonly Judged[], findings: Findings): Outcome {
  const { residue, cut, isControlRun, experiment } = findings;
  const asked = findings.faults.filter(({ isAuxiliary }) => isAuxiliary !== true);
  const proved = asked.filter(({ proof }) => proof.proved);
  const isDrawn = isDrawnWorld(experiment);
  // Where the seed draws harm, some of it finds nobody to show it, and there is more of it than enough.
  const faults = (isDrawn || experiment.isSwarm === true) && proved.length > 0 ? proved : asked;

  const failed = judged.find(({ verdict }) => verdict === 'fail');
  if (failed !== undefined) return { verdict: 'fail', reason: `${failed.name}: ${failed.reason}` };
  const [left] = residue;
  if (left !== undefined && findings.lost !== undefined)
    return open(`${messageOf(findings.lost)}; something may be left behind`, left.what);
  if (left !== undefined) return because('fail', 'something was left behind', left.what);

  if (cut instanceof StoppedForSafety && STOPS_OF_A_SLOW_TOOL.has(cut.stop) && findings.starvation !== null)
    return starved(because('aborted', 'stopped for safety', cut.message));
  if (cut instanceof StoppedForSafety || cut instanceof Halted)
    return because('aborted', 'stopped for safety', cut.message);
  if (cut instanceof Interrupted) return { verdict: 'aborted', reason: cut.message };
  if (cut instanceof NotSteady) {
    if (findings.starvation === null) return open('no steady state', cut.message);
    return starved(open('no steady state', `${cut.message} (the host was starved: ${findings.starvation})`));
  }
  if (cut !== undefined) return open('the run was cut short', messageOf(cut));

  const unproved = faults.find(({ proof }) => !proof.proved);
  if (unproved !== undefined) {
    return open('a fault was not verified', `${unproved.description}: ${unproved.proof.reason}`);
  }
  const unhealed = faults.find(({ healed }) => !healed.proved);
  if (unhealed !== undefined) {
    return open('the removal of a fault was not verified', `${unhealed.description}: ${unhealed.healed.reason}`);
  }
  // Without harm there is nothing to recover from, so nothing to time.
  const undecided = judged.find(({ verdict, isTimed, isSpare, isUnmet }) => {
    const hasNoSay = isSpare === true || (isControlRun && isTimed) || (isDrawn && isUnmet === true);
    return verdict === 'inconclusive' && !hasNoSay;
  });
  if (undecided?.isHostStarved) return starved(open(undecided.name, undecided.reason));
  if (undecided !== undefined) return open(undecided.name, undecided.reason);

  const held = judged.filter(({ verdict }) => verdict === 'pass').map(({ name }) => name);
  const count = experiment.cases === undefined ? faults.length : casesIn(findings.history).filter(wasInjected).length;
  const tested =
    experiment.cases === undefined ? `under ${counted(count, 'verified fault')}` : `in ${counted(count, 'case')}`;
  const reason = isControlRun
    ? `control run without faults: ${held.join(', ')} hold`
    : `${held.join(', ')} hold ${tested}`;
  const { inapplicable } = experiment;
  return {
    verdict: 'pass',
    reason: inapplicable === undefined ? reason : `${reason}; its own question stays open: ${inapplicable}`,
  };
}

type Outcome = Pick<Judgement, 'verdict' | 'reason' | 'cause' | 'isHostStarved'>;

const because = (verdict: Outcome['verdict'], cause: string, particulars: string | undefined): Outcome => ({
  verdict,
  cause,
  reason: `${cause}: ${particulars}`,
});

const open = (cause: string, particulars: string | undefined): Outcome => because('inconclusive', cause, particulars);

const starved = (outcome: Outcome): Outcome => ({ ...outcome, isHostStarved: true });
