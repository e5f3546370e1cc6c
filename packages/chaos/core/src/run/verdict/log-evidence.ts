import { type Evidence, type History, linesOf, operations } from '@qflow/checkers';
import { bounded } from '../../cluster/bounded.ts';
import type { Cluster, LogLine } from '../../cluster/cluster.ts';
import type { CheckResult } from '../../result/result.ts';
import { RECOVERS } from './judge.ts';

export type Logs = ReadonlyMap<string, readonly LogLine[]>;

const READ_WITHIN_MS = 10_000;
const BEFORE_NS = 1e9;
const AFTER_NS = 3e9;
const LINES_PER_NODE = 4;
/** Lines that neither name the item nor look like an error only fill up to this number. */
const PLAIN_LINES = 2;
const LINE_LENGTH = 240;
const errorMessage = /(error|exception|fatal|panic)\w*( \[\w+\])?:|unhandled/i;
const stackFrame = /^\s+(at |File ")/;
/** Node.js prints every property of an uncaught error, such as `_connectionError: false,`. */
const dumpedProperty = /^\s+\S+: (true|false|null|undefined|\d+|\[(Object|Function)\b.*),?$/;
const alarming = /error|exception|fatal|panic|failed|refused|econn|timed? ?out/i;

/** The output of each node. A log that cannot be read costs no verdict. */
export async function logsOf(cluster: Cluster): Promise<Logs> {
  const read = cluster.nodes.map(async (node) => {
    const lines = bounded(cluster.clock, READ_WITHIN_MS, 'reading a log', async () => cluster.logs?.(node) ?? []);
    return [node.name, await lines.catch(() => [])] as const;
  });
  return new Map(await Promise.all(read));
}

/** Adds to a failed check the log lines of the moment of its first evidence, as `{ type: 'log', node, time, text }`. */
export function withLogs(check: CheckResult, history: History, logs: Logs): CheckResult {
  if (check.verdict !== 'fail') return check;
  const evidence = [
    ...check.evidence,
    ...(check.name === RECOVERS ? lastFailure(history, check.reason) : []),
  ] as Evidence[];
  const moment = evidence.find(({ time }) => typeof time === 'number');
  if (moment === undefined) return check;
  const lines = [...logs].flatMap(([node, all]) =>
    mostTelling(all, moment).map(({ timeNs, text }) => ({ type: 'log', node, time: timeNs, text: shortened(text) })),
  );
  return { ...check, evidence: [...evidence, ...lines] };
}

/** The last failed request of the load, if possible of the kind that the reason names. */
function lastFailure(history: History, reason = ''): readonly Evidence[] {
  const failed = operations(history).filter(
    ({ outcome, invocation }) => outcome !== 'ok' && invocation.due !== undefined,
  );
  const last = failed.findLast(({ f }) => reason.includes(` ${f}`)) ?? failed.at(-1);
  return last === undefined ? [] : linesOf(last);
}

/** Lines that name the item come first, then errors, then the nearest. A message that repeats is taken once. */
function mostTelling(lines: readonly LogLine[], { time, key }: Evidence): readonly LogLine[] {
  const offsetNs = ({ timeNs }: LogLine): number => timeNs - Number(time);
  const namesItem = ({ text }: LogLine): boolean => typeof key === 'string' && text.includes(key);
  const isAlarming = ({ text }: LogLine): boolean => alarming.test(text) && !stackFrame.test(text);
  const rank = (line: LogLine): number =>
    [namesItem(line), errorMessage.test(line.text), isAlarming(line), true].indexOf(true);
  const isText = ({ text }: LogLine): boolean => /\w/.test(text) && !dumpedProperty.test(text);
  const near = lines.filter(
    (line) => namesItem(line) || (offsetNs(line) >= -BEFORE_NS && offsetNs(line) <= AFTER_NS && isText(line)),
  );
  const ranked = near.toSorted(
    (one, other) => rank(one) - rank(other) || Math.abs(offsetNs(one)) - Math.abs(offsetNs(other)),
  );
  const distinct = new Map<string, LogLine>();
  for (const line of ranked) {
    const message = shortened(line.text).replace(/\w*\d\w*/g, '');
    if (distinct.size < (rank(line) < 3 ? LINES_PER_NODE : PLAIN_LINES) && !distinct.has(message))
      distinct.set(message, line);
  }
  const chosen = new Set(distinct.values());
  return near.filter((line) => chosen.has(line));
}

function shortened(text: string): string {
  const plain = text
    .replace(/\p{Cc}\[[\d;]*m/gu, '')
    .replace(/\p{Cc}/gu, ' ')
    .trim();
  return plain.length > LINE_LENGTH ? `${plain.slice(0, LINE_LENGTH)}…` : plain;
}
