import type { FaultEvent, HistoryEvent, Json, NodeEvent, OperationEvent, PhaseEvent } from './history.ts';
import { MalformedHistory } from './malformed.ts';
import { timeOf } from './time.ts';

export type Fields = Readonly<Record<string, Json | undefined>>;

/** Stand for an index or a process, and for a time, that were not told. */
export const UNTOLD = -1;
export const UNTIMED = Number.NEGATIVE_INFINITY;

/**
 * An object of unknown origin as an event, by the same rules whatever file it comes from. Null stands for a field that is
 * absent. What is not told is `UNTOLD` or `UNTIMED`, an `f` is empty; a process with a name has it as `client`. Throws `MalformedHistory`.
 */
export function eventOf(fields: Fields, line: number): HistoryEvent {
  const index = fields.index == null ? UNTOLD : natural(fields, 'index', line);
  const time = fields.time == null ? UNTIMED : timeOf(fields.time);
  if (time === undefined) {
    throw new MalformedHistory(line, `time must be a number or an ISO 8601 time, not ${show(fields.time)}`);
  }

  if (fields.type === 'event') return nodeEvent(fields, index, time, line);
  if (fields.type === 'phase') {
    const phase: PhaseEvent = { index, type: 'phase', phase: text(fields, 'phase', line), time };
    return phase;
  }
  if (fields.process === 'nemesis' || fields.process === ':nemesis') return faultEvent(fields, index, time, line);
  return operation(fields, index, time, line);
}

function operation(fields: Fields, index: number, time: number, line: number): OperationEvent {
  const type = typeOf(fields.type);
  if (type === undefined) {
    throw new MalformedHistory(
      line,
      `type must be invoke, ok, fail, info, event or phase, not ${show(fields.type ?? undefined)}`,
    );
  }
  const { process, f, key, node, error, cause, code, due } = fields;
  const value = ordered(fields.value ?? null);
  if (
    value === fields.value &&
    isPlain(fields) &&
    fields.index === index &&
    fields.time === time &&
    fields.type === type
  ) {
    // What is whole already is kept as it came: copying every event would cost a third of the reading.
    return fields as unknown as OperationEvent;
  }

  const number = numberOfProcess(process);
  return {
    index,
    process: number ?? UNTOLD,
    type,
    f: f == null ? '' : nameOf(f),
    ...(key == null ? {} : { key: textOf(key) }),
    value,
    time,
    ...(number === undefined && process != null ? { client: nameOf(process) } : {}),
    ...(node == null ? {} : { node: textOf(node) }),
    ...(error == null ? {} : { error: textOf(error) }),
    ...(isCause(cause) ? { cause } : {}),
    ...(typeof code === 'string' ? { code } : {}),
    ...(typeof due === 'number' ? { due } : {}),
  };
}

/** Whether no field has to be changed. Index, time and type were looked at before. */
function isPlain({ process, f, key, node, error, cause, code, due, client }: Fields): boolean {
  return (
    typeof process === 'number' &&
    numberOfProcess(process) !== undefined &&
    typeof f === 'string' &&
    !f.startsWith(':') &&
    isTextOrAbsent(key) &&
    isTextOrAbsent(node) &&
    isTextOrAbsent(error) &&
    (cause === undefined || isCause(cause)) &&
    isTextOrAbsent(code) &&
    (due === undefined || typeof due === 'number') &&
    client === undefined
  );
}

/** A value with the fields of its objects in one order, so that equal ones have the same text. */
function ordered(value: Json): Json {
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) {
    const parts = value.some((part) => typeof part === 'object') ? value.map(ordered) : value;
    return parts.some((part, place) => part !== value[place]) ? parts : value;
  }
  const names = Object.keys(value);
  const fields = value as { readonly [name: string]: Json };
  const isInOrder = names.every(
    (name, at) => (at === 0 || names[at - 1]! < name) && ordered(fields[name]!) === fields[name],
  );
  return isInOrder ? value : Object.fromEntries(names.sort().map((name) => [name, ordered(fields[name]!)]));
}

const isTextOrAbsent = (value: Json | undefined): boolean => value === undefined || typeof value === 'string';

const CAUSES: readonly unknown[] = ['timeout', 'refused', 'reset', 'status', 'not-understood', 'other'];

/** Other recorders may have a field of this name with a meaning of their own. */
const isCause = (value: unknown): value is NonNullable<OperationEvent['cause']> => CAUSES.includes(value);

const TYPES = ['invoke', 'ok', 'fail', 'info'] as const;

/** Some write types in capitals, or with the colon that Clojure's keywords have. */
function typeOf(value: Json | undefined): OperationEvent['type'] | undefined {
  if (typeof value !== 'string') return undefined;
  const plain = value.replace(/^:/, '').toLowerCase();
  return TYPES.find((type) => type === plain);
}

/** Undefined for a process that has a name, or none. */
function numberOfProcess(process: Json | undefined): number | undefined {
  const number = typeof process === 'string' && /^\d{1,15}$/.test(process) ? Number(process) : process;
  return typeof number === 'number' && Number.isSafeInteger(number) && number >= 0 ? number : undefined;
}

const textOf = (value: Json): string => (typeof value === 'string' ? value : JSON.stringify(value));
/** Names that come from Clojure may have kept the colon of a keyword. */
const nameOf = (value: Json): string => textOf(value).replace(/^:/, '');

function faultEvent(fields: Fields, index: number, time: number, line: number): FaultEvent {
  // Jepsen's nemesis names no phase: what it writes is a report of having begun something.
  const phase = fields.phase ?? 'invoked';
  if (phase !== 'invoked' && phase !== 'proved' && phase !== 'healed') {
    throw new MalformedHistory(line, `phase of a fault event must be invoked, proved or healed, not ${show(phase)}`);
  }
  const f = nameOf(fields.f ?? '');
  return { index, process: 'nemesis', type: 'info', f, value: fields.value ?? null, phase, time };
}

function nodeEvent(fields: Fields, index: number, time: number, line: number): NodeEvent {
  if (typeof fields.honest !== 'boolean') {
    throw new MalformedHistory(line, `honest must be true or false, not ${show(fields.honest)}`);
  }
  return {
    index,
    type: 'event',
    node: text(fields, 'node', line),
    event: text(fields, 'event', line),
    value: fields.value ?? null,
    honest: fields.honest,
    time,
  };
}

function text(fields: Fields, name: string, line: number): string {
  const value = fields[name];
  if (typeof value !== 'string') throw new MalformedHistory(line, `${name} must be text, not ${show(value)}`);
  return value;
}

function natural(fields: Fields, name: string, line: number): number {
  const value = numberOfProcess(fields[name]);
  if (value === undefined) {
    throw new MalformedHistory(line, `${name} must be a whole number from 0, not ${show(fields[name])}`);
  }
  return value;
}

const show = (value: Json | undefined): string => (value === undefined ? 'missing' : JSON.stringify(value));
