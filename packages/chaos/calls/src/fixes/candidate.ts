import type { FixChange, Repair } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import { difference, uniq, uniqBy } from 'es-toolkit';
import type { CaseRequest } from '../cases/case.ts';
import { type Call, countOf, isSame } from '../instruments/trace/call.ts';
import { isStatement } from '../instruments/trace/statement.ts';

/** One change of one request, at a call. */
export interface Change {
  readonly kind: FixChange['kind'];
  readonly lane: 0 | 1;
  readonly request: CaseRequest;
  readonly call: Call;
  /** Of a transaction. */
  readonly last?: Call;
  /** Of a transaction around all writes: it may leave out those at its ends. */
  readonly mayShrink?: true;
  /** Of a lock: the last write that it protects. */
  readonly write?: Call;
  /** Of an index. */
  readonly columns?: readonly string[];
}

/** A repair that is worth a try. */
export interface Candidate {
  /** Its kind and its table. One fix has the same in all cases of its finding. */
  readonly name: string;
  readonly changes: readonly Change[];
}

export const isSql = ({ protocol }: Call): boolean =>
  traitsOf(protocol).hasTransactions && !traitsOf(protocol).storesDocuments;

export const callsBetween = ({ calls }: CaseRequest, first: Call, last: Call): readonly Call[] =>
  calls.slice(calls.indexOf(first), calls.indexOf(last) + 1);

export function areInOneTransaction(request: CaseRequest, first: Call, last: Call): boolean {
  const own = callsBetween(request, first, last).filter(({ connection }) => connection === first.connection);
  return own.includes(last) && own.every(({ isInTransaction }) => isInTransaction);
}

/** The calls of the transaction that a call is in, with its BEGIN and its end. Outside a transaction, that is the call alone. */
export function transactionOf({ calls }: CaseRequest, call: Call): readonly Call[] {
  const own = calls.filter(({ connection, to }) => connection === call.connection && to === call.to);
  const place = own.indexOf(call);
  const start = own.findLastIndex((one, at) => at < place && !one.isInTransaction) + 1;
  const end = own.findIndex((one, at) => at >= place && !one.isInTransaction);
  return own.slice(start, end < 0 ? undefined : end + 1);
}

export const firstStatementBeside = (request: CaseRequest, call: Call): Call =>
  transactionOf(request, call).find(isStatement)!;

/** Whether its request has an open transaction on another connection meanwhile. */
function isBesideTransaction({ calls }: CaseRequest, call: Call): boolean {
  const others = calls
    .slice(0, calls.indexOf(call))
    .filter((one) => one.to === call.to && one.connection !== call.connection);
  return uniqBy(others.toReversed(), ({ connection }) => connection).some(({ isInTransaction }) => isInTransaction);
}

/** A second transaction beside an open one would need a second connection, and would not be undone with the first. */
export function transactionAround(request: CaseRequest, lane: 0 | 1, first: Call, last: Call): Change {
  if (!isBesideTransaction(request, first)) return { kind: 'transaction', lane, request, call: first, last };
  const beside = callsBetween(request, first, last).filter(
    (call) => isStatement(call) && isBesideTransaction(request, call),
  );
  return { kind: 'open-transaction', lane, request, call: first, last: beside.at(-1)! };
}

/** Such a repair lets both requests of a race run, and gives the loser an error. */
export const refusesLoser = ({ changes }: Candidate): boolean =>
  changes.some(({ kind }) => kind === 'unique-index' || kind === 'serializable');

/**
 * The same repair for the requests of another case. Undefined where it does not apply to them, or where the proxy would change a request
 * that the repair has no line for: a proxy knows only shapes.
 */
export function carriedOver({ name, changes }: Candidate, requests: readonly CaseRequest[]): Candidate | undefined {
  const own = requests.flatMap((request, lane) =>
    changes.flatMap((change): Change | [] => {
      const find = (wanted: Call | undefined) => wanted && request.calls.find((one) => isSame(one, wanted));
      const [call, last] = [find(change.call), find(change.last)];
      if (change.request.name !== request.name || call === undefined || (change.last && !last)) return [];
      return { ...change, lane: lane === 0 ? 0 : 1, request, call, ...(last && { last }) };
    }),
  );
  const shapes = own.flatMap(({ kind, call }) => (kind === 'unique-index' ? [] : call.shape));
  const isSerializable = own.some(({ kind }) => kind === 'serializable');
  const isChangedUnasked = (request: CaseRequest): boolean =>
    !own.some((one) => one.request === request) &&
    (isSerializable || request.calls.some(({ shape }) => shapes.includes(shape)));
  return own.length === 0 || requests.some(isChangedUnasked) ? undefined : { name, changes: own };
}

/** The part of a candidate that the proxies carry out. */
export function repairOf({ changes }: Candidate): Repair {
  const transactions = changes.flatMap(({ kind, request, call, last }) => {
    if (last === undefined || kind === 'open-transaction' || areInOneTransaction(request, call, last)) return [];
    const occurrence = countOf(last, callsBetween(request, call, last));
    return { first: call.shape, last: { shape: last.shape, occurrence } };
  });
  // A proxy cannot tell two requests apart that begin with the same statement, so their transactions end with their responses.
  const isAmbiguous = (one: (typeof transactions)[number]): boolean =>
    transactions.some(({ first, last }) => first === one.first && JSON.stringify(last) !== JSON.stringify(one.last));
  return {
    locks: changes.flatMap(({ kind, call }) => (kind === 'lock' ? call.shape : [])),
    transactions: transactions.map((one) => (isAmbiguous(one) ? { first: one.first } : one)),
    later: laterShapesOf(changes),
    joinsOpenTransactions: changes.some(({ kind }) => kind === 'open-transaction'),
    isSerializable: changes.some(({ kind }) => kind === 'serializable'),
  };
}

/** The statements that a request sends only after its transaction. */
function laterShapesOf(changes: readonly Change[]): readonly string[] {
  const shapesOf = (calls: readonly Call[]) => calls.filter(isStatement).map(({ shape }) => shape);
  const ends = changes.flatMap(({ request: { calls }, last }) => (last ? { calls, end: calls.indexOf(last) + 1 } : []));
  return difference(
    uniq(ends.flatMap(({ calls, end }) => shapesOf(calls.slice(end)))),
    ends.flatMap(({ calls, end }) => shapesOf(calls.slice(0, end))),
  );
}
