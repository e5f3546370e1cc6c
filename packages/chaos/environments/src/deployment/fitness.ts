import { existsSync } from 'node:fs';
import { entryFile, hostProgram, stateDirectory, whyIdentitiesAreUnknown, whyStateIsUnwritable } from '@qflow/host';
import type { DeploymentOptions } from './safety-net.ts';

/** Why no cluster can be deployed as processes here, or null. @param entries further built files that are started */
export function whyNotDeployable(entries: readonly string[], { state }: DeploymentOptions): string | null {
  const ofHost = [hostProgram('undo/watchdog/main.js'), hostProgram('machine/scheduling/probe-worker.js')];
  const missing = [...ofHost, ...entries.map((name) => entryFile(import.meta.url, name))].find(
    (path) => !existsSync(path),
  );
  return missing === undefined
    ? (whyIdentitiesAreUnknown() ?? whyStateIsUnwritable(state ?? stateDirectory()))
    : `${missing} is missing; build it first with "npm run build"`;
}
