import { randomUUID } from 'node:crypto';
import { mkdir } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { identityOf, scanProcesses } from '../../processes/identity.ts';
import { processesMarked } from '../../processes/marked-processes.ts';
import { markOf } from '../../processes/marks.ts';
import { unfinishedIds } from '../journal-lines.ts';
import { commandsFolder, removeRunRecord, writeRunRecord } from '../run-records.ts';
import { openSyncedLines, type SyncedLines, syncDirectory } from '../synced-lines.ts';
import { undoProcess } from '../undo-executors.ts';
import { startWatchdog, type Watchdog } from '../watchdog/watchdog.ts';
import { whyUntrusted } from './trust.ts';

export interface GuardOptions {
  readonly runId: string;
  /** The results of the experiment, by which `recover DIRECTORY` finds the undos. Nothing is written there. */
  readonly directory: string;
  readonly state: string;
}

/** The private journal, the run record and the watchdog for the commands of one experiment. */
export interface Guard {
  readonly journal: string;
  readonly lines: SyncedLines;
  readonly mark: string;
  readonly watchdog: Watchdog;
  /** Leaves the journal and the record for `recover` while an undo is open. */
  close(): Promise<void>;
}

export async function openGuard({ runId, directory, state }: GuardOptions): Promise<Guard> {
  const folder = join(state, commandsFolder, randomUUID());
  const journal = join(folder, 'commands.jsonl');
  const watched = { mark: markOf({ runId, directory, state }), journals: [journal] };
  const watchdog = await startWatchdog({ ...watched, report: join(folder, 'watchdog.jsonl'), state });
  let record: string | undefined;
  let lines: SyncedLines | undefined;

  async function close(): Promise<void> {
    try {
      await lines?.close();
      await scanProcesses();
      await Promise.all(
        processesMarked(watched.mark).map((process) => undoProcess({ undo: 'processes.end', process })),
      );
      if (record !== undefined && unfinishedIds(journal).length === 0) await removeRunRecord(record);
    } finally {
      await watchdog.dismiss();
    }
  }

  try {
    const processes = { framework: identityOf(process.pid)!, watchdog: watchdog.process.identity };
    const startedAt = new Date().toISOString();
    record = await writeRunRecord(state, { runId, startedAt, directory, ...watched, ...processes });
    await mkdir(folder, { recursive: true, mode: 0o700 });
    // Unlike a process, the effect of a command may outlive a power failure.
    for (const parent of [dirname(folder), state]) syncDirectory(parent);
    lines = await openSyncedLines(journal);
    const untrusted = whyUntrusted(journal, state);
    if (untrusted !== null) throw new Error(`${untrusted}; set XDG_STATE_HOME to a private directory`);
    await watchdog.watching;
    return { journal, lines, mark: watched.mark, watchdog, close };
  } catch (error) {
    await close();
    throw error;
  }
}
