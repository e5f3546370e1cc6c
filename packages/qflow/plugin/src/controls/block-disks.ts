import type { ExtensionHost, FileControl } from '@qflow/core';
import { blocksDamaged, damageTo } from '../capabilities/blocks-damaged.ts';
import type { BlockDisks } from './controls.ts';

/** The engine's `blocksFolder`. An import of it would load the whole engine. */
const FOLDER = 'blocks';

export const blockDisks = (files: FileControl, history: ExtensionHost['history']): BlockDisks => ({
  digests: (node) => files.digests(node, FOLDER),
  async damage(node) {
    const names = Object.keys(await files.digests(node, FOLDER));
    if (names.length === 0) throw new Error(`The disk of ${node.name} is left as it is: it holds no block`);
    const damage = damageTo(names);
    await files.damage(node, FOLDER, damage);
    const value = { node: node.name, removed: damage.removed.length, swapped: 2 * damage.swapped.length };
    history.faultEvent({ f: blocksDamaged.name, value, phase: 'invoked' });
  },
});
