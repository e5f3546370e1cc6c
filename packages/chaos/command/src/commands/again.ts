import { type ChaosTestResults, hasVerdict, Misuse, unitsOf } from '@qflow/core';
import { detailsOf, findingsOfRun } from '@qflow/report';
import { exitCodes, type Io } from '@qflow/runner/terminal';
import { type Known, resultsIn, storedFinding } from './again-stored.ts';

export interface AgainFlags {
  readonly in: string;
}

/** Runs another command line, and gives its exit code. */
type Main = (words: readonly string[], own: Partial<Io>) => Promise<number>;

/**
 * Tests the fix of a finding, and gives the exit code.
 *
 * Its stored case runs first, since that fails soonest. A pass of that case shows little: a second check without a lock only moves
 * the race behind another call, and a new lock may break other callers. So all cases of the paths of its group run then, after all of
 * the project's tests, and they decide.
 * @param id or its beginning
 * @param typed the run of its paths, as a log has it. It stands in for the results.
 * @throws Misuse
 */
export async function again(
  id: string,
  typed: readonly string[],
  flags: AgainFlags,
  io: Io,
  main: Main,
): Promise<number> {
  const known = knownOf(id, typed, flags, io);
  const { ofCase, ofPaths } = known;
  if (ofCase === undefined) return runPaths(known, io, main, false);
  io.error(`${ofCase.line}\n`);
  if (ofPaths.length === 0) return main(ofCase.words, {});
  // A fix often removes the case, and its run then ends without a verdict. That is no news for the user.
  const said: string[] = [];
  const own = { out: (text: string) => said.push(text), columns: () => undefined };
  const { exitCode } = await runStage(ofCase.words, known, own, main);
  if (exitCode !== exitCodes.done && exitCode !== exitCodes.open) {
    for (const text of said) io.out(text);
    return exitCode;
  }
  io.error('\nThat case does not fail now, but a fix may only move a bug. All cases of its paths run next.\n');
  return runPaths(known, io, main, exitCode === exitCodes.open);
}

/** A run that fails only by other bugs, which the first run has had too, counts as done. */
async function runStage(words: readonly string[], { otherBugs }: Known, own: Partial<Io>, main: Main) {
  const results: ChaosTestResults[] = [];
  const exitCode = await main(words, { ...own, onResult: (directory) => results.push(...resultsIn([directory])) });
  const failing = results.flatMap(findingsOfRun).flatMap(({ id, status }) => (status === 'new' ? id : []));
  const isByOthers =
    exitCode === exitCodes.failed && failing.length > 0 && failing.every((id) => otherBugs.includes(id));
  return isByOthers ? { exitCode: exitCodes.done, results, remaining: failing } : { exitCode, results, remaining: [] };
}

function knownOf(id: string, typed: readonly string[], flags: AgainFlags, io: Io): Known {
  if (typed.length > 0 && typed[0] !== 'test' && typed[0] !== 'run')
    throw new Misuse(
      '--',
      'the words after "--" have to begin with "test" or "run"; use the whole line after "Repeat:"',
    );
  const stored = storedFinding(id, flags.in, io.workingDirectory);
  if (stored instanceof Misuse && typed.length === 0) throw stored;
  const ofLog = { words: typed, line: `No result in ${flags.in} has ${id}, so all cases of its paths run.` };
  const known = stored instanceof Misuse ? { id, ofPaths: [ofLog], failedTests: [], paths: [], otherBugs: [] } : stored;
  const { words, line } = known.ofCase ?? { words: typed, line: typed.join(' ') };
  if (words.some((word) => word.includes('***')))
    throw new Misuse(id, `a secret is masked in the command; put it back, and run: ${line}`);
  return known;
}

async function runPaths(known: Known, io: Io, main: Main, isCaseGone: boolean): Promise<number> {
  const { id } = known;
  const results: ChaosTestResults[] = [];
  const remaining: string[] = [];
  const end = (exitCode: number, text: string): number => {
    io.error(`\n${text}\n`);
    return exitCode;
  };
  let isOpen = false;
  for (const stage of known.ofPaths) {
    io.error(`${stage.line}\n`);
    const { exitCode, ...ran } = await runStage(stage.words, known, {}, main);
    results.push(...ran.results);
    remaining.push(...ran.remaining);
    if (exitCode === exitCodes.failed)
      return end(exitCode, `The paths of ${id} still fail. The findings above tell whether by this bug or by another.`);
    if (exitCode !== exitCodes.done && exitCode !== exitCodes.open) return exitCode;
    isOpen ||= exitCode === exitCodes.open;
  }
  const broken = failedTestsIn(results).filter((test) => !known.failedTests.includes(test));
  if (broken.length > 0)
    return end(
      exitCodes.failed,
      `The fix of ${id} does not pass, since these tests now fail:\n  ${broken.join('\n  ')}`,
    );
  // The id of a path is the digest of its writes.
  const tested = results.flatMap(({ endpoints = [] }) => endpoints.flatMap(unitsOf)).filter(hasVerdict);
  const lost = known.paths.find((path) => !tested.some((one) => one.name === path.name && one.id === path.id));
  // A run that another bug has failed does not say whether it was also inconclusive.
  const isUnproven = remaining.length > 0 && (isCaseGone ? known.paths.length === 0 : lost !== undefined);
  if (isOpen || isUnproven)
    return end(
      exitCodes.open,
      `These cases gave no verdict, so ${id} may remain. Remove the cause above, or start a full run.`,
    );
  if (isCaseGone && lost !== undefined)
    return end(
      exitCodes.open,
      `The case of ${id} is gone, and ${lost.name} no longer makes the same writes (${lost.effect}). If that is intended, start a full run.`,
    );
  if (remaining.length === 0) return exitCodes.done;
  return end(exitCodes.done, `${id} is fixed. The other bugs of its paths remain, as before: ${remaining.join(', ')}.`);
}

const failedTestsIn = (results: readonly ChaosTestResults[]): readonly string[] =>
  results.flatMap(detailsOf).flatMap(({ tests }) => [...(tests?.failed ?? []), ...(tests?.othersFailed ?? [])]);
