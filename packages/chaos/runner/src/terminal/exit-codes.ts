/** Exit codes that are not a run's own verdict. */
export const exitCodes = { done: 0, failed: 1, misuse: 2, open: 3, brokenTool: 70 } as const;

interface Ending {
  /** As people read it: a number, or several that are alike. */
  readonly code: string;
  readonly means: string;
  /** What to do about it. */
  readonly next: string;
}

/** How `qflow-chaos run` ends: printed by `--help` and in the reference. Where several apply: signal, 5, 4, 1, 3. */
export const endings: readonly Ending[] = [
  {
    code: '0',
    means: 'every experiment that could run here passed',
    next: 'nothing; with --strict an experiment that could not run here gives 3',
  },
  {
    code: '1',
    means: 'an experiment failed',
    next: 'read the evidence in the report, then run the line after "Repeat:" or "again:"',
  },
  {
    code: '2',
    means: 'misuse: a bad flag, name or file; nothing was started',
    next: 'correct what the one line on the error stream names',
  },
  {
    code: '3',
    means: 'nothing failed, but an experiment was inconclusive',
    next: 'follow the reason beside the verdict "inconclusive"',
  },
  { code: '4', means: 'a safety rule or "halt" stopped the run, which healed', next: 'see what the run stopped at' },
  { code: '5', means: 'a fault is left behind', next: 'run "qflow-chaos recover"' },
  { code: '70', means: 'qflow-chaos itself failed', next: 'report it, with the lines on the error stream' },
  { code: '129, 130, 143', means: 'SIGHUP, Ctrl-C or SIGTERM ended the run, which healed first', next: 'nothing' },
];
