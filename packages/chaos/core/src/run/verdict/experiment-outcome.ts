import { type History, isFaultEvent, isPhase } from '@qflow/checkers';
import type { EarlierEndpoint } from '../../baseline/tested-path.ts';
import { messageOf } from '../../cluster/bounded.ts';
import type { HostReading } from '../../cluster/cluster.ts';
import type { HistoryRecorder } from '../../cluster/recorder.ts';
import type { ResidueFinding } from '../../cluster/residue.ts';
import { asksForLeader } from '../../cluster/selection.ts';
import { serversOf } from '../../cluster/services.ts';
import { NodeDidNotStart } from '../../cluster/starting.ts';
import type { LeftOut } from '../../experiment/experiment.ts';
import { reactionMs } from '../../experiment/terms.ts';
import { operationsUnderHarm } from '../../metrics/availability.ts';
import { measureAll } from '../../metrics/catalogue.ts';
import { downtimeMetrics } from '../../metrics/downtime.ts';
import { type Measured, measured, type Timings } from '../../metrics/measured.ts';
import { type Outage, observedSpan, outages, outagesOfFaults } from '../../metrics/outages.ts';
import { patternsOf } from '../../metrics/patterns/catalogue.ts';
import { seriesOf, seriesParts } from '../../metrics/series.ts';
import { underFaults } from '../../metrics/under-faults.ts';
import type { TestsResult } from '../../result/case.ts';
import { caseEvents, casesIn, findingsOf, valuesOfEvents, wasInjected } from '../../result/case.ts';
import { byCause, joined } from '../../result/causes.ts';
import { endpointsIn } from '../../result/endpoint.ts';
import type {
  CheckResult,
  ExperimentResult,
  FailurePoint,
  FaultRecord,
  ResilientBehavior,
} from '../../result/result.ts';
import type { ChaosTestConfig } from '../../settings/settings.ts';
import { faultIntervals } from '../injection/injection.ts';
import { unlessLapsed } from '../injection/lapse.ts';
import type { Overload } from '../overload.ts';
import type { ExperimentRequest } from '../phases/deploy.ts';
import { budgetMetrics } from '../phases/ramp.ts';
import { runMs } from '../phases/steady-service.ts';
import type { Stage } from '../stage.ts';
import { acceptedIn } from './accepted.ts';
import { chainOf } from './chain.ts';
import { diagnosed } from './diagnosis.ts';
import { explained } from './explain.ts';
import { failurePointsOf } from './failure-points.ts';
import { frameworkChecks } from './framework-checks.ts';
import { type Judgement, judge } from './judge.ts';
import { withLogs } from './log-evidence.ts';
import { metByCalls, needsCalls } from './met-by-calls.ts';
import { resilientBehaviorsOf } from './resilient-behaviors.ts';

/** What one experiment came to, with the raw samples that the summary of a run pools. */
export interface ExperimentOutcome {
  /** All but what only the run knows: when it began by the calendar, where its artefacts lie. */
  readonly detail: Omit<ExperimentResult, 'startedAt' | 'artefacts' | 'replay'>;
  readonly resilientBehaviors: readonly ResilientBehavior[];
  readonly failurePoints: readonly FailurePoint[];
  readonly samples: Samples;
  readonly host: HostReading | null;
  readonly overload?: Overload | null;
}

/** Raw figures, pooled over experiments. Times in milliseconds. */
export interface Samples {
  readonly outages: readonly Outage[];
  readonly observedMs: number;
  readonly due: number;
  readonly served: number;
}

export const noSamples: Samples = { outages: [], observedMs: 0, due: 0, served: 0 };

