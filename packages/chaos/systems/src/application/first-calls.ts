import type { CallControl, Cluster, ClusterNode, Service } from '@qflow/core';

export const POLL_MS = 50;

/** The start of one node while its dependency runs. Both times count from the beginning of that start. */
export interface UsualStart {
  readonly readyMs: number;
  /** Null: it made no call. */
  readonly firstCallMs: number | null;
}

/**
 * A closed port counts no attempts. So a start beside the running dependency shows when each node first calls it. Where no proxy
 * counts the calls, a node is taken to have called once it is ready.
 * @param nodes are gone, and run afterwards
 */
export async function usualStarts(
  { processes, clock }: Cluster,
  calls: CallControl | undefined,
  nodes: readonly ClusterNode[],
  dependency: Service,
  listensMs: number,
): Promise<readonly UsualStart[]> {
  const linksTo = async () => ((await calls?.traffic()) ?? []).filter(({ to }) => dependency.nodes.includes(to));
  const before = await linksTo();
  const beganNs = clock.nowNs();
  const elapsedMs = (): number => (clock.nowNs() - beganNs) / 1e6;

  async function usualStart(node: ClusterNode): Promise<UsualStart> {
    const bytesIn = (all: typeof before): number =>
      all.reduce((sum, { from, sentBytes }) => sum + (from === node.name ? sentBytes : 0), 0);
    let readyMs = Number.POSITIVE_INFINITY;
    // A node may exit because another one is not ready yet.
    const started = processes!
      .start(node)
      .catch(() => undefined)
      .then(() => (readyMs = elapsedMs()));
    if (before.length === 0) return { readyMs: await started, firstCallMs: readyMs };
    for (; ; await clock.sleep(POLL_MS)) {
      const isOver = elapsedMs() >= readyMs + (bytesIn(before) > 0 ? listensMs : 0);
      if (bytesIn(await linksTo()) > bytesIn(before)) return { firstCallMs: elapsedMs(), readyMs: await started };
      if (isOver) return { readyMs, firstCallMs: null };
    }
  }
  return Promise.all(nodes.map(usualStart));
}

/** A start without the dependency may be so many times slower. */
const MARGIN = 2;

/** The time by which a start without the dependency has come to its first call. @param readyMs absent while it is not ready */
export function attemptMsOf(usual: UsualStart, readyMs: number | undefined): number {
  const callMs = usual.firstCallMs ?? usual.readyMs;
  return readyMs === undefined ? MARGIN * callMs : readyMs + Math.max(0, callMs - usual.readyMs);
}
