import { bounded } from './bounded.ts';
import type { Cluster, ClusterNode } from './cluster.ts';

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

interface LineWait {
  readonly pattern: string;
  readonly withinMs: number;
  readonly signal?: AbortSignal;
  /** Whether a line of this node counts now. Default: those of all nodes do. */
  counts?(node: ClusterNode): boolean;
  /** Called at the moment from which lines count. */
  onWatching?(): void;
}

/** Resolves with the next node that logs the line, or with none after `withinMs`. */
export async function nextToLog(
  cluster: Pick<Cluster, 'nodes' | 'clock' | 'logs'>,
  { pattern, withinMs, signal, counts = () => true, onWatching }: LineWait,
): Promise<ClusterNode | undefined> {
  const { clock, nodes } = cluster;
  const read = (node: ClusterNode, sinceNs: number) =>
    bounded(clock, READ_WITHIN_MS, 'reading a log', async () => cluster.logs?.(node, sinceNs) ?? []);
  // A line in a file is dated when it is first read, so an older one would count as new.
  await Promise.all(nodes.map((node) => read(node, clock.nowNs())));
  const startNs = clock.nowNs();
  const cursors = nodes.map(() => startNs);
  onWatching?.();
  while (clock.nowNs() < startNs + withinMs * 1e6) {
    await clock.sleep(POLL_MS, signal);
    const logs = await Promise.all(nodes.map((node, index) => read(node, cursors[index]!)));
    for (const [index, lines] of logs.entries()) {
      const fromNs = cursors[index]!;
      if (!counts(nodes[index]!)) {
        cursors[index] = clock.nowNs();
        continue;
      }
      if (lines.some(({ timeNs, text }) => timeNs >= fromNs && matchesLine(pattern, text))) return nodes[index];
      // The last line is read again, since it may be incomplete.
      cursors[index] = Math.max(fromNs, lines.at(-1)?.timeNs ?? 0);
    }
  }
  return undefined;
}
