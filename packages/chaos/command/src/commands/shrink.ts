import { basename, dirname, resolve } from 'node:path';
import { Misuse } from '@qflow/core';
import { killSwitchOfRun, stateDirectory } from '@qflow/host';
import type { Catalogues } from '@qflow/runner';
import { oneRun, shrinkTimeOf, thisProgram, withPlugins } from '@qflow/runner';
import { fileWriter } from '@qflow/runner/results';
import type { Io } from '@qflow/runner/terminal';
import { endingOf, moduleFor, openRuns, orderOf, shrinkOne, withModule } from '@qflow/search';
import { type ReplayFlags, readRunFile } from './replay.ts';

export interface ShrinkFlags extends ReplayFlags {
  readonly within?: string;
}

/** Reduces a failing run that was written down. Resolves with 0 when a smaller one was found, 1 when there is none. @throws Misuse */
export async function shrink(file: string, flags: ShrinkFlags, io: Io, known: Catalogues): Promise<number> {
  const recorded = readRunFile(file, io);
  const extended = await withPlugins(known, flags.config, io);
  const catalogues = await withModule(extended, moduleFor(recorded, flags.target, io.workingDirectory));
  const withinMs = shrinkTimeOf(flags.within, '--within');
  const program = thisProgram();
  const runs = openRuns(1, io, catalogues);
  const say = (line: string): void => io.error(`${line}\n`);
  const ending = endingOf(io, killSwitchOfRun(stateDirectory(io.environment)), say, () => void runs.close());
  try {
    const first = await oneRun(orderOf(recorded, program), catalogues, ending.signal);
    if (first.failure === null) {
      throw new Misuse(
        file,
        `${file}: it does not fail with this program (${first.file.outcome.verdict}), so there is nothing to shrink`,
      );
    }
    const path = resolve(io.workingDirectory, file);
    const directory = fileWriter(dirname(path));
    const where = { program, runs, catalogues, directory, workingDirectory: io.workingDirectory };
    const failing = { file: first.file, faults: first.faults, failure: first.failure };
    const shrunk = await shrinkOne(failing, basename(path), { ...where, withinMs, signal: ending.signal, say });
    if (shrunk === null) return 130;
    io.out(`${shrunk.lines.join('\n')}\n`);
    return 0;
  } finally {
    ending.stop();
    await runs.close();
  }
}
