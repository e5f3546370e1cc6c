import type { Cluster, FirstStart } from '@qflow/core';
import type { Infrastructure } from './infrastructure.ts';
import type { NodeProcess } from './node-process.ts';

/** Absent where a service runs without the framework, since its data cannot be put back. */
export function firstStartOf(
  { request, prepared: { firstStart }, slots }: Infrastructure,
  { nodes, processes }: Pick<Cluster, 'nodes' | 'processes'>,
  deployed: readonly NodeProcess[],
): FirstStart | undefined {
  const { services = [] } = request.target;
  if (
    firstStart === undefined ||
    processes === undefined ||
    services.some(({ external, isStandIn }) => external && !isStandIn)
  )
    return undefined;
  const dependencies = nodes.filter(({ service }) =>
    services.some(({ name, role, isStandIn }) => name === service && role === 'dependency' && !isStandIn),
  );
  return {
    ...firstStart,
    async reset(copy) {
      // Callers go first, so that none exits over the loss of its connections.
      for (const node of [...nodes.filter((one) => !dependencies.includes(one)), ...dependencies.toReversed()]) {
        if (slots[node.index]!.specification.hasNoProcess) continue;
        if ((await processes.state(node)) !== 'gone') await processes.kill(node);
      }
      await Promise.all(slots.map(({ volume }) => volume.wipe()));
      // A store keeps its lock file among its data. An application may keep one anywhere.
      for (const { index } of dependencies) deployed[index]!.onWiped?.();
      await firstStart.initialize(copy);
      for (const node of dependencies) await processes.start(node);
    },
    async copy(copied) {
      for (const node of copied) await processes.terminate(node);
      const copy = firstStart.copyOf?.(copied);
      for (const node of copied) await processes.start(node);
      return copy;
    },
  };
}
