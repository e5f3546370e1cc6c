import { type Checker, FINAL_READS, type History, isNodeEvent, isPhase } from '@qflow/checkers';
import { pick } from 'es-toolkit/object';
import { messageOf } from '../../cluster/bounded.ts';
import type { ResidueFinding } from '../../cluster/residue.ts';
import type { NodeDidNotStart } from '../../cluster/starting.ts';
import { counted } from '../../counted.ts';
import type { Experiment } from '../../experiment/experiment.ts';
import { applicationPolicy, clusterPolicy, policyOf } from '../../experiment/run-policy.ts';
import { failoverWaitMs, withHint } from '../../experiment/terms.ts';
import { casesIn, wasInjected } from '../../result/case.ts';
import { withoutNumber } from '../../result/causes.ts';
import { WHOLE_TRAFFIC } from '../../result/endpoint.ts';
import type { ChaosVerdict, CheckResult, FaultRecord, Liveness } from '../../result/result.ts';
import { Halted } from '../../safety/kill-switch.ts';
import { StoppedForSafety } from '../../safety/monitor.ts';
import type { UnexpectedExit } from '../injection/supervisor.ts';
import { Interrupted } from '../interrupted.ts';
import { type Failover, type FalseHealth, NotStartedAgain, NotSteady, type RecoveryOutcome } from '../stage.ts';
import type { Accepted } from './accepted.ts';
import { DiskEvidence } from './disk-verdict.ts';
import { endlessRunIn } from './endless.ts';
import { runCheck } from './run-check.ts';
import { standstillOf } from './standstill.ts';

/** The framework's own check, beside those that the experiment names. */
export const BACK_TO_STEADY_STATE = clusterPolicy.checks.recovery;

/** And that it goes on while it is harmed. It stands in the result where it did not. */
export const SERVES_UNDER_HARM = 'serves-under-harm';

/** And that nodes start again over what they have stored. It stands in the result where one did not. */
export const STARTS_AGAIN = 'starts-again';

/** And that other nodes take over, where a fault waits for that. */
export const FAILS_OVER = 'fails-over';

/** And that no node exits by itself. It stands in the result where one did. */
export const STAYS_UP = clusterPolicy.checks.exits;

/** And that nodes which all report ready serve. It stands in the result where they did not. */
export const HONEST_HEALTH = 'honest-health';

/** The names of `stays-up` and `back-to-steady-state` among the promises of an application. */
export const LIVES = applicationPolicy.checks.exits;
export const RECOVERS = applicationPolicy.checks.recovery;

export interface Findings {
  readonly experiment: Pick<
    Experiment,
    | 'checks'
    | 'terms'
    | 'configuration'
    | 'isSwarm'
    | 'allowsExits'
    | 'isOfApplication'
    | 'safetyOnly'
    | 'inapplicable'
    | 'cases'
  >;
  readonly history: History;
  readonly accepted?: Accepted;
  readonly isControlRun: boolean;
  /** Those that were to be injected; what `failureRate` left out is not among them. */
  readonly faults: readonly FaultRecord[];
  /** Null when the run did not get that far. */
  readonly recovery: RecoveryOutcome | null;
  /** Null when the run did not get that far. */
  readonly liveness: Liveness | null;
  readonly falseHealth?: FalseHealth | undefined;
  readonly failovers?: readonly Failover[];
  readonly exits?: readonly UnexpectedExit[];
  readonly failedRestart?: NodeDidNotStart | undefined;
  readonly residue: readonly ResidueFinding[];
  /** Why the environment lost its hold on the cluster, if it did. */
  readonly lost?: unknown;
  /** In what way the host was starved, or null when it was not. */
  readonly starvation: string | null;
  /** What cut the run short; undefined when nothing did. */
  readonly cut: unknown;
}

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

