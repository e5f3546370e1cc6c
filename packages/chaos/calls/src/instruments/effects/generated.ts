import { createHash } from 'node:crypto';
import { getOrInsert } from '../get-or-insert.ts';

// An id or a time stays in its text as a token with two spellings: its value, and a name that is equal in every run. The masks
// choose the most telling spelling that fault-free runs agree on.

/** An ObjectId counts as a UUID. */
const uuid = /[0-9a-f]{8}(?:-?[0-9a-f]{4}){3}-?[0-9a-f]{12}|(?<![0-9a-z.])[0-9a-f]{24}(?![0-9a-z])/;
const date = /\d{4}-\d\d-\d\d(?:[T ]\d\d:[\d:.]+(?:Z| ?[+-]\d[\d:]*)?)?/;
const timeOfDay = /\b\d\d:\d\d:\d\d(?:\.\d+)?/;
const epoch = /\b\d{10,19}(?:\.\d+)?\b/;
const generated = new RegExp([uuid, date, timeOfDay, epoch].map(({ source }) => `(${source})`).join('|'), 'gi');
const token = /⟦(id|time) ([^|⟧]*)\|([^⟧]*)⟧/g;

const MINUTE_MS = 60_000;
/** Distances in time are rounded to this, since two runs of a request are never equally fast. */
const GRAIN_MS = 5 * MINUTE_MS;
/** A number is a time if it lies so near the present, in seconds or a finer unit. */
const NEAR_MS = 4e10;
const NOW = '⟦time now|now⟧';

/** Names each time by its distance from the moment at which the run first saw it. */
export class Times {
  readonly #names = new Map<number, string>();

  readonly nameOf = (ms: number): string => {
    if (ms > performance.timeOrigin - GRAIN_MS / 2 && ms < Date.now() + GRAIN_MS / 2) return 'now';
    return getOrInsert(this.#names, ms, () => `now${durationOf(rounded(ms - Date.now()))}`);
  };
}

const rounded = (ms: number): number => Math.round(ms / GRAIN_MS) * GRAIN_MS;

function durationOf(ms: number): string {
  const minutes = ms / MINUTE_MS;
  return `${ms < 0 ? '' : '+'}${minutes % 1_440 === 0 ? `${minutes / 1_440}d` : `${minutes}min`}`;
}

/** A UUID may be a secret, so only its digest is kept. @param row the new row whose key it is */
export const idToken = (id: string, row = ''): string =>
  `⟦id ${createHash('sha1').update(id).digest('hex').slice(0, 8)}|${row}⟧`;

const plainId = (id: string): string => id.toLowerCase().replaceAll('-', '');
export const uuidsIn = (text: string): readonly string[] => (text.match(new RegExp(uuid, 'gi')) ?? []).map(plainId);

/** A time without a zone counts as UTC. */
function msOfDate(text: string): number {
  const [, local = '', zone = 'Z'] = /^(.{10}(?:.[\d:.]+)?) ?(.+)?$/.exec(text)!;
  return Date.parse(local.length === 10 ? local : `${local.replace(' ', 'T')}${zone}${zone.length === 3 ? ':00' : ''}`);
}

const msOfNumber = (digits: string): number | undefined =>
  [1e3, 1, 1e-3, 1e-6].map((unit) => Number(digits) * unit).find((ms) => Math.abs(ms - Date.now()) < NEAR_MS);

export interface GeneratedNames {
  readonly times: Pick<Times, 'nameOf'>;
  /** The new rows of one run, by the UUID that is their key. */
  readonly rows?: ReadonlyMap<string, string>;
}

export const withTokens = (text: string, { times, rows }: GeneratedNames): string =>
  text.replace(generated, (whole, id?: string, day?: string, clock?: string) => {
    if (id !== undefined) return idToken(plainId(id), rows?.get(plainId(id)));
    if (clock !== undefined) return `⟦time ${clock}|⟧`;
    const ms = day === undefined ? msOfNumber(whole) : msOfDate(day);
    if (ms === undefined || Number.isNaN(ms)) return whole;
    const name = times.nameOf(ms);
    return name === 'now' ? NOW : `⟦time ${new Date(ms).toISOString().replace(/(T00:00:00)?\.000Z$/, '')}|${name}⟧`;
  });

/** `exact`: the value, but the name of a new row's id. `renamed`: the name. `erased`: only its kind. */
export const spelt = (text: string, spelling: 'exact' | 'renamed' | 'erased'): string =>
  text.replace(token, (_, kind: string, value: string, name: string) => {
    if (spelling === 'erased' || (spelling === 'renamed' && name === '')) return `<${kind}>`;
    if (kind === 'id') return name === '' ? `<id ${value}>` : `<id of ${name}>`;
    return spelling === 'exact' && value !== 'now' ? value : `<${name}>`;
  });

export const hasTime = (text: string): boolean => withoutTimes(text) !== text;

/** The first time in a text, in milliseconds since 1970, or since midnight for a time of day. NaN: it has none with a value. */
export function firstTimeIn(text: string): number {
  const [, value] = /⟦time (\d[^|]*)\|/.exec(text) ?? [];
  return value === undefined ? Number.NaN : msOfDate(value.includes('-') ? value : `1970-01-01T${value}`);
}

/** Two rows may have the same time by chance, but not the same id. */
export const withoutTimes = (text: string): string =>
  text.replace(token, (whole, kind) => (kind === 'id' ? whole : ''));

/**
 * The minutes by which a time has moved, or NaN unless both texts are times. A stamp of the present and a sliding expiry have
 * not moved.
 */
export function stepOfTime(before: string, after: string): number {
  const [from, to] = [before, after].map((text) => {
    const [, value] = /^⟦time (now|\d{4}-[^|]*)\|[^⟧]*⟧$/.exec(text) ?? [];
    return value === undefined ? Number.NaN : value === 'now' ? Date.now() : msOfDate(value);
  }) as [number, number];
  if (after === NOW && from <= to) return 0;
  return ((to - from) % MINUTE_MS === 0 ? to - from : rounded(to - from)) / MINUTE_MS;
}
