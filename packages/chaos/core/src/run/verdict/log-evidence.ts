import {
  type Evidence,
  type History,
  isFaultEvent,
  isNodeEvent,
  isPhase,
  linesOf,
  nodesOf,
  operations,
} from '@qflow/checkers';
import { bounded } from '../../cluster/bounded.ts';
import type { Cluster, LogLine } from '../../cluster/cluster.ts';
import { type OutputEnd, quoteOutput } from '../../cluster/output-end.ts';
import { findingsOf } from '../../result/case.ts';
import type { CheckResult } from '../../result/result.ts';
import { type FatalError, fatalErrorIn, READ_LATE_NS } from './fatal-error.ts';
import { RECOVERS } from './judge-checks.ts';

export type Logs = ReadonlyMap<string, readonly LogLine[]>;

const READ_WITHIN_MS = 10_000;
const EXITED = 'process-exited';
const BEFORE_NS = 1e9;
const AFTER_NS = 3e9;
const LINES_PER_NODE = 4;
/** Lines that neither name the item nor look like an error only fill up to this number. */
const PLAIN_LINES = 2;
/** A process may wind down for a while between its fatal error and its exit. An older stack is of another error. */
const STACK_WITHIN_NS = 30e9;
const LAST_LINES = 5;
/** A shorter id of an item may stand in a line by chance. */
const SHORTEST_ID = 8;
const LINE_LENGTH = 240;
const errorMessage = /(error|exception|fatal|panic)\w*( \[\w+\])?:|unhandled/i;
const stackFrame = /^\s+(at |File ")/;
/** Node.js prints every property of an uncaught error, such as `_connectionError: false,`. */
const dumpedProperty = /^\s+\S+: (true|false|null|undefined|\d+|\[(Object|Function)\b.*),?$/;
/** Python puts these between chained exceptions. */
const chaining = /^(The above exception was|During handling of the above)/;
const alarming = /error(?!\()|exception|fatal|panic|failed|refused|econn|timed? ?out/i;

/** The output of each node. A log that cannot be read costs no verdict. */
export async function logsOf(cluster: Cluster): Promise<Logs> {
  const read = cluster.nodes.map(async (node) => {
    const lines = bounded(cluster.clock, READ_WITHIN_MS, 'reading a log', async () => cluster.logs?.(node) ?? []);
    return [node.name, await lines.catch(() => [])] as const;
  });
  return new Map(await Promise.all(read));
}

/**
 * Adds to a failed check the log lines of the moment of its first evidence, as `{ type: 'log', node, time, text }`. Where that
 * is the exit of a process, they are the end of its own log, and those of its stack trace have `isStack`. The line that
 * names the error has `isError` too.
 */
export function withLogs(check: CheckResult, history: History, logs: Logs, unserved?: string): CheckResult {
  if (check.verdict !== 'fail') return check;
  const evidence = [
    ...check.evidence,
    ...(check.name === RECOVERS ? lastFailure(history, unserved) : []),
  ] as Evidence[];
  const moment = evidence.find(({ time }) => typeof time === 'number');
  if (moment === undefined) return check;
  if (moment.event === EXITED) return withEndOfLog(check, moment, history, logs);
  const names = namesIn(evidence, moment);
  const involved = [moment.node, ...history.events.filter(isFaultEvent).flatMap(nodesOf)];
  const lines = [...logs].flatMap(([node, all]) =>
    mostTelling(all, moment, names, involved.includes(node)).map((line) => quoted(node, line)),
  );
  return { ...check, evidence: [...evidence, ...lines] };
}

const quoted = (node: string, { timeNs, text }: LogLine) => ({
  type: 'log',
  node,
  time: timeNs,
  text: shortened(text),
});

/** Quotes the process that exited: its stack trace, or else its last lines. */
function withEndOfLog(check: CheckResult, exit: Evidence, { events }: History, logs: Logs): CheckResult {
  const [node, exitNs] = [String(exit.node), Number(exit.time)];
  const earlier = events.findLast(
    (one) => isNodeEvent(one) && one.event === EXITED && one.node === node && one.time < exitNs,
  );
  const fromNs = Math.max(earlier?.time ?? -Infinity, exitNs - STACK_WITHIN_NS);
  const lines = (logs.get(node) ?? []).filter(({ timeNs }) => timeNs > fromNs && timeNs <= exitNs + READ_LATE_NS);
  const fatal = fatalErrorIn(lines.map((line) => ({ ...line, text: withoutColors(line.text) })));
  if (fatal === undefined) {
    const last = lines.filter(({ text }) => /\w/.test(text)).slice(-LAST_LINES);
    return { ...check, evidence: [...check.evidence, ...last.map((line) => quoted(node, line))] };
  }
  const trace = fatal.lines.map((line) => ({
    ...quoted(node, line),
    isStack: true,
    ...(line === fatal.error && { isError: true }),
  }));
  const { output = [] }: { readonly output?: readonly OutputEnd[] } = Object(exit.value);
  const withError = (sentence = ''): string => sentence.replace(quoteOutput(output), '') + quoteOfError(fatal, output);
  // Of several causes in one check, only the first keeps its reason. The others are told by their summaries.
  const [finding] = findingsOf(check);
  const evidence = check.evidence.map((line) =>
    finding !== undefined && line === finding ? { ...finding, summary: withError(finding.summary) } : line,
  );
  return { ...check, reason: withError(check.reason), evidence: [...evidence, ...trace] };
}

/** Quotes the fatal error from its stream. The ends of the streams may also hold a handled error or a greeting. */
function quoteOfError({ error, lines }: FatalError, output: readonly OutputEnd[]): string {
  const name = shortened(error.text);
  const isError = (line: string): boolean => shortened(line) === name;
  const stream = output.find((one) => one.lines.some(isError)) ?? { lines: [name] };
  // An error without a message is told by its cause, or else by its first frame.
  const below = /^[\w.]+:?$/.test(name) ? lines.slice(lines.indexOf(error) + 1) : [];
  const hint = below.find(({ text }) => errorMessage.test(text)) ?? below[0];
  const chosen =
    hint === undefined ? stream.lines.slice(stream.lines.findIndex(isError)) : [name, shortened(hint.text)];
  return quoteOutput([{ ...stream, lines: chosen }]);
}

/** The key of the item, and the ids that the application gave it. */
function namesIn(evidence: readonly Evidence[], { key }: Evidence): readonly string[] {
  if (typeof key !== 'string') return [];
  const facts = evidence.flatMap((line) => (line.key === key ? Object.entries(Object(line.exchange)) : []));
  const ids = facts.flatMap(([name, id]) => (name.includes('.') ? String(id) : []));
  return [key, ...ids.filter(({ length }) => length >= SHORTEST_ID)];
}

/** The last request of the load that failed after the faults, if possible one of the operation that was not served again. */
function lastFailure(history: History, unserved: string | undefined): readonly Evidence[] {
  const healedNs = history.events.find((event) => isPhase(event) && event.phase === 'recovery')?.time ?? 0;
  const failed = operations(history).filter(
    ({ outcome, invocation }) => outcome !== 'ok' && invocation.due !== undefined && invocation.time >= healedNs,
  );
  const last = failed.findLast(({ f }) => f === unserved) ?? failed.at(-1);
  return last === undefined ? [] : linesOf(last);
}

/** Lines that name the item come first, then errors, then the nearest of a node that was involved. A message that repeats is taken once. */
function mostTelling(
  lines: readonly LogLine[],
  { time, until }: Evidence,
  names: readonly string[],
  isInvolved: boolean,
): readonly LogLine[] {
  const offsetNs = ({ timeNs }: LogLine): number => timeNs - Number(time);
  const namesItem = ({ text }: LogLine): boolean => names.some((name) => text.includes(name));
  const isAlarming = ({ text }: LogLine): boolean => alarming.test(text) && !stackFrame.test(text);
  const rank = (line: LogLine): number =>
    [namesItem(line), errorMessage.test(line.text), isAlarming(line), true].indexOf(true);
  const isText = ({ text }: LogLine): boolean => /\w/.test(text) && !dumpedProperty.test(text) && !chaining.test(text);
  // The evidence of a case states its end, since the next case follows at once.
  const [fromNs, toNs] = typeof until === 'number' ? [0, until - Number(time)] : [-BEFORE_NS, AFTER_NS];
  const near = lines.filter(
    (line) => namesItem(line) || (offsetNs(line) >= fromNs && offsetNs(line) <= toNs && isText(line)),
  );
  const ranked = near.toSorted(
    (one, other) => rank(one) - rank(other) || Math.abs(offsetNs(one)) - Math.abs(offsetNs(other)),
  );
  const plainLines = isInvolved && !near.some(namesItem) ? PLAIN_LINES : 0;
  const distinct = new Map<string, LogLine>();
  for (const line of ranked) {
    const message = shortened(line.text).replace(/\w*\d\w*/g, '');
    if (distinct.size < (rank(line) < 3 ? LINES_PER_NODE : plainLines) && !distinct.has(message))
      distinct.set(message, line);
  }
  const chosen = new Set(distinct.values());
  return near.filter((line) => chosen.has(line));
}

const withoutColors = (text: string): string => text.replace(/\p{Cc}\[[\d;]*m/gu, '');

function shortened(text: string): string {
  const plain = withoutColors(text)
    .replace(/\p{Cc}/gu, ' ')
    .trim();
  return plain.length > LINE_LENGTH ? `${plain.slice(0, LINE_LENGTH)}…` : plain;
}
