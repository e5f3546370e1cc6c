import { httpStatus } from '../engine/entries/http.ts';
import { factOfRead, factsOf } from '../instruments/effects/facts.ts';
import { Times } from '../instruments/effects/generated.ts';
import type { Change } from '../instruments/state/stores.ts';
import type { Call } from '../instruments/trace/call.ts';

/** Words that end in 0 are of an earlier run; any other has its last digit as its label. */
export const word = (digit: string): string => `qc00000000000${digit}`;
const nameOf = (text: string): string => (text.endsWith('0') ? 'earlier' : text.at(-1)!.toUpperCase());
export const names = { nameOf, times: new Times() };

/** The fact of one row. A table that begins with POST is a call to `pay`. */
export function row(table: string, before: object | undefined, after: object | undefined) {
  const store: Pick<Change, 'service' | 'protocol'> = table.startsWith('POST')
    ? { service: 'pay', protocol: 'http' }
    : { service: 'db', protocol: 'postgres' };
  return factsOf(
    [{ ...store, table, key: '1', before: JSON.stringify(before), after: JSON.stringify(after) }],
    names,
  )[0]!;
}

export const added = (table: string, fields: object = {}) => row(table, undefined, fields);
export const read = (body: object, status = 200) =>
  factOfRead('the read', { ...httpStatus(status), body: JSON.stringify(body) }, names);

/** Calls such as `begin`, `read cards`, `write cards` and `commit` on one connection, and `POST /charges`. */
export function calls(...shapes: readonly string[]): readonly Call[] {
  let written: string[] | undefined;
  return shapes.map((shape, id) => {
    const [verb, ...touches] = shape.split(' ');
    const isHttp = verb === 'POST';
    const kind = (isHttp ? 'write' : verb) as Call['kind'];
    const writes = kind === 'commit' ? written! : kind === 'write' ? touches : [];
    written = kind === 'begin' ? [] : kind === 'commit' ? undefined : written?.concat(writes);
    const dependency = isHttp ? 'pay' : 'db';
    return {
      id,
      shape,
      kind,
      touches,
      writes,
      dependency,
      to: dependency,
      caller: 'server',
      from: 'server',
      protocol: isHttp ? 'http' : 'postgres',
      connection: Number(isHttp),
      startNs: id,
      endNs: id,
      outcome: 'ok',
      occurrence: shapes.slice(0, id + 1).filter((one) => one === shape).length,
      isInTransaction: written !== undefined,
      isDurable: written === undefined && writes.length > 0,
      isBlocking: false,
      isEmpty: false,
      isPoll: false,
      isOfJob: false,
    };
  });
}