/** A check with whether it judges how long something took, or how large it was. */
type Judged = CheckResult & {
  readonly isTimed: boolean;
  readonly isSized?: boolean;
  /** Nothing that comes later could satisfy it again. */
  readonly isFinal?: boolean;
  /** That it found nothing to judge leaves the run as it is. */
  readonly isSpare?: boolean;
  /** No node told of what it judges. Harm that a seed has drawn need not bring that about. */
  readonly isUnmet?: boolean;
  readonly onlyWarns?: boolean;
};

/**
 * What a run shows. The worst wins: fail, aborted, inconclusive, pass. A violation counts even where harm was not proved, and one that
 * nothing can put right even in a run that was cut short.
 */
export function judge(findings: Findings): Judgement {
  const history = findings.cut === undefined ? findings.history : untilFinalReads(findings.history);
  const disks = new DiskEvidence(findings.history);
  const broken = disks.whyBroken();
  if (broken !== null) return { ...onBrokenDisk(broken, findings), checks: [] };
  const endless = endlessRunIn(findings.history, findings.cut);
  const found = [
    ...(endless === undefined ? [] : [{ ...endless, isTimed: false, isFinal: true }]),
    // First, since a dead node explains the failures that follow from it.
    ...judgedExits(findings),
    ...findings.experiment.checks.map((checker) => judgedBy(checker, history)),
    ...(findings.recovery === null ? [] : [judgedRecovery(findings.recovery, findings)]),
    ...judgedHealth(findings),
    ...judgedFailovers(findings),
    ...judgedStandstill(findings),
    ...judgedRestart(findings, disks),
  ]
    .map((check: Judged) => whereItCounts(check, findings))
    .map((check) => (check.isTimed || check.isSized === true ? inItsOwnWorld(check, findings) : check));
  const judged = [
    ...disks.explain(
      found.filter(({ name }) => name !== STARTS_AGAIN),
      findings.experiment.checks,
      findings.experiment.isSwarm !== true,
    ),
    ...found.filter(({ name }) => name === STARTS_AGAIN),
  ];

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

const quoted = (kinds: readonly string[]): string => kinds.map((kind) => `"${kind}"`).join(' or ');

/** A checker that crashes has judged nothing, and neither has one that none of the events came for that it reads. */
function judgedBy(checker: Checker, history: History): Judged {
  const {
    timing = false,
    sizing = false,
    spare = false,
    isFinalOnceFailed: isFinal = false,
    onlyWarns = false,
  } = checker;
  const base = { name: checker.name, isTimed: timing, isSized: sizing, isFinal, isSpare: spare, onlyWarns };
  const { reads = [] } = checker;
  if (reads.length > 0 && !history.events.some((event) => isNodeEvent(event) && reads.includes(event.event))) {
    const reason = `no node ever wrote ${quoted(reads)}`;
    return { ...base, isUnmet: true, verdict: 'inconclusive', reason, evidence: [] };
  }
  try {
    const found = runCheck(checker, history);
    switch (found.verdict) {
      case 'pass':
        return { ...base, verdict: 'pass', evidence: [...(found.measured ?? [])] };
      case 'fail':
        return { ...base, ...found, evidence: [...found.evidence] };
      case 'inconclusive': {
        // A checker that gave up had evidence to judge, which may hold a violation.
        const excuses = found.decided === undefined ? { isUnmet: reads.length > 0 } : { isSpare: false };
        return { ...base, ...excuses, verdict: 'inconclusive', reason: found.reason, evidence: [] };
      }
    }
  } catch (thrown) {
    const reason = `the checker crashed: ${messageOf(thrown)}`;
    return { ...base, isSpare: false, verdict: 'inconclusive', reason, evidence: [] };
  }
}

function judgedRecovery(recovery: RecoveryOutcome, { liveness, experiment }: Findings): Judged {
  const { checks, diagnosesByRequests } = policyOf(experiment);
  const base = { name: checks.recovery, isTimed: true };
  if (recovery.isRecovered) return { ...base, verdict: 'pass', evidence: [{ ...recovery }] };
  if (recovery.isBacklog === true && experiment.terms?.promises?.withinMs === undefined) {
    // The run's own load may have caused the backlog, so only a stated bound fails.
    const reason = `${recovery.missing}; state promises.within, or lower "rate"`;
    return { ...base, verdict: 'inconclusive', reason, evidence: [{ ...recovery }] };
  }
  if (recovery.forGood !== undefined) {
    const reason = `it never came to rest after the healing: ${recovery.forGood}`;
    return { ...base, isTimed: false, verdict: 'fail', reason, evidence: [{ ...recovery }] };
  }
  const stalled =
    liveness === null || liveness.madeProgress || diagnosesByRequests ? '' : `; the system ${liveness.summary}`;
  const reason = `${recovery.withinMs} ms after the healing ${recovery.missing}${stalled}`;
  const evidence = [{ ...recovery }, ...(liveness === null ? [] : [{ ...liveness }])];
  return {
    ...base,
    isTimed: recovery.isRefusal !== true,
    verdict: 'fail',
    reason:
      recovery.hint === undefined
        ? withHint(reason, 'within', experiment.terms?.promises)
        : `${reason} (${recovery.hint})`,
    evidence,
  };
}

function judgedHealth({ falseHealth, starvation }: Findings): readonly Judged[] {
  if (falseHealth === undefined) return [];
  const { forMs, requests, errors } = falseHealth;
  const [node, error] = Object.entries(errors)[0]!;
  const reason = `every node reported ready for ${forMs} ms without a fault, and none of ${requests} requests was served (${node}: ${error})`;
  return [
    { name: HONEST_HEALTH, isTimed: starvation !== null, verdict: 'fail', reason, evidence: [{ ...falseHealth }] },
  ];
}

/** A failover that never came fails only against a stated promise. Otherwise the question stays open. */
function judgedFailovers({ failovers = [], experiment }: Findings): readonly Judged[] {
  if (failovers.length === 0) return [];
  const base = { name: FAILS_OVER, isTimed: true, evidence: failovers.map((one) => ({ ...one })) };
  const missed = failovers.find(({ missing }) => missing !== null);
  if (missed === undefined) return [{ ...base, verdict: 'pass' }];

  const promises = experiment.terms?.promises ?? {};
  const what = missed.missing === 'leader' ? 'no other node took over' : 'no write was acknowledged';
  const found = `${what} within ${failoverWaitMs(promises)} ms of the ${missed.fault} of ${missed.nodes.join(', ')}`;
  return missed.missing === 'service' && promises.failoverMs !== undefined
    ? [{ ...base, verdict: 'fail', reason: `${found}, against promises.failover` }]
    : [
        {
          ...base,
          verdict: 'inconclusive',
          reason: `${found}, so no failover was tested (promises.failover sets this wait)`,
        },
      ];
}

/** A system that serves nobody any more, though it could have, has failed, be it that further harm never found its moment. */
function judgedStandstill({
  failovers = [],
  experiment,
  history,
  faults,
  starvation,
  cut,
}: Findings): readonly Judged[] {
  // In a permanent-fault run a node that lost its disk may stay without a vote for as long as another one is away.
  const isOwed = experiment.configuration?.siege === undefined;
  const found = isOwed && starvation === null && cut === undefined ? standstillOf(history, faults) : null;
  const promises = experiment.terms?.promises;
  if (found === null || found.lastedMs <= (promises?.failoverMs ?? 0)) return [];
  // The wait for a failover has a verdict of its own.
  if (failovers.some(({ missing }) => missing !== null)) return [];
  const { lastedMs, asked, harmed } = found;
  const who = harmed.length === 0 ? 'no node got a fault' : `only ${harmed.join(', ')} had got a fault`;
  const reason = `none of ${asked} operations was served in ${Math.round(lastedMs)} ms before the healing, and ${who}`;
  return [
    {
      name: SERVES_UNDER_HARM,
      isTimed: false,
      verdict: 'fail',
      reason: withHint(reason, 'failover', promises),
      evidence: [{ ...found }],
    },
  ];
}

function judgedExits({ exits = [], experiment }: Findings): readonly Judged[] {
  const [first] = exits;
  const { checks, endsOnExit } = policyOf(experiment);
  const name = checks.exits;
  // Cases judge exits themselves, and name the call that led to each.
  if (experiment.allowsExits === true || experiment.cases !== undefined) return [];
  if (first === undefined) return endsOnExit ? [{ name, isTimed: false, verdict: 'pass', evidence: [] }] : [];
  return [...new Set(exits.map(({ event }) => withoutNumber(event.node)))].map((service) => {
    const own = exits.filter(({ event }) => withoutNumber(event.node) === service);
    const reason = `${own[0]!.event.node} exited by itself: ${own[0]!.how}`;
    const evidence = own.map(({ event }) => ({ ...event }));
    return { name, isTimed: false, isFinal: true, verdict: 'fail', reason, evidence };
  });
}

/** A starved host excuses a late start, and no other failure. */
function judgedRestart(
  { failedRestart, cut, starvation, experiment }: Findings,
  disks: DiskEvidence,
): readonly Judged[] {
  const failed = failedRestart ?? (cut instanceof NotStartedAgain ? (cut.cause ?? cut) : undefined);
  const refusal = disks.failedStart(failed);
  if (refusal === undefined) return [];
  const { isLate, ...described } = refusal;
  if (!isLate && experiment.allowsExits === true) return [];
  const isTimed = isLate && starvation !== null;
  return [{ name: STARTS_AGAIN, isTimed, isFinal: true, verdict: 'fail', ...described, evidence: [] }];
}

/** A bound that was missed on a starved host says nothing, nor does what a run that was cut short might still have put right. */
function whereItCounts(check: Judged, { starvation, cut, experiment }: Findings): Judged {
  if (check.verdict !== 'fail') return check;
  const isLiveness =
    check.isTimed || [policyOf(experiment).checks.recovery, SERVES_UNDER_HARM, HONEST_HEALTH].includes(check.name);
  if (isLiveness && experiment.safetyOnly !== undefined) {
    return { ...check, verdict: 'inconclusive', reason: `${check.reason}, but ${experiment.safetyOnly}` };
  }
  if (check.isTimed && starvation !== null) {
    const reason = `the host was starved (${starvation}), so this says nothing: ${check.reason}`;
    return { ...check, verdict: 'inconclusive', reason, isHostStarved: true };
  }
  if (cut === undefined || (check.isFinal === true && !check.isTimed)) return check;
  return { ...check, verdict: 'inconclusive', reason: `the run was cut short, so this says nothing: ${check.reason}` };
}

/** Whoever was not read any more has not lost anything. */
function untilFinalReads(history: History): History {
  const place = history.events.findIndex((event) => isPhase(event) && event.phase === FINAL_READS);
  return place < 0 ? history : { ...history, events: history.events.slice(0, place) };
}

/** One that the seed has drawn, and not the one that the experiment was written for. */
const isDrawnWorld = ({ configuration }: Findings['experiment']): boolean => configuration?.isTimed === false;

/** A bound that was missed in another world than it is meant for says nothing about the system. */
function inItsOwnWorld(check: Judged, { experiment, liveness }: Findings): Judged {
  if (check.verdict !== 'fail') return check;
  // A system that stands still for good is late in any world.
  const standsStill = check.name === BACK_TO_STEADY_STATE && liveness?.madeProgress === false;
  if (isDrawnWorld(experiment) && !standsStill) {
    const reason = `the bound is meant for the experiment's own scenario, not for a generated one: ${check.reason}`;
    return { ...check, verdict: 'inconclusive', reason };
  }
  return check;
}
