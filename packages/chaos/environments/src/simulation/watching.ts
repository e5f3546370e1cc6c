import type { Cluster, PlannedOperation } from '@qflow/core';
import type { Traced, World } from '@qflow/simulation';
import type { SimulatedNode } from './simulated-node.ts';

/** Looks at a node after each turn in which it has reported something. That takes no time and draws nothing, so the run stays the same. */
export const watching =
  (world: World, nodes: readonly SimulatedNode[]): NonNullable<Cluster['watch']> =>
  (reads: readonly PlannedOperation[], seen) => {
    const reports = nodes.map((): Traced[] => []);
    let isOver = false;

    const look = (index: number): void => {
      const { node, awake } = nodes[index]!;
      const reported = reports[index]!.splice(0);
      for (const { read, result } of (isOver ? null : awake())?.shows?.(reads, reported) ?? []) {
        seen(node, read, result);
      }
    };
    world.onTrace((traced) => {
      if (!isOver && reports[traced.node]!.push(traced) === 1) world.afterEvent(() => look(traced.node));
    });
    return () => {
      isOver = true;
    };
  };
