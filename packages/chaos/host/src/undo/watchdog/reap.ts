import { existsSync, realpathSync } from 'node:fs';
import { dirname, isAbsolute, relative, resolve } from 'node:path';
import type { ProcessIdentity } from '@qflow/core';
import { tried } from '../../child/unless.ts';
import { isAnyStopped, isOfThisBoot, stateOf } from '../../processes/identity.ts';
import { type Launch, standingFor } from '../../processes/launch.ts';
import { processesMarked } from '../../processes/marked-processes.ts';
import { isCommandJournal, whyUntrusted } from '../commands/trust.ts';
import { type CommandEntry, isCommandUndo, undoCommands } from '../commands/undo.ts';
import { readHarmFile } from '../harm-file.ts';
import { closeEntries, entryOf, labelOf, type OpenEntry, openEntries, unreadableIn } from '../journal-lines.ts';
import { removeSharedMemory } from '../shared-memory.ts';
import { readLines } from '../synced-lines.ts';
import { type ProcessUndo, processUndoIn, undoProcess } from '../undo-executors.ts';
import { endsWithCluster } from '../undo-lifetime.ts';

/** What was done about one process. */
export interface Reaped {
  readonly did: ProcessUndo['undo'];
  readonly process: ProcessIdentity;
  /** Why it is not done. */
  readonly failed?: string;
}

/** The deployment that is to be ended. */
export interface ReapOrders {
  /** Every living process that carries one of these marks is ended. */
  readonly marks: readonly string[];
  readonly journals: readonly string[];
  /** The user's state directory. Programs are started only from journals that a record there names. */
  readonly state?: string | undefined;
}

/**
 * Runs the command undos, ends every process of the run, stopped ones too, and restores those that the run only attached to.
 * Goes on whatever fails; reports each action. The journals call an entry undone only once that is verified.
 * Resolves with what it could not undo or not verify, in words.
 */
export async function reap(orders: ReapOrders, report: (reaped: Reaped) => Promise<void>): Promise<readonly string[]> {
  const { journals, state } = orders;
  const unreadable = journals.flatMap(unreadableIn);
  const openCommands = await reapCommands(orders);
  const left = [...(await reapProcesses(orders, report)), ...journals.flatMap(removeSharedMemory), ...unreadable];

  const open = journals.flatMap(openEntries).filter((entry) => !isOwnCommand(entry, state));
  const isKnown = (entry: OpenEntry): boolean =>
    endsWithCluster(entry) || (entry.undo.undo === 'lift' && processUndoOf(entry, entry.journal).length > 0);
  if (left.length === 0) {
    await closeEntries(open.filter(isKnown));
  }
  const unknown = open.filter((entry) => !isKnown(entry)).map((entry) => stillOpen(entry, whyNotRun(entry, state)));
  return [...new Set([...openCommands, ...left, ...unknown])];
}

const stillOpen = (entry: OpenEntry, reason: string): string => `"${labelOf(entry)}" is not undone (${reason})`;

const isOwnCommand = ({ journal, undo }: OpenEntry, state: string | undefined): boolean =>
  isCommandUndo(undo) && isCommandJournal(journal, state) && whyUntrusted(journal, state) === null;

const whyNotRun = ({ journal, undo }: OpenEntry, state: string | undefined): string =>
  undo.undo === 'command'
    ? `not run, because ${whyUntrusted(journal, state) ?? 'no run of this user wrote this entry'}`
    : 'this version does not know how; undo it by hand';

async function reapCommands({ journals, state }: ReapOrders): Promise<readonly string[]> {
  const own = journals.flatMap(openEntries).filter((entry): entry is CommandEntry => isOwnCommand(entry, state));
  const lastFirst = own.toReversed();
  const reasons = await undoCommands(lastFirst);
  return reasons.flatMap((reason, index) => (reason === null ? [] : [stillOpen(lastFirst[index]!, reason)]));
}

