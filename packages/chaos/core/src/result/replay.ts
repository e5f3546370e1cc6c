import * as z from 'zod';

/** The command that runs an experiment again, as data. `replay` and `again` of a result are its printed forms, which nothing parses. */
export const rerunSchema = z.strictObject({
  /** The command is `test`, and not `run`. */
  isOfTests: z.boolean(),
  experiments: z.array(z.string()),
  /** The words of all flags but those that select cases. */
  flags: z.array(z.string()),
  /** The words after `--`. */
  testCommand: z.array(z.string()),
  /** The failure repeats in one case, and needs no used deployment. */
  repeatsInOneCase: z.boolean(),
});

export type Rerun = z.infer<typeof rerunSchema>;

/** The part of an experiment to run. An absent or empty list stands for all. */
export interface RerunSelection {
  /** Only the first is run. */
  readonly cases?: readonly string[] | undefined;
  readonly endpoints?: readonly string[] | undefined;
  readonly tests?: readonly string[] | undefined;
  /** The other tests run once too, without cases. */
  readonly runsAllTests?: boolean;
}

const inQuotes = (word: string): string => `'${word.replaceAll("'", "'\\''")}'`;
const inQuotesIfNeeded = (word: string): string => (/^[\p{L}\p{N}_@%+=:,./-]+$/u.test(word) ? word : inQuotes(word));
const asItIs = (word: string): string => word;

function wordsOf(
  rerun: Rerun,
  { cases = [], endpoints = [], tests = [], runsAllTests }: RerunSelection,
  ofWord = asItIs,
  ofName = asItIs,
) {
  const { isOfTests, experiments, flags, testCommand } = rerun;
  return [
    ...[isOfTests ? 'test' : 'run', ...experiments, ...flags].map(ofWord),
    ...cases.slice(0, 1).flatMap((id) => ['--case', ofWord(id)]),
    ...endpoints.flatMap((name) => ['--endpoint', ofName(name)]),
    ...(runsAllTests && tests.length > 0 ? ['--all-tests'] : []),
    ...tests.flatMap((name) => ['--test', ofName(name)]),
    ...(testCommand.length === 0 ? [] : ['--', ...testCommand.map(ofWord)]),
  ];
}

/** The arguments of `qflow-chaos`. */
export const argumentsOfRerun = (rerun: Rerun, selection: RerunSelection = {}): string[] => wordsOf(rerun, selection);

/** Those arguments, to be pasted into a POSIX shell. */
export const printArguments = (rerun: Rerun, selection: RerunSelection = {}): string =>
  wordsOf(rerun, selection, inQuotesIfNeeded, inQuotes).join(' ');

/** The whole command line. */
export const printRerun = (rerun: Rerun, selection: RerunSelection = {}): string =>
  `qflow-chaos ${printArguments(rerun, selection)}`;

/** Selects the first case of a finding. */
export const firstCaseOf = ({ cases, tests }: RerunSelection = {}): RerunSelection => ({ cases, tests });
