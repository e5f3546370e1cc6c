import {
  type Cluster,
  type ClusterNode,
  type Harming,
  type HistoryRecorder,
  harming,
  harms,
  type LinkControl,
  lastingHarms,
  type Means,
  type MeansTable,
  type ProcessIdentity,
  slowed,
} from '@qflow/core';
import type { ExtensionParts } from './extension-slot.ts';
import type { Slowing } from './turns.ts';

interface Parts extends Required<Pick<Cluster, 'nodes' | 'processes' | 'disks' | 'links'>> {
  readonly extended: ExtensionParts;
  readonly turns: Slowing;
  /** How nodes do this harm to themselves. */
  own(harm: string): Means;
  /** What this environment alone can do. */
  readonly others?: MeansTable;
  lives(process: ProcessIdentity): boolean;
  readonly history: Pick<HistoryRecorder, 'faultEvent'>;
}

/** All harm of a cluster that the run has started, over the controls that each environment has. */
export function harmOf(parts: Parts): Harming {
  const { nodes, processes, disks, links, extended, turns, own, others, lives, history } = parts;
  const named = (name: string): ClusterNode => {
    const found = nodes.find((node) => node.name === name);
    if (found === undefined) {
      throw new Error(`There is no node "${name}" in this cluster of ${nodes.length}`);
    }
    return found;
  };
  const means: MeansTable = {
    'processes.pause': {
      lift: (name) => processes.resume(named(name)),
      async on() {
        const states = await Promise.all(nodes.map((node) => processes.state(node)));
        return nodes.filter((_, place) => states[place] === 'paused').map(({ name }) => name);
      },
      remedy: (name) => `kill -CONT ${processes.identityOf(named(name)).pid}`,
    },
    'disks.flip': {
      async lift(name) {
        if ((await processes.state(named(name))) === 'gone') {
          await disks.wipe(named(name));
        }
      },
    },
    ...linkMeans(links),
    ...Object.fromEntries(lastingHarms.filter(({ by }) => by === 'node').map(({ name }) => [name, own(name)])),
    [slowed.name]: turns,
    ...others,
    ...extended.means,
  };
  return harming({
    means,
    added: extended.capabilities,
    identityOf: (node) => processes.identityOf(node),
    lives,
    history,
  });
}

export function linkMeans(links: LinkControl): MeansTable {
  /** Asked once for all kinds that are looked for in one turn. */
  let asked: ReturnType<LinkControl['rules']> | undefined;
  const rules = (): ReturnType<LinkControl['rules']> => {
    // The rules end with their process: where that is gone, there are none.
    asked ??= links.rules().catch(() => []);
    queueMicrotask(() => {
      asked = undefined;
    });
    return asked;
  };
  const kinds = harms.filter(({ name }) => name.startsWith('links.'));
  return Object.fromEntries(
    kinds.map(({ name }): [string, Means] => [
      name,
      {
        lift: (rule) => links.remove(rule),
        on: async () => (await rules()).filter(({ rule }) => `links.${rule.kind}` === name).map(({ id }) => id),
      },
    ]),
  );
}
