import type { TracedCall } from '@qflow/core';
import type { Change, ForeignKey } from '../instruments/state/stores.ts';
import type { Call } from '../instruments/trace/call.ts';
import { summaryOf } from '../plan/model/exchange.ts';
import { footprintOf } from '../plan/model/footprint.ts';
import { Rows } from '../plan/model/rows.ts';
import type { Replay } from '../sources/tests/observation.ts';
import { calls } from './shorthand.ts';

type Cells = { readonly id: number | string } & Readonly<Record<string, unknown>>;

/** @param references such as `cards.shop_id shops` */
export function rowsWith(tables: Readonly<Record<string, readonly Cells[]>>, ...references: readonly string[]): Rows {
  const all = Object.entries(tables).map(([name, rows]) => ({
    name,
    rows: rows.map((row) => [`(${row.id})`, JSON.stringify(row)] as const),
  }));
  return new Rows(all, foreignKeys(...references));
}

export const foreignKeys = (...references: readonly string[]): readonly ForeignKey[] =>
  references.map((text) => {
    const [table = '', column = '', target = ''] = text.split(/[. ]/);
    return { service: 'db', table, column, target, targetColumn: 'id' };
  });

/** The calls of these shapes of SQL, on one connection. */
export function statements(...shapes: readonly string[]): readonly Call[] {
  const kindOf = (shape: string): TracedCall['kind'] =>
    shape === 'begin' || shape === 'commit' ? shape : shape.startsWith('select') ? 'read' : 'write';
  const short = shapes.map((shape) =>
    [kindOf(shape), ...(shape.match(/(?<=(?:from|into|^update) )\w+/) ?? [])].join(' '),
  );
  return calls(...short).map((call, place) => ({ ...call, shape: shapes[place]! }));
}

interface Given {
  /** With each value in braces, as in `/cards/{id=7}`. */
  readonly path: string;
  readonly body?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly sql?: readonly string[];
  readonly changes?: readonly Change[];
}

/** A POST as its replay on these rows would show it. */
export function replayOn(rows: Rows, { path, body = '', headers = {}, sql = [], changes = [] }: Given): Replay {
  const params = Object.fromEntries(Array.from(path.matchAll(/\{(\w+)=(.*?)\}/g), ([, name, text]) => [name, text]));
  const route = { template: path.replace(/\?.*/, '').replace(/=.*?\}/g, '}'), params };
  const url = path.replace(/\{\w+=(.*?)\}/g, '$1');
  const invocation = { kind: 'request', method: 'POST', url, headers, body: Buffer.from(body) } as const;
  const made = statements(...sql);
  const footprint = footprintOf({ invocation, route }, made, changes, rows);
  return { invocation, route, changes, calls: made, footprint, ...summaryOf(made) } as Replay;
}
