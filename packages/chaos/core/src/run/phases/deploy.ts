import { messageOf } from '../../cluster/bounded.ts';
import type { Environment } from '../../cluster/environment.ts';
import { RunHealing } from '../../cluster/healing.ts';
import { startTimeoutMs } from '../../cluster/starting.ts';
import type { Target } from '../../cluster/target.ts';
import { needsOf } from '../../experiment/define.ts';
import type { Experiment } from '../../experiment/experiment.ts';
import { fuseDisksOf } from '../../experiment/fuse-disks.ts';
import { extended } from '../../experiment/offer.ts';
import { roundsOf } from '../../experiment/rounds.ts';
import { scheduleOf } from '../../experiment/schedule.ts';
import type { Probe } from '../../experiment/stop-condition.ts';
import type { RecordedHistory } from '../../history/record.ts';
import type { Metric } from '../../metrics/metric.ts';
import type { Progress } from '../../result/reporter.ts';
import { forbidden } from '../../safety/admission.ts';
import { HostWatch } from '../../safety/host-watch.ts';
import { type Production, readOnlyClients } from '../../safety/production.ts';
import { defaultSafetyRules, type SafetyRules } from '../../safety/rules.ts';
import type { ChaosTestConfig } from '../../settings/settings.ts';
import { LogicalProcesses } from '../../workloads/logical-processes.ts';
import { FailureInjector, type InjectorBounds } from '../injection/injector.ts';
import { Supervisor } from '../injection/supervisor.ts';
import { withCommands } from '../injection/with-commands.ts';
import type { ExperimentPlace } from '../place.ts';
import { whileItRuns } from '../run-clock.ts';
import { ExperimentOver, type PhaseName, type Stage } from '../stage.ts';
import { isDrawnWorld } from '../verdict/findings.ts';
import { withTimedSignals } from './application.ts';
import { callHook } from './hooks.ts';
import { requestsFromNow } from './requests.ts';
import { tellHoldings } from './tell-holdings.ts';

export interface ExperimentRequest {
  readonly experiment: Experiment;
  readonly environment: Environment;
  readonly target: Target;
  readonly settings: ChaosTestConfig;
  readonly seed: number;
  readonly runId: string;
  readonly place: ExperimentPlace;
  /** The means for further deployments of an experiment with cases. `open` makes a room below `place`. */
  readonly another?: { readonly environment: Environment; open(name: string): Promise<ExperimentPlace> } | undefined;
  readonly bounds?: Partial<InjectorBounds>;
  /** What the user demands of every run. Default: nothing beyond the settings. */
  readonly rules?: SafetyRules;
  readonly production?: Production | undefined;
  /** Numbers of the user's own, by the names that stop conditions call them. */
  readonly probes?: Readonly<Record<string, Probe>>;
  /** Figures of the user's own, beside those that every run has. */
  readonly metrics?: readonly Metric[];
  /** Ends the experiment as soon as a check has failed for good: the others may have too little to judge then. */
  readonly endsOnFailure?: boolean;
  /** Aborted with an `Interrupted` when the user ends the run. */
  readonly signal?: AbortSignal;
  onProgress?(progress: Progress): void;
}

