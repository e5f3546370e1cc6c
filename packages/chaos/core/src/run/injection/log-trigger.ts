import type { Cluster, ClusterNode } from '../../cluster/cluster.ts';
import { nextToLog } from '../../cluster/log-lines.ts';
import { type NodeSelection, serviceNamedBy } from '../../cluster/selection.ts';
import { serviceIn } from '../../cluster/services.ts';
import type { LogTrigger } from '../../experiment/timeline.ts';

/**
 * Resolves with the next node that logs the line, or with none where the fault comes anyway.
 * @param isFree whether no other fault holds the node
 * @throws Error if the line is late
 */
export async function awaitLogLine(
  cluster: Pick<Cluster, 'nodes' | 'clock' | 'logs'>,
  { pattern, withinMs, injectsAnyway, isOfVictim }: LogTrigger,
  signal: AbortSignal,
  isFree: (node: ClusterNode) => boolean = () => true,
): Promise<ClusterNode | undefined> {
  if (cluster.logs === undefined && !injectsAnyway) throw new Error('this environment shows no log of the nodes');
  const node = await nextToLog(cluster, { pattern, withinMs, signal, ...(isOfVictim && { counts: isFree }) });
  if (node === undefined && !injectsAnyway) throw new Error(`no node logged "${pattern}" within ${withinMs} ms`);
  return node;
}

/** Where any one node of its service would do, the node that logged the line is the victim. */
export function preferring(writer: ClusterNode, selection: NodeSelection, cluster: Cluster): NodeSelection {
  if (typeof selection !== 'object' || !('role' in selection)) return selection;
  const isCandidate = serviceIn(cluster, serviceNamedBy(selection)).nodes.includes(writer);
  return isCandidate && selection.role === 'any' && selection.count === 1 ? { names: [writer.name] } : selection;
}
