import { createHash } from 'node:crypto';
import { brotliCompressSync, deflateSync, gzipSync, zstdCompressSync } from 'node:zlib';

export type Response = readonly [status: number, body?: unknown];

type Parse = (url: URL, body: string, contentType?: string) => Readonly<Record<string, string | null>>;

const apis: readonly { readonly write: string; readonly cas: string; readonly parse: Parse }[] = [
  {
    write: 'PUT /kv?key={key} {value}',
    cas: 'POST /kv?key={key}&from={expected} {value}',
    parse: (url, body) => ({ ...Object.fromEntries(url.searchParams), value: body }),
  },
  {
    write: 'POST /kv {"key": "user:{key}", "value": {value}}',
    cas: 'PATCH /kv {"key": "user:{key}", "from": {expected}, "value": "{value}"}',
    parse: (_, body) => JSON.parse(body.replace('user:', '')),
  },
  {
    write: 'POST /kv key={key}&value={value}',
    cas: 'POST /kv key={key}&from={expected}&value={value}',
    parse: (_, body, type) => (type?.endsWith('form-urlencoded') ? Object.fromEntries(new URLSearchParams(body)) : {}),
  },
];

const envelopes: readonly ((value: string, key: string) => unknown)[] = [
  (value) => `${value}\n`,
  (value) => `The value is ${value}.`,
  (value, key) => `<item id="${key}">${value}</item>`,
  (value, key) => ({ key, value, expires: null }),
  (value) => ({ data: { item: { text: value } }, errors: [] }),
  (value, key) => [{ Key: key, Value: btoa(value) }],
];

const codings = {
  identity: (text: string) => text,
  gzip: gzipSync,
  deflate: deflateSync,
  br: brotliCompressSync,
  zstd: zstdCompressSync,
};

/** A seeded mix of the ways in which HTTP stores differ. None of them makes a store unsound. */
export function habitsOf(seed: number) {
  const draws = [...createHash('sha256').update(`${seed}`).digest()];
  const oneOf = <Option>(...options: readonly Option[]): Option => options[draws.pop()! % options.length]!;
  const response = oneOf<Response>;
  return {
    api: oneOf(...apis),
    envelope: oneOf(...envelopes),
    coding: oneOf(...Object.entries(codings)),
    absent: response([404, 'no such key'], [204], [200, { value: null }], [200, { found: false }], [200, []]),
    stored: response([200, 'OK'], [201, { ok: true, error: null }], [204], [200, true]),
    mismatch: response([409], [412, { error: 'stale' }], [200, false], [200, { swapped: false }]),
    /** For the first requests after a start, and for every `busyEvery`th. */
    busy: response([429, 'slow down'], [503], [200, { data: null, errors: [{ message: 'not ready' }] }]),
    busyEvery: oneOf(Number.POSITIVE_INFINITY, 200, 70),
    warmUpRequests: oneOf(0, 8),
    readDelayMs: oneOf(0, 10, 80),
    writeDelayMs: oneOf(0, 5, 40),
    connection: oneOf('keep-alive', 'close'),
  };
}

export type Habits = ReturnType<typeof habitsOf>;

export const requestsOf = ({ api: { write, cas } }: Habits) => ({ read: 'GET /kv?key={key}', write, cas });

/** A store that is never slow or busy, and tells outcomes by status. */
export const plainHabits: Habits = {
  ...habitsOf(0),
  api: apis[0]!,
  envelope: (value) => value,
  absent: [404],
  stored: [200],
  mismatch: [409],
  busyEvery: Number.POSITIVE_INFINITY,
  warmUpRequests: 0,
  readDelayMs: 0,
  writeDelayMs: 0,
};
