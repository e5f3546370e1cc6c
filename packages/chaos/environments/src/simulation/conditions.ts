import type { Conditions } from '@qflow/core';
import type { World, WorldSettings } from '@qflow/simulation';

/** What a run asks of its links, in the world's own terms. */
export function worldOf({ link, limits }: Conditions): Pick<WorldSettings, 'link' | 'transport' | 'machine'> {
  const { linkQueueBytes, fuelPerMs } = limits;
  return {
    ...(link === null ? {} : { link }),
    ...(linkQueueBytes === null ? {} : { transport: { queueBytes: linkQueueBytes } }),
    ...(fuelPerMs === undefined ? {} : { machine: { fuelPerMs } }),
  };
}

/** Makes machines, disks and clocks as a run asks. To be done before the nodes start. */
export function imposeConditions(world: World, { machines, disks, clocks }: Conditions): void {
  const isHere = ({ node }: { readonly node: number }): boolean => node < world.size;
  for (const { node, ...limits } of machines.filter(isHere)) {
    world.setLimits(node, limits);
  }
  for (const { node, ...rule } of disks.filter(isHere)) {
    world.disk(node).set(rule);
  }
  for (const { node, rate, jump } of clocks.filter(isHere)) {
    const clock = world.machineClock(node);
    clock.apply({ kind: 'drift', rate });
    if (jump !== null) {
      world.clock.after(jump.atMs, () => clock.apply({ kind: 'jump', byMs: jump.byMs }));
    }
  }
}

/** The jump that a node's calendar has made so far, or null. */
export function pastJump(world: World, { clocks }: Conditions, node: number): { byMs: number; agoMs: number } | null {
  const jump = clocks.find((clock) => clock.node === node)?.jump ?? null;
  const nowMs = world.clock.monotonicMs();
  return jump === null || jump.atMs > nowMs ? null : { byMs: jump.byMs, agoMs: nowMs - jump.atMs };
}

/** Once the nodes have the initial content of their disks. */
export function imposeDiskErrors(world: World, { limits: { diskErrors } }: Conditions): void {
  for (let node = 0; diskErrors !== undefined && node < world.size; node++) {
    // Not appends: a snapshot has so many that hardly any would be written.
    const on = ['sync', 'replace', 'read-file'] as const;
    world.disk(node).set({ failure: { code: 'EIO', on, after: 0, ...diskErrors, halfWritten: false } });
  }
}
