import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Reporter } from '@qflow/core';
import { namesIn } from './read.ts';

const nodesIn = (folder: string): string[] =>
  namesIn(folder, 'folders').flatMap((name) => (name.startsWith('node-') ? [join(folder, name)] : []));

/** A node of Qflow keeps its trace and its configuration beside its data. */
export const qflowNodesIn = (deployment: string): string[] => nodesIn(join(deployment, 'cluster'));

/** Nodes may keep gigabytes. After a pass nobody looks at them: history and logs tell the rest. */
export const dropData = (runDirectory: string): Reporter => ({
  name: 'drop-data',
  onExperimentEnd({ id, verdict }) {
    if (verdict !== 'pass') return;
    const deployment = join(runDirectory, id, 'deployment');
    // A repeat and each worker have a folder with a deployment of their own.
    const others = namesIn(join(runDirectory, id), 'folders').map((name) => join(runDirectory, id, name, 'deployment'));
    const nodes = [deployment, ...others].flatMap(nodesIn);
    for (const data of [...nodes, ...qflowNodesIn(deployment).map((node) => join(node, 'data'))]) {
      rmSync(data, { recursive: true, force: true });
    }
  },
});
