import {
  type DiskRules,
  diskEvents,
  diskRuleName,
  type HistoryRecorder,
  type Means,
  type MeansTable,
  type ProcessIdentity,
  type VolumeControl,
} from '@qflow/core';
import type { Json } from '@qflow/ports';
import type { NodeProcess } from '../deployment/node-process.ts';
import { FuseVolume } from './fuse-volume.ts';

type NodeOnFuse = NodeProcess & { readonly volume: FuseVolume };

/** A lost folder may hold thousands. */
const MAX_RECORDED_FILES = 20;
const rules: readonly (keyof DiskRules)[] = ['full', 'quota', 'slow', 'error', 'freeze'];

const isOnFuse = (node: NodeProcess): node is NodeOnFuse => node.volume instanceof FuseVolume;

export const fileServersOf = (nodes: readonly NodeProcess[]): readonly ProcessIdentity[] =>
  nodes.filter(isOnFuse).flatMap(({ volume }) => volume.server ?? []);

interface VolumeFaults {
  readonly control: VolumeControl;
  readonly means: MeansTable;
  close(): Promise<unknown>;
}

/** Injects and removes the faults of the nodes on FUSE volumes. */
export function volumeFaults(all: readonly NodeProcess[], history: Pick<HistoryRecorder, 'faultEvent'>): VolumeFaults {
  const nodes = all.filter(isOnFuse);
  const record = (f: string, value: Json): void => history.faultEvent({ f, value, phase: 'invoked' });

  function named(name: string): NodeOnFuse {
    const found = nodes.find(({ node }) => node.name === name);
    if (found === undefined) throw new Error(`the run holds no data directory of ${name}`);
    return found;
  }

  const control: VolumeControl = {
    activity: async ({ name }) => named(name).volume.activity(),

    async set({ name }, wanted) {
      await named(name).volume.set(wanted);
      record(diskEvents.rule, { node: name, ...wanted });
    },

    async powerOff({ name }, crash) {
      const { volume, instance, exited } = named(name);
      const [running, exit] = [instance(), exited()];
      const kill = () => running.signal('SIGKILL');
      await volume.set({ freeze: null });
      // The kernel writes the pages of memory mappings back when their process exits.
      if (crash.keep === 'all' && !(await volume.activity()).hits.freeze) await Promise.all([kill(), exit]);
      const { changes, syncs, hits } = await volume.activity();
      const files = await volume.powerOff(crash, kill);
      const loss = { node: name, ...crash, changes, syncs, hits, files: files.slice(0, MAX_RECORDED_FILES) };
      record(diskEvents.powerOff, loss);
      await exit;
      return loss;
    },

    async corrupt({ name }, corruption) {
      const files = (await named(name).volume.corrupt(corruption)).slice(0, MAX_RECORDED_FILES);
      if (files.length > 0) record(diskEvents.corrupted, { node: name, how: corruption.how, files });
      return files;
    },
  };

  const meansOf = (rule: keyof DiskRules): Means => ({
    async lift(name) {
      const found = nodes.find(({ node }) => node.name === name);
      if (!found?.volume.rules[rule]) return;
      try {
        await found.volume.set({ [rule]: null });
        const { hits } = await found.volume.activity();
        record(diskEvents.ruleRemoved, { node: name, rule, hits });
        // Only the end of its power releases a frozen disk.
        if (hits.freeze) await control.powerOff(found.node, { keep: 'all', filesystem: 'xfs', seed: 0 });
      } catch (error) {
        found.volume.onBroken((error as Error).message);
      }
    },
  });

  return {
    control,
    means: Object.fromEntries(rules.map((rule) => [diskRuleName(rule), meansOf(rule)])),
    close: () => Promise.all(nodes.map(({ volume }) => volume.seal())),
  };
}
