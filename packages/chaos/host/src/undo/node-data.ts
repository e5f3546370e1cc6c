import { existsSync, readdirSync, rmSync } from 'node:fs';
import { join } from 'node:path';

/** The folders with the data of nodes. @param deployment its folder */
export const nodeFoldersIn = (deployment: string): readonly string[] =>
  (existsSync(deployment) ? readdirSync(deployment) : [])
    .filter((name) => /^node-\d+$/.test(name))
    .map((name) => join(deployment, name));

/** The data of stores is large, and no mask covers it. @param deployment its folder, once all its processes have ended */
export function removeNodeData(deployment: string): void {
  for (const folder of nodeFoldersIn(deployment)) {
    try {
      rmSync(folder, { recursive: true, force: true });
    } catch {
      // The files of another user, as after `sudo`, stay. They are no fault that should block later runs.
    }
  }
}
