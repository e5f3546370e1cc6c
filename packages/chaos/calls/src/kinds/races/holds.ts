import type { Pair } from '../../cases/subject.ts';
import { type Call, countOf, findsNoMore, hasData, isOneOf } from '../../instruments/trace/call.ts';
import { callsBetweenLocks } from '../../instruments/trace/locks.ts';
import { meets } from '../../instruments/trace/timers.ts';

// Chooses the calls after which a race holds a request. Each hold is one case, so calls that would show the same interleaving get none.
//
// A purchase runs `select card`, `select shop`, `insert log`, `update card`, and its partner writes only `card`. A hold after `select card`
// lets the partner change what has been read, and has the best rank. A hold after `select shop` would show the same race again.

export interface Hold {
  /** The lane that is held after `point`. */
  readonly held: 0 | 1;
  readonly point: Call;
  /** `hold-commit`: the statement has run, and its implicit commit waits. */
  readonly action: 'hold' | 'hold-commit';
  /** The first entry has ended, and its job waits. That job then runs in place of an entry. */
  readonly isBeforeJob?: boolean;
}

export interface PairOutline extends Pick<Pair, 'names' | 'held' | 'isVaried' | 'isAtLimit' | 'isOfReader'> {
  /** The name of its first entry, which need not be the one under test. The names of cases leave it out. */
  readonly first: string;
  /** The calls of each entry when it runs first. */
  readonly calls: readonly [readonly Call[], readonly Call[]];
  /** The calls of each entry when it runs second. */
  readonly callsAsSecond?: readonly (readonly Call[])[];
  /** The second entry needs the reply of the first. */
  readonly follows?: boolean | undefined;
  /** The calls of the second entry while the job of the first waits, and the call with which a timer finds that job. */
  readonly beforeJob?: { readonly second: readonly Call[]; readonly poll: Call | undefined } | undefined;
}

/**
 * How much a hold after this call can show: the lower, the more. Null: the other request finds the same as at another hold.
 * A hold matters after a call that publishes a change, or that touches what the other request writes. Inside a transaction two holds
 * stand for each table: after its last read before the first write, and after that write.
 * @param written the tables and keys that the other request writes
 */
export function rankOfHold(point: Call, calls: readonly Call[], written: ReadonlySet<string>): number | null {
  if (!hasData(point) || findsNoMore(point)) return null;
  const own = calls.filter(({ connection }) => connection === point.connection);
  const place = own.indexOf(point);
  const earlier = own.slice(own.findLastIndex((one, at) => at < place && !one.isInTransaction) + 1, place);
  const tells = (table: string): boolean => {
    if (!point.isInTransaction) return true;
    if (earlier.some(({ writes }) => writes.includes(table))) return false;
    const next = own.slice(place + 1).find((one) => !one.isInTransaction || one.touches.includes(table));
    return point.writes.includes(table) || next?.isInTransaction !== true || next.writes.includes(table);
  };
  const later = calls.slice(calls.indexOf(point) + 1);
  const isBeforeWrite = point.kind === 'read' && later.some(({ isDurable }) => isDurable);
  if (point.touches.some((table) => written.has(table) && tells(table))) return isBeforeWrite ? 0 : 1;
  if (point.isDurable || point.mayWrite) return 1;
  // Views, functions and the memory of the process hide the data that a call depends on.
  const data = calls.filter(hasData);
  const firstWrite = data.findIndex(({ kind }) => kind !== 'read');
  return [data[0], data[firstWrite - 1], data.at(-1)].includes(point) ? 2 : null;
}

/** A single statement is also held before its implicit commit, where the other request writes a table that it touches. */
export function holdsAt(point: Call, calls: readonly Call[], written: ReadonlySet<string>) {
  const after = { action: 'hold', rank: rankOfHold(point, calls, written) } as const;
  const isContested =
    point.canHoldCommit && point.isDurable && !point.isPoll && point.touches.some((table) => written.has(table));
  // A plain update locks every row that it has judged, so the other request only waits.
  const isPlain =
    point.touches.length === 1 && /^(update|delete) /.test(point.shape) && !/\b(select|join)\b/.test(point.shape);
  return isContested ? [after, { action: 'hold-commit', rank: isPlain ? null : 1 } as const] : [after];
}

