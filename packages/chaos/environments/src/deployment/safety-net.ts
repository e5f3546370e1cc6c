import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import type { DeployRequest } from '@qflow/core';
import {
  closeEntries,
  endsWithCluster,
  identityOf,
  markOf,
  nodeFoldersIn,
  openEntries,
  privateDirectoryOf,
  removeRunRecord,
  removeSharedMemory,
  startWatchdog,
  stateDirectory,
  type Watchdog,
  writeRunRecord,
} from '@qflow/host';
import type { Closing } from './close-in-reverse.ts';
import { type DeploymentJournal, openDeploymentJournal } from './journal.ts';
import { Logs } from './logs.ts';

export interface DeploymentOptions {
  /** Where the deployment is written down for a later recovery. Default: this user's state directory. */
  readonly state?: string;
  /** How long the framework may be silent before its watchdog undoes everything, in milliseconds. */
  readonly leaseMs?: number;
}

/** What catches a cluster when the framework falls: there before anything is started or harmed. */
export interface SafetyNet {
  readonly directory: string;
  readonly logs: Logs;
  /** For secrets that an undo needs: outside the results, and removed with the record of the run. */
  readonly privateDirectory: string;
  /** Every process of the deployment carries it. */
  readonly mark: string;
  readonly journal: DeploymentJournal;
  readonly watchdog: Watchdog;
}

/** @param restore brings the processes to where they have to be in the end, and verifies it */
export async function spreadSafetyNet(
  { directory, runId, undoJournal, maskLog, dropsData = false }: DeployRequest,
  { state = stateDirectory(), leaseMs }: DeploymentOptions,
  closing: Closing,
  restore: () => Promise<void>,
): Promise<SafetyNet> {
  if (directory === undefined) {
    throw new Error('Nodes that are processes need a directory for their data and logs');
  }
  await mkdir(join(directory, 'logs'), { recursive: true, mode: 0o700 });
  const logs = new Logs(join(directory, 'logs'), maskLog);
  closing.add('the logs', async () => logs.close());
  const mark = markOf({ runId, directory, state });

  const journal = await openDeploymentJournal(join(directory, 'processes.jsonl'));
  closing.add('the journal', () => journal.close());
  const journals = [journal.path, ...(undoJournal === undefined ? [] : [undoJournal])];
  const watchdog = await startWatchdog({
    mark,
    journals,
    report: join(directory, 'watchdog.jsonl'),
    state,
    ...(leaseMs === undefined ? {} : { leaseMs }),
  });
  closing.add('the watchdog', () => watchdog.dismiss());
  const record = await writeRunRecord(state, {
    runId,
    startedAt: new Date().toISOString(),
    directory,
    // Only a folder that has begun without such data shows that this deployment has made all of it.
    dropsData: dropsData && nodeFoldersIn(directory).length === 0,
    mark,
    journals,
    framework: identityOf(process.pid)!,
    watchdog: watchdog.process.identity,
  });
  let isRestored = false;
  closing.add('the record of the run', async () => {
    // What is not known to be undone stays recorded, for a later recovery.
    if (isRestored) {
      const open = journals.flatMap(openEntries);
      await closeEntries(open.filter(endsWithCluster));
      if (open.every(endsWithCluster)) await removeRunRecord(record);
    }
  });
  closing.add('the processes', async () => {
    await restore();
    const [left] = removeSharedMemory(journal.path);
    if (left !== undefined) throw new Error(left);
    await journal.finish();
    isRestored = true;
  });
  return { directory, logs, privateDirectory: privateDirectoryOf(record), mark, journal, watchdog };
}
