import type { Json } from '@qflow/checkers';
import { leavesOf } from '@qflow/systems';
import { type HttpRequest, type HttpResponse, jsonIn } from '../../instruments/http/message.ts';

const MOST_IDS = 100;
/** A shorter value may stand in a request by chance. */
const UNIQUE_LENGTH = 8;

/** The values of a response that a later request may repeat, by their place in it. */
export type Ids = ReadonlyMap<string, string>;

export function idsIn({ headers, body }: Pick<HttpResponse, 'headers' | 'body'>): Ids {
  const ids = leavesOf({ location: headers.location ?? null, body: jsonIn(body) ?? null } as Json).flatMap(
    ([path, value]) =>
      // The address of a job holds its id.
      typeof value === 'string' || typeof value === 'number'
        ? String(value)
            .split(/[/?=&]/, MOST_IDS)
            .map((part, place) => [`${path} ${place}`, part] as const)
        : [],
  );
  return new Map(ids.filter(([, value]) => /^[\w.-]{1,2048}$/.test(value)).slice(0, MOST_IDS));
}

/** A replay makes its row under another id, since no rewind sets a sequence back. This turns a later request to that row. */
export function withNewIds(request: HttpRequest, recorded: Ids, replayed: Ids): HttpRequest {
  const renamed = new Map(
    [...recorded]
      .toReversed()
      .map(([path, old]) => [old, replayed.get(path) ?? old] as const)
      .filter(([old, now]) => now !== old),
  );
  const segments = request.url.split('?')[0]!.split('/');
  // In `/users/1/orders/1` the new row is the last.
  const place = segments.findLastIndex((one) => renamed.has(one));
  const rename = (text: string): string =>
    text.replace(/[\w.-]+/g, (value, at: number) => {
      const isOfIdField = place < 0 && /(id|pk)"? ?[:=] ?"?$/i.test(text.slice(Math.max(0, at - 8), at));
      return value.length >= UNIQUE_LENGTH || isOfIdField ? (renamed.get(value) ?? value) : value;
    });
  const path = segments.map((segment, at) => (at === place ? (renamed.get(segment) ?? segment) : segment));
  const body = Buffer.from(rename(request.body.toString('latin1')), 'latin1');
  const headers = Object.entries(request.headers).map(([name, value]) => [
    name,
    name === 'content-length' ? String(body.length) : rename(String(value)),
  ]);
  return {
    ...request,
    url: rename(request.url.replace(/^[^?]*/, path.join('/'))),
    headers: Object.fromEntries(headers),
    body,
  };
}
