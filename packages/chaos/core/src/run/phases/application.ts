import { type History, operations } from '@qflow/checkers';
import type { Cluster } from '../../cluster/cluster.ts';
import type { ProcessControl } from '../../cluster/controls.ts';
import { serversOf } from '../../cluster/services.ts';
import { isServed } from '../../workloads/driver.ts';
import type { Workload } from '../../workloads/workload.ts';
import type { WorkloadRun } from '../../workloads/workload-run.ts';
import type { Stage } from '../stage.ts';

const POLL_MS = 500;
/** Enough timeouts for a server to work off the requests that it has queued. */
const IDLE_ATTEMPTS = 5;
const QUEUEING_MS = 400;

export function workloadRunOf(stage: Stage): WorkloadRun {
  const { cluster, history, cut, experiment, processes, host } = stage;
  const { timeoutMs, ratePerSecond } = experiment.workload;
  return {
    cluster,
    history,
    signal: cut.signal,
    timeoutMs,
    ratePerSecond,
    apply: (node, operation, withinMs = timeoutMs) => processes.applyAt(node, operation, withinMs),
    starvation: () => host.starvation(),
    onBacklog() {
      stage.hasBacklog = true;
    },
  };
}

/** The cluster's members, with SIGKILL and SIGTERM sent at the moment that the workload chooses. */
export function withTimedSignals(
  members: Partial<Cluster>,
  { aroundSignal }: Workload,
  stage: () => Stage,
): Partial<Cluster> {
  const { processes } = members;
  if (processes === undefined || aroundSignal === undefined) return members;
  const timed: ProcessControl = {
    ...processes,
    kill: (node) => aroundSignal(workloadRunOf(stage()), node, 'SIGKILL', () => processes.kill(node)),
    terminate: (node) => aroundSignal(workloadRunOf(stage()), node, 'SIGTERM', () => processes.terminate(node)),
  };
  return { ...members, processes: timed };
}

/** Why the load alone explains a missing recovery, or null: latencies that climb before any fault show a growing queue. */
export function overloadIn(history: History): string | null {
  const latenciesMs = operations(history).flatMap(({ phase, outcome, invocation, completion }) =>
    phase === 'baseline' && outcome === 'ok' ? (completion!.time - invocation.time) / 1e6 : [],
  );
  const third = Math.floor(latenciesMs.length / 3);
  // The least of each third, since a queue delays every request and noise only some.
  const [first, second, last] = [0, 1, 2].map((part) =>
    Math.round(Math.min(...latenciesMs.slice(part * third, (part + 1) * third))),
  );
  if (!(first! < second! && second! < last! && last! > first! + QUEUEING_MS)) return null;
  return `the application cannot keep up with the load: before any fault its latency rose from ${first} ms to ${last} ms; lower "rate"`;
}

/** Repeats the last failed read and write, one request at a time. A starved host does not explain failures without load. */
export async function failsWhenIdle(stage: Stage): Promise<boolean> {
  const { cluster, history, apply, signal } = workloadRunOf(stage);
  const failed = operations(history.soFar()).filter(
    ({ completion }) => completion === undefined || !isServed(completion),
  );
  const keepsFailing = async (kind: string): Promise<boolean> => {
    const last = failed.findLast(({ f }) => f === kind);
    const node = serversOf(cluster).find(({ name }) => name === last?.invocation.node);
    if (last === undefined || node === undefined) return false;
    for (let attempt = 1; attempt <= IDLE_ATTEMPTS; attempt++) {
      const operation = kind === 'read' ? last.invocation : stage.experiment.workload.probe(`idle-${attempt}`);
      const [outcome] = await Promise.all([apply(node, operation), cluster.clock.sleep(POLL_MS, signal)]);
      if (isServed(outcome)) return false;
    }
    return true;
  };
  return (
    await Promise.all([...new Set(['read', stage.experiment.workload.probe('idle').f])].map(keepsFailing))
  ).includes(true);
}
