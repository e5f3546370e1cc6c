import { isAmong, isSameTable } from '../trace/call.ts';
import { factOf, isStored, type LinePair, pathsIn } from './compare.ts';
import type { Line } from './masks.ts';
import { columnName, isListed, tableOf } from './names.ts';

/** The writes of an application that are no data of its requests. `plan/noise.ts` recognizes them. */
export interface Noise {
  /** Without a column, the whole key. */
  readonly stamps: readonly { readonly table: string; readonly column?: string }[];
  /** The tables of change logs. */
  readonly logs: readonly string[];
  /** The tables of login sessions. */
  readonly sessions?: readonly string[];
  /** The columns that most endpoints raise by one, as a rate limiter does. */
  readonly counts?: readonly { readonly table: string; readonly column: string }[];
  /** The tables in which an endpoint changes older rows. None of them can be a log. */
  readonly edited: readonly string[];
}

export type NoiseKind = 'stamp' | 'log';

export const isStamp = ({ stamps }: Noise, table: string, column: string): boolean =>
  stamps.some((one) => isSameTable(one.table, table) && (one.column ?? column) === column);

/** @param compared the description's `compare`, which is never noise */
export function withNoiseMarked(given: Line, noise: Noise, compared: readonly string[]): Line {
  const { fact, fields } = given;
  if (fact.store === undefined) return given;
  const table = tableOf(fact);
  const paths = [...fields.keys()];
  if (['', ...paths].some((path) => isListed(compared, fact, path))) return given;
  const line = isAmong(table, noise.sessions ?? []) ? { ...given, isSession: true } : given;
  if (fact.kind === 'removed') return line;
  if (isAmong(table, noise.logs)) return { ...line, isLogged: true };
  const stamps = paths.filter((path) => isStamp(noise, table, columnName(path)));
  const counts = paths.filter((path) =>
    noise.counts?.some((one) => isSameTable(one.table, table) && one.column === path),
  );
  return { ...line, ...(stamps.length > 0 && { stamps }), ...(counts.length > 0 && { counts }) };
}

/** Of one row that differs. */
export function noiseIn(pair: LinePair): NoiseKind | undefined {
  if (pair.every((line) => line === undefined || line.isLogged)) return 'log';
  const stamps = pair.flatMap((line) => line?.stamps ?? []);
  return stamps.length > 0 && pathsIn(pair).every((path) => stamps.includes(path)) ? 'stamp' : undefined;
}

/** Whether a read only lists other entries of a log. A number beside its list may be their sum. */
export function listsLog(read: LinePair, all: readonly LinePair[]): boolean {
  const logs = all.filter((pair) => noiseIn(pair) === 'log').map((pair) => factOf(pair).subject);
  return (
    !isStored(read) &&
    (factOf(read).touches ?? []).some((table) => isAmong(table, logs)) &&
    pathsIn(read).every((path) => path.includes('[]'))
  );
}

/** Undefined unless all these differences are noise. */
export function noiseAmong(pairs: readonly LinePair[]): NoiseKind | undefined {
  const kinds = pairs.filter((pair) => !listsLog(pair, pairs)).map(noiseIn);
  if (kinds.length === 0 || kinds.includes(undefined)) return undefined;
  return kinds.includes('log') ? 'log' : 'stamp';
}
