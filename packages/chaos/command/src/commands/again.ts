import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Finding, Misuse, resultSchema, wordsOfReplay } from '@qflow/core';
import { readHistory, runsCompared } from '@qflow/runner/results';
import type { Io } from '@qflow/runner/terminal';

export interface AgainFlags {
  readonly in: string;
}

/** None for a run whose result is gone, or is that of a later version. */
function findingsIn(directory: string): readonly Finding[] {
  try {
    return resultSchema.parse(JSON.parse(readFileSync(join(directory, 'result.json'), 'utf8'))).findings ?? [];
  } catch {
    return [];
  }
}

/**
 * The arguments that repeat a finding, from the last result that has it. So a run that has passed since hides none.
 * @param id or its beginning
 * @throws Misuse
 */
export function argumentsToRepeat(id: string, flags: AgainFlags, io: Io): readonly string[] {
  const { runs } = readHistory(resolve(io.workingDirectory, flags.in), runsCompared);
  if (runs.length === 0) throw new Misuse('--in', `no run was kept in ${flags.in}; name another directory with --in`);
  for (const directory of new Set(runs.map((run) => run.directory).reverse())) {
    const found = findingsIn(directory).filter((finding) => finding.id.startsWith(id));
    if (found.length > 1)
      throw new Misuse(id, `several findings begin with "${id}"; name one of ${found.map((one) => one.id).join(', ')}`);
    if (found.length === 0) continue;
    const [{ again }] = found as [Finding];
    const [program, ...words] = wordsOfReplay(again);
    if (program !== 'qflow-chaos' || (words[0] !== 'run' && words[0] !== 'test'))
      throw new Misuse(id, `${join(directory, 'result.json')} has no command that repeats ${id}`);
    if (again.includes('***'))
      throw new Misuse(id, `a secret is masked in the command; put it back, and run: ${again}`);
    io.error(`${again}\n`);
    return words;
  }
  throw new Misuse(id, `no result in ${flags.in} has the finding "${id}"; the summary of a run prints each id`);
}
