import { type Checker, FINAL_READS, type History, isNodeEvent, isPhase } from '@qflow/checkers';
import { messageOf } from '../../cluster/bounded.ts';
import { applicationPolicy, clusterPolicy, policyOf } from '../../experiment/run-policy.ts';
import { failoverWaitMs, withHint } from '../../experiment/terms.ts';
import { withoutNumber } from '../../result/causes.ts';
import type { CheckResult } from '../../result/result.ts';
import { type MissedRecovery, NotStartedAgain, type RecoveryOutcome } from '../stage.ts';
import type { DiskEvidence } from './disk-verdict.ts';
import { endlessRunIn } from './endless.ts';
import { type Findings, isDrawnWorld } from './findings.ts';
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

/** A check with whether it judges how long something took, or how large it was. */
export type Judged = CheckResult & {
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

/** Judges the checks of the experiment and those of the framework, each as far as this run lets it count. */
export function judgeChecks(findings: Findings, disks: DiskEvidence): readonly Judged[] {
  const history = findings.cut === undefined ? findings.history : untilFinalReads(findings.history);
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
  return [
    ...disks.explain(
      found.filter(({ name }) => name !== STARTS_AGAIN),
      findings.experiment.checks,
      findings.experiment.isSwarm !== true,
    ),
    ...found.filter(({ name }) => name === STARTS_AGAIN),
  ];
}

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
  const reason = `${whatIsMissing(recovery)}${stalled}`;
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

function whatIsMissing({ withinMs, missing, tookMs, stoppedAfterMs }: MissedRecovery): string {
  if (stoppedAfterMs !== undefined) {
    return `service stopped again ${Math.round(stoppedAfterMs)} ms after the healing, for over ${withinMs} ms: ${missing}`;
  }
  const late = `${withinMs} ms after the healing ${missing}`;
  return tookMs === undefined ? late : `the recovery took ${Math.round(tookMs)} ms: ${late}`;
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

/** A bound that was missed in another world than it is meant for says nothing about the system. */
function inItsOwnWorld(check: Judged, { experiment, liveness, recovery }: Findings): Judged {
  if (check.verdict !== 'fail') return check;
  // A system that stands still for good is late in any world.
  const hasStopped = recovery?.isRecovered === false && recovery.isStandstill === true;
  const standsStill = check.name === BACK_TO_STEADY_STATE && (liveness?.madeProgress === false || hasStopped);
  if (isDrawnWorld(experiment) && !standsStill) {
    const reason = `the bound is meant for the experiment's own scenario, not for a generated one: ${check.reason}`;
    return { ...check, verdict: 'inconclusive', reason };
  }
  return check;
}