/** Starts the cluster and puts together what the phases share. */
export async function deploy(request: ExperimentRequest, history: RecordedHistory): Promise<Stage> {
  const { experiment, environment, settings, seed, runId, place, signal, rules = defaultSafetyRules } = request;
  const target = extended(request.target, experiment);
  const onProgress = (progress: Progress): void => request.onProgress?.(progress);
  signal?.throwIfAborted();

  history.phase('deploy');
  onProgress({ kind: 'phase', id: experiment.name, phase: 'deploy', leftMs: null });
  const deployed = await environment.deploy({
    target,
    size: experiment.cluster.nodes,
    ...(experiment.cluster.conditions === undefined ? {} : { conditions: experiment.cluster.conditions }),
    seed,
    harmMs: roundsOf(experiment, settings).windowMs,
    fuseDisks: fuseDisksOf(experiment, target),
    needs: needsOf(experiment),
    ...(experiment.cases && { tapsCalls: true }),
    runId,
    history,
    ...(place.directory === undefined ? {} : { directory: place.directory }),
    ...(place.journal.path === undefined ? {} : { undoJournal: place.journal.path }),
    ...(signal === undefined ? {} : { signal }),
  });
  const added = withCommands(deployed, place.commands, history);
  const supervisor = new Supervisor(deployed, { target, onFailedRestart: (error) => cut.abort(error) });
  const members = supervisor.members();
  const connect = members.client ?? ((node) => deployed.client(node));
  const { cluster, end } = whileItRuns(deployed, {
    ...added.cluster,
    ...withTimedSignals(members, experiment.workload, () => stage),
    ...(request.production?.allowWrites === false ? { client: readOnlyClients(connect) } : {}),
  });
  // A simulated node starts in no time.
  const startsWithinMs = cluster.fingerprint === undefined ? (deployed.restartsWithinMs ?? startTimeoutMs(target)) : 0;
  const restartsWithinMs = startsWithinMs + (target.restartDelayMs ?? 0);
  // For environments that have no clock before their cluster runs.
  history.startClock(cluster.clock);

  const cut = new AbortController();
  const interrupt = (): void => cut.abort(signal?.reason);
  if (signal?.aborted) interrupt();
  signal?.addEventListener('abort', interrupt, { once: true });
  const { lost } = deployed;
  if (lost?.aborted) cut.abort(lost.reason);
  lost?.addEventListener('abort', () => cut.abort(lost.reason), { once: true });

  cut.signal.addEventListener('abort', () => {
    // The run's signal would otherwise keep every experiment's history in memory.
    signal?.removeEventListener('abort', interrupt);
    stage.cutAtNs = cluster.clock.nowNs();
    const { reason } = cut.signal;
    if (!(reason instanceof ExperimentOver)) {
      onProgress({ kind: 'cut', id: experiment.name, reason: messageOf(reason) });
    }
  });

  const healing = new RunHealing({
    ...added.healing,
    journal: supervisor.journal(place.journal),
    startsWithinMs: restartsWithinMs,
    clock: cluster.clock,
    undo: (undo, lifted) => cluster.undo(undo, lifted),
  });
  const sinceStartMs = (): number => (cluster.clock.nowNs() - history.startNs()) / 1e6;
  const stage: Stage = {
    experiment,
    settings,
    rules,
    probes: request.probes ?? {},
    schedule: scheduleOf(experiment, settings, cluster.random.stream('schedule')),
    cluster,
    history,
    healing,
    supervisor,
    startsWithinMs,
    injector: new FailureInjector({
      startsWithinMs: restartsWithinMs,
      // Each fault of an outage comes again soon: one that waited would hold up all after it.
      ...(experiment.configuration?.isOutage === true ? { bounds: { roomWithinMs: 0 } } : {}),
      cluster,
      hasLeaders: () => stage.hasLeaders,
      presumedLeader: () => stage.presumedLeader,
      healing,
      history,
      radius: { experiment, ceiling: settings.blastRadius },
      random: cluster.random.stream('selection'),
      protectedNodes: rules.protectedNodes,
      forbidden: () => forbidden(rules, target, experiment.cluster.nodes),
      sinceStartMs,
      waitsForNodes: experiment.isSwarm === true || isDrawnWorld(experiment),
      onStage(description, reached) {
        if (stage.phase.name !== 'heal') stage.phase.progressedAtMs = cluster.clock.nowNs() / 1e6;
        onProgress({ kind: 'fault', id: experiment.name, description, stage: reached });
        if (reached === 'injected' || reached === 'healed') supervisor.meter.sample();
        // Not in simulation: these reads would change the history that a stored seed stands for.
        if (reached === 'healed' && cluster.fingerprint === undefined) stage.load?.readBeforeWriting();
        // What each healing leaves, for whoever looks for a trend.
        if (reached === 'healed' && experiment.checks.some(({ reads }) => reads?.includes('resources'))) {
          void tellHoldings({ cluster, history }).catch(() => undefined);
        }
      },
      ...(request.bounds === undefined ? {} : { bounds: request.bounds }),
    }),
    processes: new LogicalProcesses(cluster, history, {
      asked: experiment.cluster.clients,
      replacesRetired: experiment.workload.asksNodesAlone,
    }),
    host: new HostWatch(cluster),
    cut,
    cutAtNs: cut.signal.aborted ? cluster.clock.nowNs() : null,
    abort: null,
    injecting: Promise.resolve(),
    load: null,
    target: request.target,
    hasLeaders: true,
    baselineShare: null,
    readable: [],
    others: new Map(),
    failovers: [],
    recoveries: new Map(),
    nodeOutages: new Map(),
    restoredAtMs: null,
    requests: requestsFromNow(history),
    readProbes: [],
    openProbes: [],
    recovery: null,
    liveness: null,
    phase: { name: 'deploy', lastsMs: 0, startedAtMs: 0, progressedAtMs: cluster.clock.nowNs() / 1e6 },
    phaseEndsAtMs: null,
    onProgress,
    hook: (name, until) => callHook(target.extension?.hooks ?? {}, name, stage, until),
    end,
    enter(phase: PhaseName, lastsMs: number | null) {
      cut.signal.throwIfAborted();
      history.phase(phase);
      const progressedAtMs = cluster.clock.nowNs() / 1e6;
      stage.phase = { name: phase, lastsMs: lastsMs ?? 0, startedAtMs: sinceStartMs(), progressedAtMs };
      stage.phaseEndsAtMs = lastsMs === null ? null : cluster.clock.nowNs() / 1e6 + lastsMs;
      onProgress({ kind: 'phase', id: experiment.name, phase, leftMs: lastsMs });
    },
  };
  return stage;
}
