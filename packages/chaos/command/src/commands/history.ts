import { resolve } from 'node:path';
import { type RunRecord, targetTitle } from '@qflow/report';
import { keepOf, prune, readHistory, type Strange, shownPath } from '@qflow/runner/results';
import type { Io } from '@qflow/runner/terminal';

export interface HistoryFlags {
  readonly keep?: string;
  readonly json?: true;
}

/** Lists the runs that were kept, the newest last. @throws Misuse */
export function history(directory: string, { keep, json }: HistoryFlags, io: Io): void {
  const root = resolve(io.workingDirectory, directory);
  const most = keep === undefined ? null : keepOf(keep);
  let found = readHistory(root);
  if (most !== null) {
    const deleted = prune(found, most);
    if (deleted > 0) io.error(`${deleted} ${deleted === 1 ? 'run' : 'runs'} deleted, the newest ${most} kept\n`);
    found = { ...found, runs: found.runs.slice(-most) };
  }
  tellStrange(found.strange, io);
  const records = found.runs.map(({ record }) => record);
  if (json === true) {
    io.out(`${JSON.stringify(records, undefined, 2)}\n`);
    return;
  }
  if (found.runs.length === 0) {
    io.out(`No run was kept in ${shownPath(root, io.workingDirectory) || '.'}.\n`);
    return;
  }
  const rows = records.map(rowOf);
  const widths = [0, 1, 2, 3].map((column) => Math.max(...rows.map((row) => row[column]!.length)));
  for (const row of rows)
    io.out(
      `${row
        .map((cell, at) => cell.padEnd(widths[at] ?? 0))
        .join('  ')
        .trimEnd()}\n`,
    );
}

/** Which files were passed over, on the error stream: what reads the output is not disturbed. */
export function tellStrange(strange: readonly Strange[], io: Io): void {
  for (const { path, why } of strange) io.error(`Left alone: ${shownPath(path, io.workingDirectory)} ${why}\n`);
}

function rowOf({ id, startedAt, target, source, environment, experiments }: RunRecord): readonly string[] {
  const passed = experiments.filter(({ verdict }) => verdict === 'pass').length;
  const failed = experiments.filter(({ verdict }) => verdict === 'fail').map((experiment) => experiment.id);
  return [
    id,
    startedAt.slice(0, 16).replace('T', ' '),
    `${targetTitle(target, { source })} on ${environment}`,
    `${passed} of ${experiments.length} passed`,
    failed.length === 0
      ? ''
      : `failed: ${failed.slice(0, 3).join(', ')}${failed.length > 3 ? `, and ${failed.length - 3} more` : ''}`,
  ];
}
