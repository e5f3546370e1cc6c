/**
 * Chooses the repairs that are tried on a race. Those come first that give the application no new error to handle.
 *
 * A request reads its owner, counts that owner's boards, and inserts a board. The count goes stale. The candidates are a lock on the
 * boards, a lock on the owner, a unique index on the columns that the request has looked for, and SERIALIZABLE.
 *
 * A lock on the user's session would also keep two requests of one test apart, but not those of two users. So only the rows of the
 * stale read are locked, and the parents by which it has looked them up.
 */
import { traitsOf } from '@qflow/protocols';
import { uniq, uniqBy } from 'es-toolkit';
import type { CaseRequest } from '../cases/case.ts';
import type { Occurrence } from '../findings/occurrence.ts';
import { locksRows, writesBesideTransaction } from '../findings/transactions.ts';
import { wrongRowsIn } from '../findings/wrong-rows.ts';
import type { ForeignKey } from '../instruments/state/stores.ts';
import { type Call, isAmong, isSameTable, mainTableOf, plainTable } from '../instruments/trace/call.ts';
import { comparedColumnsOf, lookupKeysOf } from '../instruments/trace/conditions.ts';
import { isStatement } from '../instruments/trace/statement.ts';
import {
  areInOneTransaction,
  type Candidate,
  type Change,
  callsBetween,
  firstStatementBeside,
  isSql,
  transactionAround,
} from './candidate.ts';

const MOST_LOCKS = 4;

/** One request of a race. */
interface Side {
  readonly lane: 0 | 1;
  readonly request: CaseRequest;
  /** Its statements up to the last one that has to be protected. */
  readonly calls: readonly Call[];
  /** The tables that the other request writes. */
  readonly contested: readonly string[];
}

/** @param stale a read of the request in that lane */
export function candidatesOfRace(
  occurrence: Occurrence,
  lane: 0 | 1,
  stale: Call,
  foreignKeys: readonly ForeignKey[],
): readonly Candidate[] {
  // A lock would only hide that the refusal of a request does not undo its writes.
  if (!traitsOf(stale.protocol).hasTransactions || writesBesideTransaction(occurrence).length > 0) return [];
  const held = sideOf(occurrence, lane, stale, stale.isOfJob);
  const other = sideOf(occurrence, lane === 0 ? 1 : 0, stale, false);
  const locks = readsToLock(held, stale, foreignKeys, changedTablesOf(occurrence))
    .filter((read) => !wouldBlockItself(read, held))
    .map((read) => lockOf(read, held, other));
  const withErrors = acceptsNewErrors(occurrence)
    ? [indexOf(stale, held), ...(isSql(stale) ? [serializableOf(stale, held, other)] : [])]
    : [];
  return [...locks, ...withErrors].filter(({ changes }) => changes.length > 0);
}

/** One error in place of another is no fix. */
export const acceptsNewErrors = ({ violation }: Occurrence): boolean => violation.rule !== 'error-in-race';

const changedTablesOf = (occurrence: Occurrence): readonly string[] =>
  wrongRowsIn(occurrence).flatMap(({ kind, table }) => (kind === 'changed' ? table : []));

/** A transaction should be short. So it ends with the last write to the tables of the stale read, or to a row that the race leaves wrong. */
function sideOf(occurrence: Occurrence, lane: 0 | 1, stale: Call, isOfJob: boolean): Side {
  const { requests = [] } = occurrence;
  const changed = changedTablesOf(occurrence);
  const request = requests[lane]!;
  const contested = requests[1 - lane]!.calls.flatMap(({ writes }) => writes);
  const all = request.calls.filter(
    (call) => call.protocol === stale.protocol && call.isOfJob === isOfJob && isStatement(call),
  );
  const writes = all.slice(all.indexOf(stale) + 1).filter(({ kind }) => kind === 'write');
  const last =
    writes.findLast((call) => call.writes.some((table) => isAmong(table, [...stale.touches, ...changed]))) ??
    writes.at(-1) ??
    all.at(-1);
  return { lane, request, contested, calls: all.slice(0, all.indexOf(last!) + 1) };
}