/** Freezes the history, judges it, measures it, and puts the result together. */
export function closing(
  request: ExperimentRequest,
  stage: Stage,
  cut: unknown,
  residue: readonly ResidueFinding[],
): ExperimentOutcome {
  const { experiment, settings } = request;
  const { marks = [], mechanisms } = request.target.extension ?? {};
  stage.history.phase('judgement');
  const history = stage.history.frozen();
  const timings = timingsOf(stage);
  const run = measured(history, stage.history.startNs(), timings);
  const { supervisor } = stage;
  const found = judge({
    experiment,
    history,
    accepted: acceptedIn(stage, experiment.cases?.rewinds && endpointsIn(history)),
    isControlRun: stage.schedule.isControlRun,
    faults: checked(stage.injector.usedRecords(), history, stage).map(unlessLapsed),
    exits: supervisor.unexpectedExits(history),
    failedRestart: supervisor.failedRestart(),
    recovery: stage.recovery,
    liveness: stage.liveness,
    falseHealth: stage.falseHealth,
    failovers: stage.failovers,
    residue,
    lost: stage.cluster.lost?.reason,
    starvation: stage.host.starvation(),
    cut,
  });
  const { warnings, accepted, withoutFindings, ...judgement } = diagnosed(found, history, request.target.extension);
  const { logs, others, unservedOperation } = stage;
  const logsOf = (cause: CheckResult) => others.get(findingsOf(cause)[0]?.deployment ?? '')?.logs ?? logs!;
  const told = (results: readonly CheckResult[]): CheckResult[] =>
    explained(
      results.flatMap((check) =>
        logs === undefined
          ? check
          : joined(byCause(check).map((cause) => withLogs(cause, history, logsOf(cause), unservedOperation))),
      ),
      [...experiment.checks, ...frameworkChecks(stage.liveness, hitsDependency(stage))],
    );
  const checks = told(judgement.checks);
  // Requests that the environment has lost are no outage of the system.
  const isLost = cut !== undefined && cut === stage.cluster.lost?.reason;
  const hasSamples = !isLost && experiment.cases === undefined;
  const isMeasured = settings.metricsCollection && hasSamples;
  const patterns = patternsOf(history, run, stage.history.startNs(), experiment.workload.timeoutMs);
  const faults = checked(stage.injector.records(), history, stage).map((fault) => withSignal(fault, history, stage));
  const showsChain =
    request.target.hasChain ||
    experiment.timeline.some(({ fault }) => fault.byzantine) ||
    checks.some(({ name, verdict }) => name === 'agreement' && verdict === 'fail');
  const chain = showsChain && chainOf(history, stage.history.startNs(), faults, stage.cluster);

  const detail: ExperimentOutcome['detail'] = {
    ...identity(request),
    ...withoutRecovery({ ...judgement, reason: reasonAfter(judgement, checks) }, settings),
    checks,
    ...(withoutFindings && { withoutFindings: withoutRecovery(withoutFindings, settings) }),
    ...(warnings && { warnings: told(warnings) }),
    ...(accepted && { accepted: told(accepted).map((check, place) => ({ ...check, why: accepted[place]!.why })) }),
    fingerprint: stage.cluster.fingerprint?.() ?? null,
    settings: resolved(stage),
    durationMs: run.endMs,
    startNs: stage.history.startNs(),
    phases: phasesOf(history, run, stage.history.startNs()),
    faults,
    underFaults: underFaults(history, stage.history.startNs(), faults),
    ...(experiment.cases && {
      cases: casesIn(history),
      waitsMs: waitsIn(history),
    }),
    ...(experiment.cases?.rewinds && { endpoints: endpointsIn(history) }),
    ...testsIn(history),
    ...earlierIn(history),
    ...(isPartial(stage, history) && { isPartial: true }),
    ...leftOutOf(stage, history),
    ...(stage.liveness === null ? {} : { liveness: stage.liveness }),
    marks: marks.filter((mark) => mark.isReached(history)).map(({ name }) => name),
    metrics: {
      ...(isMeasured ? { ...downtimeMetrics(run, faults), ...measureAll(run, request.metrics) } : {}),
      ...budgetMetrics(stage),
    },
    ...(isMeasured ? { series: seriesOf(run), seriesParts: seriesParts(run), outages: [...(outages(run) ?? [])] } : {}),
    ...(timings.recoveries.length > 0 && { recoveries: [...timings.recoveries] }),
    ...(chain && { chain }),
    ...(patterns.length === 0 ? {} : { patterns }),
    ...(stage.abort === null ? {} : { abort: stage.abort }),
    residue: residue.map((finding) => ({ ...finding })),
  };
  return {
    detail,
    resilientBehaviors: resilientBehaviorsOf(detail, run, stage, mechanisms),
    failurePoints: failurePointsOf(detail),
    samples: hasSamples ? samplesOf(run) : noSamples,
    host: stage.host.reading ?? null,
  };
}

const timingsOf = (stage: Stage): Timings => ({
  faults: faultIntervals(stage.injector.records(), runMs(stage)),
  recoveries: [...stage.recoveries.values()].sort((one, other) => one.fromMs - other.fromMs),
  nodeOutages: [...stage.nodeOutages.values()],
});

