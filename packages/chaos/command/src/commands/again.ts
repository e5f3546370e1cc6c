import { readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type Finding, Misuse, replayOf, resultSchema, wordsOfReplay } from '@qflow/core';
import { readHistory, runsCompared } from '@qflow/runner/results';
import { exitCodes, type Io } from '@qflow/runner/terminal';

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

/** The finding in the last result that has it. So a run that has passed since hides none. */
function storedFinding(id: string, flags: AgainFlags, io: Io): Finding {
  const { runs } = readHistory(resolve(io.workingDirectory, flags.in), runsCompared);
  if (runs.length === 0) throw new Misuse('--in', `no run was kept in ${flags.in}; name another directory with --in`);
  for (const directory of new Set(runs.map((run) => run.directory).reverse())) {
    const found = findingsIn(directory).filter((finding) => finding.id.startsWith(id));
    if (found.length > 1)
      throw new Misuse(id, `several findings begin with "${id}"; name one of ${found.map((one) => one.id).join(', ')}`);
    if (found.length === 0) continue;
    const [finding] = found as [Finding];
    if (!/^qflow-chaos (run|test) /.test(finding.again))
      throw new Misuse(id, `${join(directory, 'result.json')} has no command that repeats ${id}`);
    if (finding.again.includes('***'))
      throw new Misuse(id, `a secret is masked in the command; put it back, and run: ${finding.again}`);
    return finding;
  }
  throw new Misuse(id, `no result in ${flags.in} has the finding "${id}"; the summary of a run prints each id`);
}

/**
 * Repeats the case of a finding, and gives the exit code.
 * @param id or its beginning
 * @throws Misuse
 */
export async function again(
  id: string,
  flags: AgainFlags,
  io: Io,
  main: (words: readonly string[]) => Promise<number>,
): Promise<number> {
  const { again: replay, status, level, tests } = storedFinding(id, flags, io);
  // Whoever repeats an error tests its fix, so it fails although it only warns.
  const strictness = status === 'warning' && level !== 'note' ? ['--fail-on', 'error'] : [];
  const repeat = (line: string): Promise<number> => {
    io.error(`${line}\n`);
    const [, verb, ...words] = wordsOfReplay(line);
    return main([verb!, ...strictness, ...words]);
  };

  const exitCode = await repeat(replay);
  if (exitCode !== exitCodes.open || !tests?.length) return exitCode;
  io.error('\nThat case gave no verdict, as after a fix that changes its calls. All cases of its test run instead.\n');
  return repeat(replayOf(replay, { cases: [], tests }));
}
