import type { ExperimentResult, Progress, Reporter } from '@qflow/core';
import { outcomeOf } from '../details.ts';
import { remarksOf } from '../remarks.ts';
import type { EntryOptions } from './entry.ts';
import { paintOf } from './paint.ts';
import { idle, isNews, logLine, next, type Status, statusLine } from './status.ts';
import { summary } from './summary.ts';
import { fit, oneLine } from './width.ts';

export interface ConsoleOptions extends Pick<EntryOptions, 'failsFrom' | 'repeatOf'> {
  write(text: string): void;
  /** Columns of the terminal, asked before each line, or undefined where there is none: then every change is a line. */
  columns(): number | undefined;
  readonly colors: boolean;
  /** `all`: every change is a line, also on a terminal. `verdicts`: a log gets the verdicts, and the status after a silent minute. */
  readonly lines?: 'all' | 'verdicts';
  /** The run has only tests or traffic. It names no experiment, and prints no line that its summary would repeat. */
  readonly isBrief?: boolean;
}

export interface ConsoleReporter extends Reporter {
  /** A line of its own, above the status. */
  note(line: string): void;
  /** The status of work outside the experiments. */
  show(status: string): void;
}

const clearLine = '\r\u001b[2K';
/** Some CI services end a job that prints nothing for minutes. */
const MOST_SILENT_MS = 60_000;
const LOG_COLUMNS = 200;

/** Live progress: one repainted line on a terminal, a line for each change elsewhere; then the summary. */
export function consoleReporter(options: ConsoleOptions): ConsoleReporter {
  const { isBrief = false, colors, failsFrom, repeatOf } = options;
  const paint = paintOf(colors);
  const running = new Map<string, Status>();
  let notedAtMs = Date.now();
  let estimatedAtMs = Date.now();
  let painted = false;

  function clear(): void {
    if (painted) options.write(clearLine);
    painted = false;
  }

  function note(line: string): void {
    clear();
    options.write(`${line}\n`);
    notedAtMs = Date.now();
  }

  function show(status: string): void {
    const columns = options.columns();
    if (columns !== undefined) {
      // One column stays free: a terminal that wraps at the last one would leave lines behind.
      options.write(clearLine + fit(status, columns - 1));
      painted = true;
    } else if (options.lines !== undefined && Date.now() - notedAtMs >= MOST_SILENT_MS) note(status);
  }

  /** The lines of a log tell the paths that are done, but not the time that is left. */
  function noteTimeLeft(status: Status): void {
    const hasPathsLeft = status.doneShare !== null && status.doneShare < 1;
    if (options.columns() !== undefined || !hasPathsLeft || Date.now() - estimatedAtMs < MOST_SILENT_MS) return;
    estimatedAtMs = Date.now();
    note(statusLine({ ...status, faults: [] }, LOG_COLUMNS, { isBrief }));
  }

  return {
    name: 'console',
    note,
    show,

    onProgress(progress: Progress) {
      // An alert may be sent after its experiment has ended.
      if (progress.kind !== 'alert') running.set(progress.id, next(running.get(progress.id) ?? idle, progress));
      const { lines = options.columns() === undefined ? 'all' : 'verdicts' } = options;
      if (isBrief && 'isDetail' in progress) return;
      const line = lines === 'all' || isNews(progress) ? logLine(progress) : null;
      if (line !== null) return note(line);
      noteTimeLeft(running.get(progress.id) ?? idle);
      const share = Math.floor((options.columns() ?? LOG_COLUMNS) / running.size);
      const drawsBar = options.columns() !== undefined;
      show([...running.values()].map((status) => statusLine(status, share, { drawsBar, isBrief })).join(' | '));
    },

    onExperimentEnd(result: ExperimentResult) {
      running.delete(result.id);
      if (isBrief) return;
      const columns = options.columns();
      const tell = (word: Parameters<typeof paint>[0], line: string): void =>
        note(`${paint(word)(word)} ${columns === undefined ? oneLine(line) : fit(line, columns - 2 - word.length)}`);
      // The summary gives the reason, once for all experiments that share it.
      tell(result.verdict, result.verdict === 'not-runnable' ? result.id : `${result.id}: ${outcomeOf(result)}`);
      // The reason of an experiment names only its first failed check.
      const failed = result.cases === undefined ? [] : result.checks.filter(({ verdict }) => verdict === 'fail');
      for (const line of failed.map(({ name, reason }) => `${name}: ${reason}`))
        if (line !== result.reason) tell('fail', `${result.id}: ${line}`);
      const accepted = result.accepted?.filter(({ finding }) => finding === undefined && result.cases === undefined);
      for (const { kind, text } of remarksOf({ ...result, accepted })) tell(kind, `${result.id} ${text}`);
    },

    onRunEnd(result) {
      clear();
      const isVerbose = options.lines === 'all';
      options.write(summary(result, { width: options.columns(), colors, isVerbose, failsFrom, repeatOf }));
    },
  };
}