async function reapProcesses(
  orders: ReapOrders,
  report: (reaped: Reaped) => Promise<void>,
): Promise<readonly string[]> {
  /** Why an undo failed, or may not be tried. */
  const failures = new Map<ProcessUndo, string>();
  const journalled = orders.journals.flatMap((path) => {
    const undos = readLines(path).values.flatMap((line) => processUndoOf(line, path));
    for (const launch of undos.filter(isLaunch)) {
      const untrusted = whyUntrusted(path, orders.state);
      if (untrusted !== null) failures.set(launch, `not started, because ${untrusted}`);
    }
    return undos;
  });
  const ends = journalled.filter(({ undo }) => undo === 'processes.end');
  const resumes = journalled.filter(({ undo }) => undo === 'processes.resume');
  const lifts = journalled.filter(isLift);
  const killed = new Set(orders.journals.flatMap(nodesToStart));
  const launches = journalled.filter(isLaunch).filter(({ node }) => killed.has(node));

  await carryOut(ends);
  await carryOut(unnamed());
  // A process that is being ended may have started another since.
  await carryOut(unnamed());
  // One after the other: several may be in one file.
  for (const lift of lifts) {
    await carryOut([lift]);
  }
  await carryOut(resumes);
  await carryOut(launches.filter((launch) => !failures.has(launch)));

  const left = [
    ...[...ends, ...unnamed()].filter(({ process }) => stateOf(process) !== 'gone'),
    ...resumes.filter(({ process }) => isAnyStopped(process)),
  ].map(({ process }) => `process ${process.pid} is ${stateOf(process)}`);
  left.push(...lifts.filter(isThere).map(({ on, file }) => `${file} holds a fault of ${on}`));
  left.push(
    ...launches
      .filter((launch) => isOfThisBoot(launch.process) && standingFor(launch) === null)
      .map((launch) => `${launch.node} (${launch.command.executable}) does not run${causeOf(launch)}`),
    ...lifts
      .filter((lift) => lift.file === undefined && failures.has(lift))
      .map((lift) => `${lift.on} does not have its limit back${causeOf(lift)}`),
  );
  return left;

  function causeOf(undo: ProcessUndo): string {
    return failures.has(undo) ? ` (${failures.get(undo)})` : '';
  }

  function unnamed(): readonly ProcessUndo[] {
    return orders.marks.flatMap(processesMarked).map((process) => ({ undo: 'processes.end', process }));
  }

  async function carryOut(undos: readonly ProcessUndo[]): Promise<void> {
    await Promise.all(
      undos.map(async (undo) => {
        const done: Reaped = { did: undo.undo, process: undo.process };
        try {
          if (await undoProcess(undo)) {
            await report(done);
          }
        } catch (error) {
          failures.set(undo, (error as Error).message);
          await report({ ...done, failed: (error as Error).message });
        }
      }),
    );
  }
}

const isLift = (undo: ProcessUndo): undo is Extract<ProcessUndo, { readonly undo: 'lift' }> => undo.undo === 'lift';
const isThere = ({ file, harm }: Extract<ProcessUndo, { readonly undo: 'lift' }>): boolean =>
  file !== undefined && existsSync(file) && (harm === undefined || harm in readHarmFile(file));

const isLaunch = (undo: ProcessUndo): undo is Launch => undo.undo === 'processes.launch';

/** The nodes that a journal says were to be started again, and not that they were. */
export const nodesToStart = (path: string): readonly string[] =>
  openEntries(path).flatMap(({ undo: { undo, node } }) =>
    undo === 'processes.start' && typeof node === 'string' ? [node] : [],
  );

/**
 * The process undo that a line of this journal registers, if it does. No file is touched but below the directory that the
 * journal lies in, where its cluster lies too.
 */
export function processUndoOf(line: unknown, journal: string): readonly ProcessUndo[] {
  const undo = processUndoIn(entryOf(line).undo);
  return undo === null || (isLift(undo) && undo.file !== undefined && !isBelow(undo.file, journal)) ? [] : [undo];
}

function isBelow(file: string, journal: string): boolean {
  const way = relative(real(dirname(journal)), real(dirname(file)));
  return isAbsolute(file) && way !== '' && !way.startsWith('..') && !isAbsolute(way);
}

/** Where it really lies; as it stands when it is gone. */
const real = (path: string): string => tried(() => realpathSync(path)) ?? resolve(path);