/** The rank of a hold where only few can run. First the last read before each write, when all checks have passed; then the commits that others follow. */
function briefRankOf({ point, action }: Hold, rank: number | null, all: readonly Call[]): number | null {
  const changes = ({ kind, isEmpty }: Call): boolean => kind === 'write' && !isEmpty;
  const calls = all.filter(hasData);
  const place = calls.indexOf(point);
  const earlier = calls.slice(0, place + 1);
  const later = calls.slice(place + 1);
  const { kind, isDurable, isOfJob, isInTransaction } = point;
  const holdsLocks =
    isInTransaction && earlier.slice(earlier.findLastIndex((call) => call.isDurable) + 1).some(changes);
  if (kind === 'read' && later[0]?.kind === 'write' && !holdsLocks) return earlier.some(changes) ? 1 : 0;
  if (rank === null) return null;
  if (action === 'hold-commit') return 3;
  const precedesCommit = later.some((call) => call.isDurable);
  if (isDurable) return precedesCommit || isOfJob ? 2 : null;
  // Of the other reads, a later one has more checks behind it.
  return precedesCommit ? 2.5 + rank - place / (2 * calls.length) : null;
}

/** An entry without writes is held between two reads of what the other writes. A later read has more checks behind it. */
function rankOfRead(point: Call, calls: readonly Call[], written: ReadonlySet<string>): number | null {
  const reads = calls.filter(({ touches }) => touches.some((table) => written.has(table)));
  return reads.slice(0, -1).includes(point) ? 1 - reads.indexOf(point) / reads.length : null;
}

/** The updates that find no row, and so decide on an insert. They lock nothing, and are checks as a read is. */
const misses = (calls: readonly Call[], written: ReadonlySet<string>): readonly Call[] =>
  calls.filter(({ kind, isEmpty, shape, touches: [table = ''] }, place) => {
    const next = calls.slice(place + 1).find(({ touches }) => touches.includes(table));
    const isMiss = kind === 'write' && isEmpty && shape.startsWith('update ') && written.has(table);
    return isMiss && next?.shape.startsWith('insert ') === true;
  });

type Ranked = Hold & {
  readonly rank: number | null;
  readonly briefRank: number | null;
  readonly isOfJobsLast?: true;
  /** It lies between two locks that the other entry takes in the opposite order, or after the call that decides on a limit or an insert. */
  readonly isDecisive?: boolean;
};

export const writtenBy = (calls: readonly Call[]): ReadonlySet<string> =>
  new Set(calls.flatMap(({ writes }) => writes));

/** Every hold of a pair. */
export function holdsIn(pair: PairOutline): readonly Ranked[] {
  const { held: lanes, calls, callsAsSecond, follows, isVaried, isAtLimit, isOfReader, beforeJob } = pair;
  const plain = lanes.flatMap((held) => {
    const own = calls[held];
    const written = writtenBy(calls[held === 0 ? 1 : 0]);
    // A count in memory may follow that read, and stop the other entry at every later hold.
    const check =
      isAtLimit &&
      callsAsSecond?.[1]?.findLast(({ kind, touches }) => kind === 'read' && touches.some((one) => written.has(one)));
    const decisive = [
      ...callsBetweenLocks(own, calls[held === 0 ? 1 : 0]),
      ...(check ? [check] : []),
      ...misses(own, written),
    ];
    const isFirstLock = (point: Call) =>
      isVaried && hasData(point) && point.occurrence === 1 && countOf(point, own) > 1;
    return own
      .filter(({ isOfJob }) => isOfJob || !follows)
      .flatMap((point) =>
        holdsAt(point, own, written).map(({ action, rank }) => ({
          held,
          point,
          action,
          rank: rank ?? (isFirstLock(point) && action === 'hold' ? 1 : null),
          briefRank: isOfReader ? rankOfRead(point, own, written) : briefRankOf({ held, point, action }, rank, own),
          ...(action === 'hold' && isOneOf(point, decisive) && { isDecisive: true }),
        })),
      );
  });
  if (beforeJob === undefined) return plain;
  const { second, poll } = beforeJob;
  const job = calls[0].filter(({ isOfJob, isBlocking }) => isOfJob && !isBlocking);
  const holdOf = (held: 0 | 1, point: Call, rank: number | null) =>
    ({ held, point, rank, briefRank: rank, action: 'hold', isBeforeJob: held === 1, isOfJobsLast: true }) as const;
  return [
    ...plain,
    ...second
      .filter((point) => meets(point, job) && (point !== second.findLast(hasData) || !point.isDurable))
      .map((point) => holdOf(1, point, rankOfHold(point, second, writtenBy(job)))),
    // A read that finds rows in every tick is in no trace.
    ...(poll !== undefined && countOf(poll, job) === 0 ? [holdOf(0, poll, 0)] : []),
  ];
}