/** Holds the proofs of faults against all that the run has seen of requests and calls. */
function checked(faults: readonly FaultRecord[], history: History, stage: Stage): readonly FaultRecord[] {
  const { services, links } = stage.cluster;
  const { downtime, meter } = stage.supervisor;
  const startNs = stage.history.startNs();
  const records = faults.map((fault) => downtime.checked(fault, startNs));
  if (services === undefined || links?.calls === undefined) return records;
  return metByCalls(records, { history, startNs, services, meter });
}

/** The cluster did not come up: nothing was harmed, nothing is shown. */
export function neverDeployed(
  request: ExperimentRequest,
  history: HistoryRecorder,
  thrown: unknown,
): ExperimentOutcome {
  const judgement = judge({
    experiment: { checks: [] },
    history: history.frozen(),
    isControlRun: false,
    faults: [],
    recovery: null,
    liveness: null,
    residue: [],
    starvation: null,
    cut: thrown ?? new Error('unknown'),
  });
  const why = judgement.verdict === 'inconclusive' && whyNotStarted(thrown);
  const outcome = unharmed({ ...identity(request), ...judgement, ...why }, request.settings);
  return { ...outcome, detail: { ...outcome.detail, checks: [...explained(judgement.checks, frameworkChecks(null))] } };
}

function whyNotStarted(thrown: unknown): Pick<Judgement, 'cause' | 'reason' | 'isHostStarved'> {
  const cause = 'the cluster did not start';
  const reason = `${cause}: ${messageOf(thrown)}`;
  if (!(thrown instanceof NodeDidNotStart) || thrown.starvation === null) return { cause, reason };
  return { cause, reason: `${reason} (the host was starved: ${thrown.starvation})`, isHostStarved: true };
}

/** An outcome of an experiment that was not begun, or not further than its deployment. */
export function unharmed(
  detail: ReturnType<typeof identity> & Pick<ExperimentResult, 'verdict' | 'reason'>,
  settings: ChaosTestConfig,
): ExperimentOutcome {
  return {
    detail: {
      ...detail,
      fingerprint: null,
      settings: { ...settings },
      durationMs: 0,
      phases: [],
      faults: [],
      checks: [],
      metrics: {},
      residue: [],
    },
    resilientBehaviors: [],
    failurePoints: [],
    samples: noSamples,
    host: null,
  };
}

/** What an experiment's result says of it before it is run. */
export const identity = ({ experiment, seed }: Pick<ExperimentRequest, 'experiment' | 'seed'>) => ({
  id: experiment.name,
  question: experiment.question,
  expectation: experiment.expectation,
  seed,
  clusterSize: experiment.cluster.nodes,
  ...(experiment.configuration === undefined ? {} : { configuration: experiment.configuration }),
});

/** What the target gave no evidence of, could not suffer, or did not tell: absent where it was all there. */
function leftOutOf(stage: Stage, history: History): Pick<ExperimentResult, 'leftOut'> {
  const { experiment, hasLeaders, cluster, injector } = stage;
  const { leftOut = [], timeline } = experiment;
  const isLeaderless =
    !hasLeaders && serversOf(cluster).length > 1 && timeline.some(({ fault }) => asksForLeader(fault.nodes));
  const isUncounted =
    cluster.links?.calls === undefined && injector.usedRecords().some((fault) => needsCalls(fault, cluster.services));
  const isUnscaled =
    experiment.terms?.promises !== undefined &&
    cluster.tolerance > 0 &&
    reactionMs(experiment.terms) === 0 &&
    timeline.some(({ outlastsFailover }) => outlastsFailover);
  const all = [
    ...leftOut,
    ...valuesOfEvents<LeftOut>(history, caseEvents.leftOut),
    ...(isLeaderless ? [leaderless] : []),
    ...(isUncounted ? [uncounted] : []),
    ...(isUnscaled ? [unscaled] : []),
  ];
  return all.length === 0 ? {} : { leftOut: all };
}

const isPartial = ({ experiment: { cases } }: Stage, history: History): boolean =>
  cases !== undefined &&
  (typeof cases.selection === 'object' ||
    valuesOfEvents(history, caseEvents.partial).length > 0 ||
    (cases.isPartial ?? !casesIn(history).every(wasInjected)));

