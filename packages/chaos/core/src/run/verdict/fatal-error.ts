import type { LogLine } from '../../cluster/cluster.ts';
import { fatalStackIn, MOST_LINES_BELOW } from './stack-trace.ts';

/** A line has the time at which it was read. That may be after the exit, and does not order close lines of two streams. */
export const READ_LATE_NS = 0.25e9;

/** 60 is the fatal level of pino and bunyan. Within a line, `FATAL: ` quotes an error of PostgreSQL. */
const fatalLevel = /^(FATAL|CRITICAL|[Ff]atal)\b|\b(FATAL|CRITICAL)\b(?!: )|\blevel"?[:=] ?"?(60|fatal|critical)\b/;

export interface FatalError {
  /** The line that names it. */
  readonly error: LogLine;
  /** That line, and its stack trace if it has one. */
  readonly lines: readonly LogLine[];
  readonly isCertain?: boolean | undefined;
}

/** The error that ended a process: the one that its log shows as unhandled, or else the last. At one moment, standard error wins. */
export function fatalErrorIn(log: readonly LogLine[]): FatalError | undefined {
  // Each stream is read alone, since lines of the other may stand within a stack.
  const streams = [log.filter(({ isStderr }) => isStderr), log.filter(({ isStderr }) => !isStderr)];
  const stacks = streams.flatMap((lines): FatalError[] => {
    const stack = fatalStackIn(lines.map(({ text }) => text));
    if (stack === undefined) return [];
    return [{ error: lines[stack.error]!, lines: stack.places.map((at) => lines[at]!), isCertain: stack.isCertain }];
  });
  // No handled error can mislead then, and the last lines tell more than one of them.
  if (stacks.length === 0) return undefined;
  const certain = stacks.find(({ isCertain }) => isCertain);
  if (certain !== undefined) return certain;

  const logged = log.findLast(({ text }) => fatalLevel.test(text));
  const alone = logged === undefined ? [] : [{ error: logged, lines: [logged] }];
  // A stack in the same stream tells more than a line such as `FATAL shutting down`.
  const hasStack = stacks.some(({ error }) => error.isStderr === logged?.isStderr);
  const all = hasStack ? [...stacks, ...alone] : [...alone, ...stacks];
  const last = all.find((one) => !all.some((other) => isAfter(other.error, one.error)));
  if (last === undefined) return undefined;
  const below = log.filter((line) => isAfter(line, last.error) && /^\S/.test(line.text));
  return below.length > MOST_LINES_BELOW ? undefined : last;
}

const isAfter = (one: LogLine, other: LogLine): boolean => one.timeNs > other.timeNs + READ_LATE_NS;
