import type { TracedCall } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';

/** A call of a request, named by caller, dependency, shape and occurrence. That name survives calls that come and go around it. */
export interface Call extends TracedCall {
  /** Services, whereas `from` and `to` are nodes. */
  readonly caller: string;
  readonly dependency: string;
  readonly occurrence: number;
  /** It is also made while no request runs, so only its response tells whether it belongs to one. */
  readonly isPoll: boolean;
  /** A worker or a poll made it, or it began after the response. */
  readonly isOfJob: boolean;
  /** It stands for this call in the next tick of its timer, whether that finds work or not. */
  readonly isOfTimer?: true;
  /** The read of a timer that has led to it. */
  readonly cause?: Call | undefined;
  /** The calls that have set, released or rolled back to a savepoint since the last call on its connection. No trace lists them. */
  readonly savepointsBefore?: readonly Call[];
}

const LONGEST_SHAPE = 100;

export const keyOf = ({ caller, dependency, shape }: Pick<Call, 'caller' | 'dependency' | 'shape'>): string =>
  `${caller} ${dependency} ${shape}`;

export const isSame = (one: Call, other: Call): boolean =>
  keyOf(one) === keyOf(other) && one.occurrence === other.occurrence;

export const isOneOf = (call: Call, calls: readonly Call[]): boolean => calls.some((one) => isSame(one, call));

/** A statement may name a table without its schema, and in any case. */
export const plainTable = (table: string): string => table.toLowerCase().split('.').at(-1)!;

export const isSameTable = (one: string, other: string): boolean => plainTable(one) === plainTable(other);

export const isAmong = (table: string, names: readonly string[]): boolean =>
  names.some((name) => isSameTable(table, name));

/** A statement without all that stands in brackets and has a query of its own. */
export function withoutSubqueries(shape: string): string {
  const innermost = /\(([^()]*)\)/g;
  let text = shape;
  while (text.match(innermost))
    text = text.replace(innermost, (_, inner: string) => (/^ ?select /.test(inner) ? '‹›' : `‹${inner}›`));
  return text.replaceAll('‹', '(').replaceAll('›', ')');
}

/** The table whose rows a call is about. In `select (select name from sites …) from racks`, that is not the first one that it names. */
export function mainTableOf({ kind, shape, touches, writes }: Call): string {
  const named = kind === 'read' ? [...withoutSubqueries(shape).matchAll(/ from ([\w.]+)/g)] : [];
  const outer = named.flatMap(([, name]) => touches.find((table) => isSameTable(table, name!)) ?? []);
  return writes[0] ?? outer[0] ?? touches[0] ?? '';
}

/** Calls that only some runs make, as after a cache miss, cannot be aimed at. A quick job precedes the response in some runs. */
export const commonTo = (traces: readonly (readonly Call[])[]): readonly Call[] =>
  (traces.at(-1) ?? []).flatMap((point) => {
    const same = traces.map((trace) => trace.find((other) => isSame(point, other)));
    if (same.includes(undefined)) return [];
    return !point.isOfJob && same.some((other) => other?.isOfJob) ? { ...point, isOfJob: true } : point;
  });

/** A wait for the next job. A broker pushes the messages that need no ack at once, so in an idle time those come from a timer. */
export const mayTakeBacklog = ({ isBlocking, isDurable, protocol }: Call): boolean =>
  isBlocking && !(isDurable && traitsOf(protocol).isBroker);

/** A worker has asked for further work, and has found none. */
export const findsNoMore = ({ isOfJob, isEmpty, occurrence }: Call): boolean => isOfJob && isEmpty && occurrence > 1;

export const countOf = (call: Call, calls: readonly Call[]): number =>
  calls.filter((one) => keyOf(one) === keyOf(call)).length;

/** Whether it reads or changes data, and does not merely open or close a transaction. */
export const hasData = ({ kind, isDurable }: Call): boolean => kind === 'read' || kind === 'write' || isDurable;

/** The calls with which a request reads any of these tables. */
export const queriesOf = (calls: readonly Call[], tables: readonly string[]): readonly Call[] =>
  calls.filter(
    ({ kind, isOfJob, touches }) => kind === 'read' && !isOfJob && touches.some((one) => isAmong(one, tables)),
  );

/** The call that ends the transaction of a read, where its response waits for that. */
export const closingCallIn = (calls: readonly Call[]): readonly Call[] =>
  calls
    .filter(({ isOfJob }) => !isOfJob)
    .slice(-1)
    .filter((call) => !hasData(call));

/** The lists of a statement, in the order in which they are left out. Its conditions say which rows it means, so they stay. */
const lists = [
  /(?<=\bselect (?:distinct )?)(?:(?! from ).){31,}?(?= from )/g,
  /(?<=^insert into \S+ ?\()[^)]{30,}(?=\))/,
  /(?<= returning )[^()]{31,}$/,
  /(?<= set [^,]{1,80}, )(?:(?! where ).){31,}?(?= where |$)/,
  /(?<= values ?\().{31,}?(?=\)(?: on | returning |$))/,
];

/** The shape without the long lists of columns that mappers write. */
export function brief({ shape }: Pick<TracedCall, 'shape'>): string {
  const short = lists.reduce((text, list) => text.replace(list, '…'), shape);
  const where = short.includes(' where ') ? short.indexOf(' where ') : short.length;
  return where > LONGEST_SHAPE ? `${short.slice(0, LONGEST_SHAPE)}…${short.slice(where)}` : short;
}

export const labelOf = (point: Call): string =>
  `${point.caller} → ${point.dependency}: ${brief(point)}${point.occurrence > 1 ? ` (no. ${point.occurrence})` : ''}`;