/** The sum of all workers, the longest first. */
function waitsIn(history: History): Record<string, number> {
  const sums = new Map<string, number>();
  for (const [wait, ms] of valuesOfEvents<Record<string, number>>(history, caseEvents.waits).flatMap(Object.entries))
    sums.set(wait, (sums.get(wait) ?? 0) + ms);
  return Object.fromEntries([...sums].sort(([, one], [, other]) => other - one));
}

function earlierIn(history: History) {
  const earlier = valuesOfEvents<EarlierEndpoint>(history, caseEvents.earlier);
  return earlier.length > 0 && { earlier: [...earlier] };
}

function testsIn(history: History) {
  const tests = valuesOfEvents<TestsResult>(history, caseEvents.tests).at(-1);
  return tests && { tests };
}

const leaderless: LeftOut = {
  what: 'the choice of the leader',
  why: 'no node says who leads; one after the other was hit in its place',
};

const unscaled: LeftOut = {
  what: 'faults that outlast a failover',
  why: 'its time was not measured, and promises.failover does not state it',
};

const uncounted: LeftOut = {
  what: 'the count of calls',
  why: 'the environment counts no traffic in this experiment, so an unused dependency passes too',
};

/** Without automatic recovery the second half of an experiment does not take place, and nothing can pass. */
function withoutRecovery(judgement: Pick<Judgement, 'verdict' | 'reason'>, { autoRecovery }: ChaosTestConfig) {
  if (autoRecovery || judgement.verdict === 'fail' || judgement.verdict === 'aborted') return judgement;
  const reason = 'autoRecovery is off: the faults were not removed, so recovery and final reads were left out';
  return { verdict: 'inconclusive' as const, reason };
}

/** What the settings came to for this experiment. */
const resolved = ({ settings, schedule, experiment, cluster, baselineShare }: Stage) => ({
  ...settings,
  duration: settings.duration ?? schedule.harmMs,
  blastRadius: settings.blastRadius ?? experiment.blastRadius ?? cluster.tolerance / cluster.nodes.length,
  baselineShare,
});

function phasesOf(history: History, run: Measured, startNs: number): ExperimentResult['phases'] {
  const starts = history.events.filter(isPhase).map(({ phase, time }) => ({ phase, atMs: (time - startNs) / 1e6 }));
  return starts.map(({ phase, atMs }, place) => ({
    phase,
    startedAtMs: atMs,
    endedAtMs: starts[place + 1]?.atMs ?? run.endMs,
  }));
}

/** A workload may keep a signal back for a while after the injection has begun. */
function withSignal(fault: FaultRecord, { events }: History, { experiment, history }: Stage): FaultRecord {
  const { injectedAtMs, healedAtMs, nodes, isRestarted } = fault;
  if (experiment.workload.aroundSignal === undefined || injectedAtMs === null || !isRestarted) return fault;
  const signalAtMs = events
    .filter(isFaultEvent)
    .filter(
      ({ f, value }) => ['processes.kill', 'processes.terminate'].includes(f) && nodes.includes(Object(value).node),
    )
    .map(({ time }) => (time - history.startNs()) / 1e6)
    .find((atMs) => atMs >= injectedAtMs && atMs <= (healedAtMs ?? atMs));
  return signalAtMs === undefined ? fault : { ...fault, signalAtMs };
}

/** The logs may have corrected the reason of the check that decided. */
function reasonAfter({ reason, checks: before }: Judgement, checks: Judgement['checks']): string {
  const decisive = checks[before.findIndex((check) => reason === `${check.name}: ${check.reason}`)];
  return decisive === undefined ? reason : `${decisive.name}: ${decisive.reason}`;
}

/** Whether a service that others call got a fault. */
function hitsDependency({ injector, cluster }: Stage): boolean {
  const dependencies = cluster.services?.flatMap(({ role, nodes }) => (role === 'dependency' ? nodes : [])) ?? [];
  return injector.usedRecords().some(({ nodes }) => nodes.some((node) => dependencies.includes(node)));
}

function samplesOf(run: Measured): Samples {
  const observed = observedSpan(run);
  const due = operationsUnderHarm(run);
  const found = outagesOfFaults(run)?.map(({ faultMs, ...outage }) => outage);
  return {
    outages: found ?? [],
    observedMs: observed === undefined || found === null ? 0 : observed.toMs - observed.fromMs,
    due: due.length,
    served: due.filter(({ isServed }) => isServed).length,
  };
}
