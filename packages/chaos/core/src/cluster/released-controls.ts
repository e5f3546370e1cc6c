import type { Cluster, ClusterNode } from './cluster.ts';
import { type ClockSkew, clockSkewed } from './harms/clock-skewed.ts';
import { type Descriptors, descriptorsExhausted } from './harms/descriptors-exhausted.ts';
import { diskFull } from './harms/disk-full.ts';
import { diskSlowed } from './harms/disk-slowed.ts';
import type { LastingHarm } from './harms/harm.ts';
import { slowed, type Turns } from './harms/slowed.ts';
import { type ArmedStop, stopArmed } from './harms/stop-armed.ts';

type Witnesses = Record<'refusals' | 'givenUp', (node: ClusterNode) => ReadonlyMap<string, number>>;

/** The cluster finds the rest of this capability by its name, among those of its target. */
const lying = { name: 'byzantine.lie' } as LastingHarm;

/**
 * A cluster with the controls of the first release, over the table of harms that has replaced them: faults that people wrote
 * then go on. An environment without the table has its own.
 */
export function withReleasedControls(cluster: Cluster): Cluster {
  const { harms, processes, disks } = cluster;
  if (harms === undefined) return cluster;
  const { witnesses } = (cluster.controls ?? cluster) as { readonly witnesses?: Witnesses };
  const lift = (harm: LastingHarm, node: ClusterNode): Promise<void> => cluster.undo(harms.undoOf(harm, node));
  const isOn = async (harm: LastingHarm, { name }: ClusterNode) => (await harms.on(harm)).includes(name);
  const fileOf = (harm: LastingHarm, node: ClusterNode): string | null => harms.undoOf(harm, node).file ?? null;

  const turnedAway = new Map<string, number>();
  const descriptors = async (node: ClusterNode): Promise<Descriptors> => {
    const found = (await harms.account(descriptorsExhausted, node)) as unknown as Descriptors;
    turnedAway.set(node.name, found.turnedAway);
    return found;
  };

  const controls = {
    // `seats`, `steps` and `witnesses` were members of the cluster.
    ...cluster.controls,
    ...(processes === undefined
      ? {}
      : {
          processes: {
            ...processes,
            slow: (node: ClusterNode, turns: Turns) => harms.apply(slowed, node, turns),
            hasten: (node: ClusterNode) => lift(slowed, node),
          },
        }),
    ...(disks === undefined
      ? {}
      : {
          disks: {
            blocks: cluster.controls?.blocks,
            ...disks,
            slow: (node: ClusterNode, syncMs: number) => harms.apply(diskSlowed, node, { syncMs }),
            heldFile: (node: ClusterNode) => fileOf(diskSlowed, node),
            isSlow: (node: ClusterNode) => isOn(diskSlowed, node),
            fill: (node: ClusterNode) => harms.apply(diskFull, node, {}),
            free: (node: ClusterNode) => lift(diskFull, node),
            fullFile: (node: ClusterNode) => fileOf(diskFull, node),
            isFull: (node: ClusterNode) => isOn(diskFull, node),
          },
        }),
    clocks: {
      skew: (node: ClusterNode, skew: ClockSkew) => harms.apply(clockSkewed, node, skew),
      correct: (node: ClusterNode) => lift(clockSkewed, node),
      skewed: () => harms.on(clockSkewed),
    },
    trace: {
      arm: (node: ClusterNode, stop: ArmedStop) => harms.apply(stopArmed, node, stop),
      disarm: (node: ClusterNode) => lift(stopArmed, node),
    },
    byzantine: {
      lie: (node: ClusterNode, lies: object) => harms.apply(lying, node, { lies }),
      relent: (node: ClusterNode) => lift(lying, node),
      lying: () => harms.on(lying),
      told: (node: ClusterNode) => harms.account(lying, node),
      refusals: (node: ClusterNode) => witnesses?.refusals(node) ?? new Map(),
      givenUp: (node: ClusterNode) => witnesses?.givenUp(node) ?? new Map(),
    },
    resources: {
      descriptors,
      exhaustDescriptors: (node: ClusterNode) => harms.apply(descriptorsExhausted, node, {}),
      restoreDescriptors: (node: ClusterNode) => lift(descriptorsExhausted, node),
      /** Nobody can wait here: what is asked for now is told at the next call. */
      turnedAway(node: ClusterNode): number {
        descriptors(node).catch(() => undefined);
        return turnedAway.get(node.name) ?? 0;
      },
    },
  };
  // All else is the cluster's own, as it is at the time.
  return Object.assign(Object.create(cluster), controls) as Cluster;
}
