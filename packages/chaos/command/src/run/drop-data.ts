import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { Reporter } from '@qflow/core';

/** Nodes of others may keep gigabytes. Where all went well nobody looks at them: history and logs tell the rest. */
export const dropData = (runDirectory: string): Reporter => ({
  name: 'drop-data',
  onExperimentEnd({ id, verdict }) {
    const deployment = join(runDirectory, id, 'deployment');
    // What runs already keeps its data elsewhere.
    if (verdict !== 'pass' || !existsSync(deployment)) return;
    for (const name of readdirSync(deployment).filter((one) => one.startsWith('node-'))) {
      rmSync(join(deployment, name), { recursive: true, force: true });
    }
  },
});
