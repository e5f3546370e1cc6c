import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';

/** The data of stores is large, and no mask covers it. @param deployment its folder, once all its processes have ended */
export function removeNodeData(deployment: string): void {
  for (const name of existsSync(deployment) ? readdirSync(deployment) : []) {
    try {
      if (/^node-\d+$/.test(name)) rmSync(join(deployment, name), { recursive: true, force: true });
    } catch {
      // The files of another user, as after `sudo`, stay. They are no fault that should block later runs.
    }
  }
}
