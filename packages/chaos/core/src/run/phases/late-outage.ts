import type { Outcome } from '../../cluster/client.ts';
import type { ClusterNode } from '../../cluster/cluster.ts';
import { serversOf } from '../../cluster/services.ts';
import { isServed } from '../../workloads/driver.ts';
import type { Stage } from '../stage.ts';
import { isPrompt, mayLoseLeader } from './excuse.ts';
import { readAt } from './read-probes.ts';
import type { Request } from './requests.ts';
import { missedBy, runMs, stoppedAgain } from './steady-service.ts';

const POLL_MS = 250;

interface LateOutage {
  readonly node: string;
  readonly fromMs: number;
  /** The last error. Absent where the outage has ended. */
  readonly error?: string;
  readonly isRefusal?: boolean;
}

/**
 * Waits for the nodes whose last final read has failed. One that serves nothing within the bound of a recovery fails that recovery,
 * however well it had served before. Resolves with whether such nodes serve, so that their reads are worth repeating.
 */
export async function comesBack(stage: Stage, requests: readonly Request[]): Promise<boolean> {
  if (stage.recovery?.isRecovered !== true) return false;
  const outages = await Promise.all(
    serversOf(stage.cluster).map((node) =>
      outageOf(
        stage,
        node,
        requests.filter(({ invocation }) => invocation.node === node.name),
      ),
    ),
  );
  const lasting = outages.find((outage) => outage?.error !== undefined);
  if (!lasting) return outages.some((outage) => outage !== null);

  const { node, error, fromMs, isRefusal } = lasting;
  await stage.host.read();
  stage.nodeOutages.set(fromMs, { fromMs, toMs: runMs(stage), isOver: false });
  const missed = missedBy(`${node} was down at the final reads (${error})`, stage.experiment.recovery);
  stage.recovery = stoppedAgain(stage, { ...missed, ...(isRefusal && { isRefusal }) }, fromMs);
  return false;
}

/** Null where the node has served its last read, or no outage can be told. @param requests its final reads */
async function outageOf(stage: Stage, node: ClusterNode, requests: readonly Request[]): Promise<LateOutage | null> {
  const { experiment, cluster, cut } = stage;
  const last = requests.at(-1);
  if (last?.completion === undefined || isServed(last.completion) || last.completion.cause === 'not-understood')
    return null;
  const ask = testOf(stage, node, requests);
  if (ask === null) return null;

  const outage = { node: node.name, fromMs: runMs(stage, last.invocation.time) };
  const endMs = runMs(stage) + experiment.recovery.withinMs;
  for (;;) {
    const outcome = await ask();
    if (outcome.type === 'ok' || isServed(outcome)) return outage;
    if (runMs(stage) >= endMs) {
      const isRefusal = isPrompt(last, experiment.workload.timeoutMs) && !mayLoseLeader(stage);
      return { ...outage, error: outcome.error, isRefusal };
    }
    await cluster.clock.sleep(POLL_MS, cut.signal);
  }
}

/**
 * A read whose failure shows an outage: a small one, one that the node has served, or else the one that has failed. Null where that may
 * have timed out by its size. A write would change what the other nodes have just shown.
 */
function testOf(stage: Stage, node: ClusterNode, requests: readonly Request[]): (() => Promise<Outcome>) | null {
  if (stage.readable.includes(node)) return () => readAt(stage, node);
  const { workload } = stage.experiment;
  const served = requests.findLast(
    ({ invocation, completion }) => invocation.f === 'read' && completion?.type === 'ok',
  );
  const { invocation, completion } = served ?? requests.at(-1)!;
  const isSmall = workload.name === 'register' || workload.settle !== undefined;
  if (completion?.cause === 'timeout' && !isSmall) return null;
  return () => stage.processes.applyAt(node, invocation, workload.timeoutMs);
}
