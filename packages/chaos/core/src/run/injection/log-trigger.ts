import { bounded } from '../../cluster/bounded.ts';
import type { Cluster, ClusterNode } from '../../cluster/cluster.ts';
import { type NodeSelection, serviceNamedBy } from '../../cluster/selection.ts';
import { serviceIn } from '../../cluster/services.ts';
import type { LogTrigger } from '../../experiment/timeline.ts';

const POLL_MS = 5;
const READ_WITHIN_MS = 10_000;

/** Whether the line contains the pattern. Not a regular expression, whose time could not be bounded. */
export function matchesLine(pattern: string, line: string): boolean {
  let from = 0;
  return pattern.split('*').every((part) => {
    const found = line.indexOf(part, from);
    from = found + part.length;
    return found >= 0;
  });
}

/** Resolves with the next node that logs the line, or with none where the fault comes anyway. @throws Error if the line is late */
export async function awaitLogLine(
  cluster: Pick<Cluster, 'nodes' | 'clock' | 'logs'>,
  { pattern, withinMs, injectsAnyway }: LogTrigger,
  signal: AbortSignal,
): Promise<ClusterNode | undefined> {
  const { clock, nodes } = cluster;
  if (cluster.logs === undefined && !injectsAnyway) throw new Error('this environment shows no log of the nodes');
  const read = (node: ClusterNode, sinceNs: number) =>
    bounded(clock, READ_WITHIN_MS, 'reading a log', async () => cluster.logs?.(node, sinceNs) ?? []);
  // A line in a file is dated when it is first read, so an older one would count as new.
  await Promise.all(nodes.map((node) => read(node, clock.nowNs())));
  const startNs = clock.nowNs();
  const cursors = nodes.map(() => startNs);
  while (clock.nowNs() < startNs + withinMs * 1e6) {
    await clock.sleep(POLL_MS, signal);
    const logs = await Promise.all(nodes.map((node, index) => read(node, cursors[index]!)));
    for (const [index, lines] of logs.entries()) {
      if (lines.some(({ timeNs, text }) => timeNs >= startNs && matchesLine(pattern, text))) return nodes[index];
      // The last line is read again, since it may be incomplete.
      cursors[index] = Math.max(cursors[index]!, lines.at(-1)?.timeNs ?? 0);
    }
  }
  if (injectsAnyway) return undefined;
  throw new Error(`no node logged "${pattern}" within ${withinMs} ms`);
}

/** Where any one node of its service would do, the node that logged the line is the victim. */
export function preferring(writer: ClusterNode, selection: NodeSelection, cluster: Cluster): NodeSelection {
  if (typeof selection !== 'object' || !('role' in selection)) return selection;
  const isCandidate = serviceIn(cluster, serviceNamedBy(selection)).nodes.includes(writer);
  return isCandidate && selection.role === 'any' && selection.count === 1 ? { names: [writer.name] } : selection;
}
