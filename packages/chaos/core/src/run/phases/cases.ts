import type { CaseRun, Cases } from '../../experiment/cases.ts';
import { endpointsIn } from '../../result/endpoint.ts';
import { conditionsOf } from '../../safety/conditions.ts';
import { monitor } from '../../safety/monitor.ts';
import { Tally } from '../../workloads/tally.ts';
import type { Stage } from '../stage.ts';
import { acceptedIn } from '../verdict/accepted.ts';
import { workloadRunOf } from './application.ts';
import { heal, whenAborted } from './harm.ts';

export type DeployAnother = NonNullable<CaseRun['deployAnother']>;

/** The run of an experiment, with the cluster of another deployment. */
const on = (other: CaseRun, deployment: string, run: CaseRun): CaseRun => ({
  ...run,
  deployment,
  cluster: other.cluster,
  signal: other.signal,
  apply: other.apply,
  healing: other.healing,
  exits: other.exits,
  ...(other.supervisor && { supervisor: other.supervisor }),
  heartbeat: () => other.heartbeat?.(),
});

/** The fault phase of an experiment with cases. There is no load, so conditions on availability and latency never trip. */
export async function runCases(stage: Stage, cases: Cases, deployAnother?: DeployAnother): Promise<void> {
  const { cluster, experiment, settings, rules, probes, host, cut, history, supervisor } = stage;
  stage.enter('harm', null);
  const watching = new AbortController();
  const watched = monitor(
    {
      cluster,
      experiment,
      conditions: settings.safetyChecks ? conditionsOf(experiment, rules) : [],
      probes,
      tally: new Tally(),
      host,
      harmMs: Number.POSITIVE_INFINITY,
      onStop: (reason) => cut.abort(reason),
    },
    watching.signal,
  );

  const run = workloadRunOf(stage);
  const progress = (): void => {
    stage.phase.progressedAtMs = cluster.clock.nowNs() / 1e6;
  };
  const cutShort = whenAborted(cut.signal);
  const own: CaseRun = {
    ...run,
    apply: (...request) => Promise.race([run.apply(...request).finally(progress), cutShort]),
    selection: stage.schedule.isControlRun ? 'none' : cases.selection,
    healing: stage.healing,
    exits: () => supervisor.unexpectedExits(history.soFar()),
    supervisor,
    baseline: rules.baseline,
    accepts: (id) => acceptedIn(stage).decide({ id }).entry !== undefined,
    statusOf(finding) {
      const { entry, excuse } = acceptedIn(stage, endpointsIn(history.soFar())).decide(finding);
      return entry ? 'accepted' : excuse || finding.onlyWarns ? 'warning' : 'new';
    },
    tell(note, weight) {
      const place = { name: '', position: 0, of: 0 };
      stage.onProgress({ kind: 'case', id: experiment.name, ...place, note, ...(weight && { isDetail: true }) });
    },
    heartbeat: progress,
    onCase(name, position, of, leftMs) {
      progress();
      stage.onProgress({
        kind: 'case',
        id: experiment.name,
        name,
        position,
        of,
        ...(cases.rewinds && { unit: 'endpoint' }),
        ...(leftMs !== undefined && { leftMs }),
      });
    },
  };
  const running = cases.run({
    ...own,
    ...(deployAnother && {
      deployAnother: (name, work, ofWorker) => deployAnother(name, (other) => work(on(other, name, own)), ofWorker),
    }),
  });
  stage.injecting = running.catch(() => undefined);
  try {
    await Promise.race([running, cutShort]);
  } finally {
    watching.abort();
    await watched;
  }
  if (settings.autoRecovery) await heal(stage);
}
