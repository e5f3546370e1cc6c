import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseRunFile, printRunFile, type RunFile, TERMINATES } from '@qflow/core';
import { type Catalogues, describeSize, type Program, type RunReport } from '@qflow/runner';
import { type RunDirectory, shownPath } from '@qflow/runner/results';
import { comparison, orderOf } from '../runs/replay-order.ts';
import type { Runs } from '../runs/runs.ts';
import { shrinkRun } from '../runs/shrink-run.ts';
import { replayFlagsOf, replayOf } from '../runs/with-module.ts';
import { replayLine, type Saved } from './saved.ts';
import type { Group } from './tally.ts';

export interface Shrinking {
  readonly program: Program;
  readonly runs: Runs;
  readonly catalogues: Catalogues;
  readonly directory: Pick<RunDirectory, 'path' | 'write'>;
  readonly workingDirectory: string;
  /** For each distinct failure, in real milliseconds. */
  readonly withinMs: number;
  readonly signal: AbortSignal;
  say(line: string): void;
}

/** Shrinks the first run of every distinct failure, side by side, and adds what came of it to `saved`. */
export async function shrinkAndSave(saved: Map<Group, Saved>, shrinking: Shrinking): Promise<void> {
  await Promise.all(
    [...saved].map(async ([group, kept]) => {
      const { file } = kept;
      const { failure } = group.first;
      if (failure === null || file === undefined || shrinking.signal.aborted) return;
      // Each attempt would use up the limit of an endless run, and the stack names the place.
      if (failure.failed === TERMINATES) return;
      const shrunk = await shrinkOne({ ...group.first, failure }, file, shrinking);
      if (shrunk !== null) saved.set(group, { ...kept, shrunk });
    }),
  );
}

/** Shrinks one run, writes the smallest that fails alike down, and runs it again from that file. Null when cut short. */
export async function shrinkOne(
  report: Pick<RunReport, 'file' | 'faults'> & { readonly failure: NonNullable<RunReport['failure']> },
  original: string,
  { program, runs, catalogues, directory, workingDirectory, withinMs, signal, say }: Shrinking,
): Promise<NonNullable<Saved['shrunk']> | null> {
  const endMs = performance.now() + withinMs;
  const isOver = (): boolean => signal.aborted || performance.now() >= endMs;
  say(`Shrinking ${report.file.experiment} seed ${report.file.seed}, for ${Math.round(withinMs / 1_000)} s at most`);
  const shrunk = await shrinkRun(report, program, runs, catalogues, isOver);
  if (signal.aborted) return null;

  const name = original.replace(/\.json$/, '-shrunk.json');
  directory.write({ name, content: printRunFile(shrunk.file) });
  const written = join(directory.path, name);
  const again = await runs.run(orderOf(read(written), program));
  const { summary } = comparison(shrunk.file, again.file, program);
  const replay = replayOf(shownPath(written, workingDirectory), replayFlagsOf(catalogues, workingDirectory));
  return {
    file: name,
    comparison: summary,
    lines: [
      `shrunk from ${describeSize(shrunk.before)}`,
      `         to ${describeSize(shrunk.file.configuration ?? shrunk.before)}`,
      `            in ${shrunk.tried} runs${shrunk.isMinimal ? '; nothing more can be left out' : '; the time was over before all was tried'}`,
      replayLine(replay, summary),
    ],
  };
}

const read = (path: string): RunFile => parseRunFile(readFileSync(path, 'utf8'), path);
