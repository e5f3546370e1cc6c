import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Reporter } from '@qflow/core';
import { namesIn } from './read.ts';

/** A node of Qflow keeps its trace and its configuration beside its data. */
export function qflowNodesIn(deployment: string): string[] {
  const cluster = join(deployment, 'cluster');
  return namesIn(cluster, 'folders').flatMap((name) => (name.startsWith('node-') ? [join(cluster, name)] : []));
}

/** The data of Qflow's nodes explains a failure, and after a pass nobody looks at it. Other deployments delete theirs as they end. */
export const dropQflowData = (runDirectory: string): Reporter => ({
  name: 'drop-data',
  onExperimentEnd({ verdict, artefacts: { deployment } }) {
    if (verdict !== 'pass' || deployment === undefined) return;
    for (const node of qflowNodesIn(join(runDirectory, deployment)))
      rmSync(join(node, 'data'), { recursive: true, force: true });
  },
});
