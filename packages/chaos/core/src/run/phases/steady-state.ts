import { REFUSED } from '../../cluster/client.ts';
import { leaderOf } from '../../cluster/select.ts';
import { serversOf } from '../../cluster/services.ts';
import { NotSteady, type Stage } from '../stage.ts';

/** How long a fresh cluster may take until it serves through every node, where its target states no times. */
const WITHIN_MS = 20_000;

/** Every node answers, and a change commits through every one of them. @throws NotSteady */
export async function steadyState(stage: Stage): Promise<void> {
  const { cluster, experiment, target, processes, cut } = stage;
  const { workload } = experiment;
  const { promises, startsWithinMs = 0 } = target;
  const withinMs = Math.max(WITHIN_MS, startsWithinMs) + (promises?.failoverMs ?? 0);
  stage.enter('steady-state', withinMs);
  if (target.preflight !== undefined) {
    const problem = await target.preflight({
      cluster,
      workload,
      promises,
      scope: 'experiment',
      withinMs,
      signal: cut.signal,
    });
    if (problem !== null) throw new NotSteady(problem);
  }
  const endMs = cluster.clock.nowNs() / 1e6 + withinMs;
  const waiting = new Map(serversOf(cluster).map((node) => [node, 'it was not asked']));

  for (let attempt = 1; waiting.size > 0; attempt++) {
    await Promise.all(
      [...waiting.keys()].map(async (node) => {
        const probe = workload.probe(`${node.name}-${attempt}`);
        const outcome = await processes.applyAt(node, probe, workload.timeoutMs);
        if (outcome.type === 'ok' || outcome.error === REFUSED) waiting.delete(node);
        else waiting.set(node, outcome.error);
      }),
    );
    cut.signal.throwIfAborted();
    const [missing] = waiting;
    if (missing !== undefined && cluster.clock.nowNs() / 1e6 >= endMs) {
      throw new NotSteady(`${missing[0].name} did not serve within ${withinMs} ms: ${missing[1]}`);
    }
    if (missing !== undefined) await cluster.clock.sleep(100, cut.signal);
  }

  for (;;) {
    const observations = await cluster.observe(workload.timeoutMs);
    const silent = observations.find(({ answered }) => !answered);
    if (silent === undefined) {
      stage.hasLeaders = leaderOf(observations) !== undefined;
      return;
    }
    if (cluster.clock.nowNs() / 1e6 >= endMs) {
      throw new NotSteady(`${silent.node.name} is not ready: ${silent.cause ?? 'it does not report its state'}`);
    }
    await cluster.clock.sleep(100, cut.signal);
  }
}
