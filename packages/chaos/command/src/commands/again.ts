import { join, resolve } from 'node:path';
import { argumentsOfRerun, type ChaosTestResults, Misuse, printRerun, selectionOf } from '@qflow/core';
import { findingsOfRun } from '@qflow/report';
import { readHistory, readResult, runsCompared } from '@qflow/runner/results';
import { exitCodes, type Io } from '@qflow/runner/terminal';
import { type Repeat, repeatsOfGroup } from './again-group.ts';

export interface AgainFlags {
  readonly in: string;
}

function* resultsIn(directories: readonly string[]): Iterable<ChaosTestResults> {
  for (const directory of directories) {
    const result = readResult(join(directory, 'result.json'));
    if (result !== undefined) yield result;
  }
}

/** The finding in the last result that has it, with that run and the earlier ones. So a run that has passed since hides none. */
function storedFinding(id: string, flags: AgainFlags, io: Io) {
  const { runs } = readHistory(resolve(io.workingDirectory, flags.in), runsCompared);
  if (runs.length === 0) throw new Misuse('--in', `no run was kept in ${flags.in}; name another directory with --in`);
  const directories = [...new Set(runs.map((run) => run.directory).reverse())];
  for (const [place, directory] of directories.entries()) {
    const path = join(directory, 'result.json');
    const result = readResult(path);
    const found = result ? findingsOfRun(result).filter((finding) => finding.id.startsWith(id)) : [];
    if (found.length > 1)
      throw new Misuse(id, `several findings begin with "${id}"; name one of ${found.map((one) => one.id).join(', ')}`);
    const [finding] = found;
    if (finding === undefined) continue;
    const [shown] = finding.occurrences;
    const { rerun } = shown.detail;
    if (rerun === undefined) throw new Misuse(id, `${path} has no command that repeats ${id}`);
    const selection = selectionOf(shown);
    if (argumentsOfRerun(rerun, selection).some((word) => word.includes('***')))
      throw new Misuse(id, `a secret is masked in the command; put it back, and run: ${finding.again}`);
    return { finding, first: { rerun, selection }, results: resultsIn(directories.slice(place)) };
  }
  throw new Misuse(id, `no result in ${flags.in} has the finding "${id}"; the summary of a run prints each id`);
}

/**
 * Tests the fix of a finding, and gives the exit code.
 *
 * Its stored case runs first, since that fails soonest. A pass of that case shows little: a second check without a lock only moves
 * the race behind another call. So all cases of the paths of its group run then, and they decide.
 * @param id or its beginning
 * @throws Misuse
 */
export async function again(
  id: string,
  flags: AgainFlags,
  io: Io,
  main: (words: readonly string[]) => Promise<number>,
): Promise<number> {
  const { finding, first, results } = storedFinding(id, flags, io);
  const lineOf = ({ rerun, selection }: Repeat): string => printRerun(rerun, selection);
  const others = repeatsOfGroup(finding.id, results).filter((one) => lineOf(one) !== lineOf(first));
  const repeat = (one: Repeat): Promise<number> => {
    io.error(`${lineOf(one)}\n`);
    return main(argumentsOfRerun(one.rerun, one.selection));
  };

  const ofCase = await repeat(first);
  if (others.length === 0 || (ofCase !== exitCodes.done && ofCase !== exitCodes.open)) return ofCase;
  io.error('\nThat case does not fail now, but a fix may only move a bug. All cases of its paths run next.\n');
  let exitCode: number = exitCodes.done;
  for (const one of others) {
    const own = await repeat(one);
    if (own === exitCodes.failed)
      io.error(`\nThe paths of ${finding.id} still fail. The findings above tell whether by this bug or by another.\n`);
    if (own === exitCodes.open) exitCode = own;
    else if (own !== exitCodes.done) return own;
  }
  if (exitCode === exitCodes.open)
    io.error(
      `\nThese cases gave no verdict, so ${finding.id} may remain. Remove the cause above, or start a full run.\n`,
    );
  return exitCode;
}
