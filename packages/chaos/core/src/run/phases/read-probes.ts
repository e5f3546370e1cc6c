// The `set` workload only writes until its final read, so a register that nobody wrote is read beside it. These reads are kept out of the
// history, whose checks expect the operations of one workload.
import { errorAndCauseOf } from '../../cluster/cause.ts';
import type { Outcome } from '../../cluster/client.ts';
import type { ClusterNode } from '../../cluster/cluster.ts';
import { serversOf } from '../../cluster/services.ts';
import { isServed } from '../../workloads/driver.ts';
import type { Stage } from '../stage.ts';
import type { Request } from './requests.ts';

const read = { f: 'read', key: 'r1', value: null };

/** The nodes that serve that read before any fault: the same is expected of them afterwards. */
export async function readableNodes(stage: Stage, workloads: readonly string[]): Promise<readonly ClusterNode[]> {
  const { experiment, cluster } = stage;
  const isNeeded = experiment.terms?.promises !== undefined && experiment.workload.name === 'set';
  if (!isNeeded || !workloads.includes('register')) return [];
  const servers = serversOf(cluster);
  const reads = async (node: ClusterNode): Promise<boolean> => isServed(await readAt(stage, node));
  const served = await Promise.all(servers.map(async (node) => (await reads(node)) || reads(node)));
  return servers.filter((_, place) => served[place]);
}

/** Sends the next read of `Stage.readProbes`, to the readable nodes in turn, at no more than half the rate of the workload. */
export function probeRead(stage: Stage): void {
  const { readable, readProbes, experiment, cluster } = stage;
  const node = readable[readProbes.length % readable.length];
  const time = cluster.clock.nowNs();
  const sinceLastMs = (time - (readProbes.at(-1)?.invocation.time ?? -Infinity)) / 1e6;
  if (node === undefined || sinceLastMs < 2_000 / experiment.workload.ratePerSecond) return;
  const probe: Request = { invocation: { ...read, index: 0, process: 0, type: 'invoke', node: node.name, time } };
  readProbes.push(probe);
  void readAt(stage, node).then((outcome) => {
    probe.completion = { ...probe.invocation, ...outcome, time: cluster.clock.nowNs() };
  });
}

export async function readAt({ cluster, experiment }: Stage, node: ClusterNode): Promise<Outcome> {
  try {
    const client = cluster.client(node);
    return await client.apply(read, experiment.workload.timeoutMs).finally(() => client.close());
  } catch (thrown) {
    return { type: 'fail', ...errorAndCauseOf(thrown) };
  }
}
