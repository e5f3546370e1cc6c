import type { FixChange, TriedFix } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import { escapeRegExp, isEqual, uniq, uniqBy, uniqWith } from 'es-toolkit';
import { modelOf, propertyOf } from '../instruments/code/models.ts';
import type { Line } from '../instruments/code/sources.ts';
import type { Stores } from '../instruments/state/stores.ts';
import { mainTableOf, plainTable, withoutSubqueries } from '../instruments/trace/call.ts';
import { areInOneTransaction } from './candidate.ts';
import { isInFunctionOf, type PlacedChange } from './places.ts';
import { inSql, OWN_QUERY, termOf, type Use } from './terms.ts';
import type { Success } from './trial.ts';

type Names = Pick<Stores, 'spellingOf'>;

/** Changes that have worked, as a result has them: with their lines, and in the terms of their libraries. */
export function fixOf(changes: readonly PlacedChange[], { names, newErrors }: Success, stores: Names): TriedFix {
  const all = changes.flatMap((change) => {
    const { kind, request, call, last } = change;
    const needsTransaction = kind === 'serializable' && !areInOneTransaction(request, call, last!);
    const own = described(change, useOf(change, names, stores));
    if (kind === 'serializable' && !needsTransaction) return { ...own, isOpen: true as const };
    if (!needsTransaction || own.form !== 'first statement') return own;
    // Where the level is a statement, the transaction needs a term of its own.
    const { commits, shared, ...level } = own;
    return [described({ ...change, kind: 'transaction' }, useOf(change, names, stores)), level];
  });
  return joined([{ changes: all, newErrors: [...newErrors] }]);
}

function described(change: PlacedChange, use: Use): FixChange {
  const { kind, call, site, line, until, commits = [], shared = [] } = change;
  const framesOf = (lines: readonly Line[]) =>
    uniqWith(
      lines.map(({ frame }) => frame),
      isEqual,
    );
  const [sender] = site.lines;
  const term = termOf(libraryOf(change, use.source), kind, use);
  const subject = kind === 'lock' ? { call: call.shape } : { columns: [...use.columns] };
  return {
    kind,
    ...line?.frame,
    ...(change.last === undefined && { table: use.table, ...subject }),
    ...(until && { until: until.frame }),
    ...(commits.length > 0 && { commits: framesOf(commits) }),
    ...(sender && sender !== line && (kind === 'lock' || kind === 'serializable') && { sentAt: sender.frame }),
    ...(shared.length > 0 && { shared: framesOf(shared) }),
    ...(term.form === OWN_QUERY && traitsOf(call.protocol).keepsSnapshot && { hasSnapshot: true }),
    ...term,
  };
}

/** A statement that the project writes itself gets its clause in SQL. All else is up to the library that has the connection. */
function libraryOf({ kind, site, call }: PlacedChange, source: string) {
  if (traitsOf(call.protocol).storesDocuments) return site.manager === 'mongoose' ? 'mongoose' : 'mongodb-driver';
  const isOfStatement = kind === 'unique-index' || (kind === 'lock' && source !== '');
  return isOfStatement ? site.library : site.manager;
}

function useOf(change: PlacedChange, names: Success['names'], stores: Names): Use {
  const { call, site, line } = change;
  const table = names?.table ?? stores.spellingOf(mainTableOf(call));
  const columns = names?.columns ?? [];
  const { isStandardSql = false } = traitsOf(call.protocol);
  const source = site.isDirect && line === site.lines[0] ? (line?.source ?? '') : '';
  const model = modelOf(table, site.manager, site.texts);
  const properties = columns.flatMap((column) => (model && propertyOf(column, model)) ?? []);
  const outer = withoutSubqueries(call.shape);
  return {
    source,
    table,
    relation: inSql(table, isStandardSql),
    isStandardSql,
    // A long shape has lost its end.
    isJoin: isStandardSql && / join |…/.test(outer),
    alias: aliasIn(outer, table, change),
    model: model?.name,
    isDecorated: model?.text.startsWith('@') === true,
    columns,
    properties: properties.length === columns.length ? properties : undefined,
    isAsync: line?.isAsync === true,
  };
}

/** A shape is in lower case, so the source has to tell the spelling of an alias. */
function aliasIn(shape: string, table: string, { site, line }: PlacedChange): string | undefined {
  const from = new RegExp(` from (?:\\w+\\.)?${escapeRegExp(plainTable(table))}(?: as)? (\\w+)`);
  const [, alias] = from.exec(shape) ?? [];
  if (alias === undefined) return undefined;
  if (/^(left|right|full|inner|cross|join|where)$/.test(alias)) return table;
  const { text = '' } = site.texts.find(({ path }) => path.endsWith(line?.frame.file ?? '\0')) ?? {};
  const spellings = uniq([...text.matchAll(new RegExp(`["'\` ](${alias})\\.`, 'gi'))].map(([, one]) => one!));
  return spellings.length === 1 ? spellings[0] : undefined;
}

/** One fix from those of several pairs of requests. */
export function joined(fixes: readonly TriedFix[]): TriedFix {
  const changes = uniqBy(
    fixes.flatMap((one) => one.changes),
    ({ call, ...rest }) => JSON.stringify(rest.line === undefined ? { call, ...rest } : rest),
  );
  const newErrors = uniq(fixes.flatMap((one) => one.newErrors ?? []));
  const widest = changes.filter((one) => !changes.some((other) => other !== one && contains(other, one)));
  return { changes: widest, ...(newErrors.length > 0 && { newErrors }) };
}

/** Whether one transaction has all lines of another, and more. */
function contains(outer: FixChange, inner: FixChange): boolean {
  const frames = [outer, outer.until, inner, inner.until];
  const [from = 0, until = 0, ownFrom = 0, ownUntil = 0] = frames.map((frame) => frame?.line);
  return (
    outer.kind === inner.kind &&
    frames.every((frame) => frame && isInFunctionOf(frame, outer)) &&
    from <= ownFrom &&
    until >= ownUntil &&
    until - from > ownUntil - ownFrom
  );
}
