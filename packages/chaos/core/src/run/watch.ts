import type { Stage } from './stage.ts';
import { blocksAt } from './tell-holdings.ts';

/** Above the number of any client. */
const FIRST_WATCHER = 1_000_000;

/**
 * Writes down what clients would have to be lucky to see, where the cluster lets it look without disturbing anything.
 *
 * A watcher at each node reads whatever the node shows anew, so that a wrong answer counts however soon it is put right. And when a block
 * is acknowledged, a node event `copies` names the disks that have it at that moment.
 * @returns how to end that
 */
export function watch({ experiment, cluster, history, processes }: Stage): () => void {
  const reads = experiment.workload.ownReads?.();
  if (cluster.watch === undefined || reads === undefined) return () => undefined;

  const endReading = cluster.watch(reads, (node, { f, key, value }, result) => {
    const asked = { process: FIRST_WATCHER + node.index, f, ...(key === undefined ? {} : { key }), node: node.name };
    history.operation({ ...asked, type: 'invoke', value });
    history.operation({ ...asked, type: 'ok', value: result });
  });
  const endCounting = processes.follow(async ({ f, key = null }, outcome) => {
    if ((f !== 'keep' && f !== 'pin') || outcome.type !== 'ok' || outcome.node === undefined) return;
    const disks = await Promise.all(cluster.nodes.map((node) => blocksAt(cluster, node)));
    const at = cluster.nodes.filter(({ index }) => disks[index]!.includes(String(outcome.value)));
    const value = { key, at: at.map(({ name }) => name), of: cluster.nodes.length };
    history.nodeEvent({ node: outcome.node, event: 'copies', value, honest: true, time: cluster.clock.nowNs() });
  });
  return () => {
    endReading();
    endCounting();
  };
}