/** An empty result has no row to lock, FOR UPDATE refuses a count, and nobody wants to lock a whole table. A long shape has lost its end. */
const isLockable = ({ kind, isEmpty, shape }: Call): boolean =>
  kind === 'read' &&
  !isEmpty &&
  /^select (?!distinct |exists|(count|sum|min|max|avg)\()/.test(shape) &&
  / where | limit |…/.test(shape);

/** First the rows that the race has left wrong, since every request that can damage them needs them. Then the nearest to the stale read. */
function readsToLock(
  { calls, contested }: Side,
  stale: Call,
  foreignKeys: readonly ForeignKey[],
  changed: readonly string[],
): readonly Call[] {
  const own = stale.touches.filter((table) => isAmong(table, contested));
  const asked = comparedColumnsOf(stale);
  // A read may also begin at the parent, and join its children.
  const parents = foreignKeys.flatMap(({ table, column, target }) =>
    isAmong(table, own) && (asked.includes(column.toLowerCase()) || isSameTable(target, mainTableOf(stale)))
      ? target
      : [],
  );
  // Of a list, a narrower read has only some rows.
  const coversStale = (read: Call): boolean =>
    asked.includes('id') || comparedColumnsOf(read).every((one) => asked.includes(one));
  const earlier = calls
    .slice(0, calls.indexOf(stale) + 1)
    .filter(isLockable)
    .toReversed();
  const reads = [
    ...earlier.filter((call) => isAmong(mainTableOf(call), own) && coversStale(call)),
    ...earlier.filter((call) => isAmong(mainTableOf(call), parents)),
  ];
  const ofDamage = reads.filter((call) => isAmong(mainTableOf(call), changed));
  return uniqBy([...ofDamage, ...reads], ({ shape }) => shape).slice(0, MOST_LOCKS);
}

/** The transaction of the read is still open when the request writes on another connection. */
function wouldBlockItself(read: Call, { request, calls }: Side): boolean {
  const last = calls.at(-1)!;
  const own = callsBetween(request, read, last).filter(({ connection }) => connection === read.connection);
  return last.connection !== read.connection && own.every(({ isInTransaction }) => isInTransaction);
}

/** The other request locks the same row, if it reads that before its writes. */
function lockOf(read: Call, held: Side, other: Side): Candidate {
  const ofOther = other.calls
    .slice(0, -1)
    .filter((call) => isLockable(call) && isSameTable(mainTableOf(call), mainTableOf(read)));
  const counterpart = ofOther.find(({ shape }) => shape === read.shape) ?? ofOther[0];
  const shapes = uniq([read.shape, counterpart?.shape ?? read.shape]);
  return {
    name: `lock ${plainTable(mainTableOf(read))}`,
    changes: [held, other].flatMap((side) => locksIn(side, shapes)),
  };
}

/** A lock ends with its transaction, so that has to reach the last write. */
function locksIn({ lane, request, calls }: Side, shapes: readonly string[]): readonly Change[] {
  const last = calls.at(-1)!;
  const all = calls.filter(({ shape }) => shapes.includes(shape));
  const lasting = all.filter((call) => areInOneTransaction(request, call, last));
  const reads = uniqBy(lasting.length > 0 ? lasting : all, ({ shape }) => shape);
  const locks = reads
    .filter((call) => !locksRows(call))
    .map((call): Change => ({ kind: 'lock', lane, request, call, write: last }));
  const [first] = reads;
  return first === undefined || lasting.length > 0 ? locks : [...locks, transactionAround(request, lane, first, last)];
}

/** Only for a row that was looked for, and then inserted. */
function indexOf(stale: Call, { lane, request, calls }: Side): Candidate {
  const table = mainTableOf(stale);
  const isInserted = calls.some(({ shape, writes }) => shape.startsWith('insert ') && isAmong(table, writes));
  const columns = stale.isEmpty && stale.touches.length === 1 && isInserted ? lookupKeysOf(stale) : undefined;
  return {
    name: `index ${plainTable(table)}`,
    changes: columns ? [{ kind: 'unique-index', lane, request, call: stale, columns }] : [],
  };
}

/** PostgreSQL finds a conflict only between two transactions that both have this level, and takes it only before their first statements. */
function serializableOf(stale: Call, held: Side, other: Side): Candidate {
  const ofOther =
    other.calls.find(({ shape }) => shape === stale.shape) ??
    other.calls.find(({ kind, touches }) => kind === 'write' || touches.some((one) => isAmong(one, other.contested)));
  const changeOf = ({ lane, request, calls }: Side, call: Call | undefined): readonly Change[] =>
    call && calls.includes(call)
      ? [{ kind: 'serializable', lane, request, call: firstStatementBeside(request, call), last: calls.at(-1)! }]
      : [];
  return { name: 'serializable', changes: [...changeOf(held, stale), ...changeOf(other, ofOther)] };
}
