import { bounded, messageOf } from '../../cluster/bounded.ts';
import type { Cluster, ClusterNode } from '../../cluster/cluster.ts';
import type { FaultRecord } from '../../result/result.ts';

/** Healed, as far as the kernel can tell: every victim's process runs. */
export async function seenRunning(
  { processes, clock }: Cluster,
  victims: readonly ClusterNode[],
  withinMs: number,
): Promise<FaultRecord['healed']> {
  if (processes === undefined) {
    return {
      proved: false,
      reason: 'the environment does not show the state of processes, so the fault needs a proveHealed',
    };
  }
  try {
    const states = await bounded(clock, withinMs, 'looking at the processes', () =>
      Promise.all(victims.map((node) => processes.state(node))),
    );
    const down = victims.findIndex((_, place) => states[place] !== 'running');
    if (down >= 0) return { proved: false, reason: `${victims[down]!.name} is ${states[down]}` };
    return { proved: true, evidence: { state: Object.fromEntries(victims.map(({ name }) => [name, 'running'])) } };
  } catch (thrown) {
    return { proved: false, reason: messageOf(thrown) };
  }
}
