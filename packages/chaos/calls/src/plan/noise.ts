import { groupsOf } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import { uniqBy } from 'es-toolkit';
import { isNumber, keysOf, withoutKeys } from '../instruments/effects/amounts.ts';
import { columnName, tableOf } from '../instruments/effects/names.ts';
import { isStamp, type Noise } from '../instruments/effects/noise.ts';
import { jsonIn } from '../instruments/http/message.ts';
import type { Change } from '../instruments/state/stores.ts';
import { isAmong } from '../instruments/trace/call.ts';
import type { Statement } from '../instruments/trace/statement.ts';
import { changedCells, isTime } from './effects.ts';
import type { Exchange } from './model/exchange.ts';
import { type Seen, sessionsIn } from './sessions.ts';

// The statements of all endpoints tell which writes may be noise, and the rows of a few requests then have to confirm it.
// In doubt a write counts as data, since noise fails no run.

/** Of reads that set a stamp, and of resources that write to a log. */
const MANY = 3;
/** A statement that sets more columns saves a whole row. */
const MOST_STAMPED_COLUMNS = 3;
/** A row with such a column may wait for a worker. This guess only takes the role of a log away, and never gives it. */
const FOR_LATER = /stat(e|us)|attempt|tries|processed|publish|sent|deliver|locked|run_?at/i;
/** So may a row in which such a column is still empty. */
const TIME_COLUMN = /_(at|on)$|At$/;

/** The statements of one request. */
export interface Use {
  readonly endpoint: string;
  readonly isRead: boolean;
  readonly statements: readonly Statement[];
}

type Row = Readonly<Record<string, unknown>>;

const rowIn = (text: string | undefined): Row => Object(text?.startsWith('{') ? jsonIn(text) : undefined);
const writtenBy = ({ statements }: Use) => [...new Set(statements.flatMap(({ verb, writes }) => (verb ? writes : [])))];
const editedBy = (use: Use): readonly string[] =>
  writtenBy(use).filter(
    (table) => use.statements.find(({ verb, writes }) => verb && writes.includes(table))!.verb === 'changes',
  );
const assignedIn = ({ shape }: Statement): readonly string[] =>
  [...shape.replace(/ where .*/, '').matchAll(/(\w+) = /g)].map(([, column]) => column!.toLowerCase());

/** How all endpoints together use the stores. */
export class Usage {
  /** One for each endpoint that calls a store. */
  readonly #uses: readonly Use[];
  /** The updates that many reads make, or most endpoints. */
  readonly #commonUpdates: readonly Statement[];

  constructor(requests: readonly Use[]) {
    const calling = requests.filter(({ statements }) => statements.length > 0);
    this.#uses = groupsOf(calling, ({ endpoint }) => endpoint).map((same) => ({
      ...same[0],
      statements: [
        ...new Map(
          same.flatMap(({ statements }) => statements.map((one) => [`${one.verb} ${one.shape}`, one] as const)),
        ).values(),
      ],
    }));
    const updates = this.#uses.flatMap(({ isRead, statements }) =>
      statements.filter(({ verb }) => verb === 'changes').map((statement) => ({ isRead, statement })),
    );
    const isCommon = (same: typeof updates): boolean =>
      same.filter(({ isRead }) => isRead).length >= MANY ||
      (same.length >= MANY && same.length > this.#uses.length / 2);
    this.#commonUpdates = groupsOf(updates, ({ statement }) => statement.shape)
      .filter(isCommon)
      .map(([first]) => first.statement);
  }

  /** Whether many reads make this update, or most endpoints, as with a stamp. */
  isCommonUpdate({ shape }: Statement): boolean {
    return this.#commonUpdates.some((one) => one.shape === shape);
  }

  /** The noise among the changes of these requests. */
  noiseIn(exchanges: readonly Seen[]): Noise {
    const stamps = exchanges.flatMap(({ changes }) => changes.flatMap((change) => this.#stampsIn(change)));
    const added = exchanges.flatMap(({ changes }) =>
      changes.filter(isNewRow).map((entry) => ({
        entry,
        isVersion: changes.some((one) => isCopyOf(entry, one)),
        hasAmount: hasAmount(entry, changes),
      })),
    );
    const logs = groupsOf(added, ({ entry }) => entry.table).filter((all) => {
      const { table } = all[0].entry;
      const entries = all.map(({ entry }) => entry);
      if (this.#isAddedUp(table)) return false;
      return (
        all.some(({ isVersion }) => isVersion) || (!all.some((one) => one.hasAmount) && this.#isLog(table, entries))
      );
    });
    const counts = exchanges.flatMap(({ changes }) => changes.flatMap((change) => this.#countsIn(change)));
    return {
      stamps: uniqBy(stamps, (one) => JSON.stringify(one)),
      logs: logs.map(([first]) => first.entry.table),
      sessions: sessionsIn(exchanges),
      counts: uniqBy(counts, (one) => JSON.stringify(one)),
      edited: [...new Set(this.#uses.flatMap(editedBy))],
    };
  }

  /** Whether a request changes nothing but stamps. */
  onlyStamps(exchange: Pick<Exchange, 'changes'>): boolean {
    const noise = this.noiseIn([exchange]);
    const isOnlyStamp = (change: Change): boolean => {
      const columns = changedCells(change).map(({ column }) => columnName(column));
      return (columns.length > 0 ? columns : ['']).every((one) =>
        isStamp(noise, tableOf({ subject: change.table }), one),
      );
    };
    return noise.stamps.length > 0 && exchange.changes.every((one) => one.expires !== undefined || isOnlyStamp(one));
  }

  /** A common update that sets a time. A counter beside that time stays data. */
  #stampsIn(change: Change): Noise['stamps'] {
    const table = tableOf({ subject: change.table });
    const updates = this.#commonUpdates.filter(({ writes }) => isAmong(table, writes));
    if (updates.length === 0 || change.after === undefined) return [];
    const cells = changedCells(change);
    if (traitsOf(change.protocol).usuallyCaches) {
      const values = change.after.startsWith('{') ? Object.values(rowIn(change.after)) : [change.after];
      return values.every((value) => isTime(String(value))) ? [{ table }] : [];
    }
    return updates.flatMap((update) => {
      const assigned = assignedIn(update);
      const own = cells.filter(({ column }) =>
        assigned.length > 0 ? assigned.includes(column.toLowerCase()) : update.shape.includes(column),
      );
      if (Math.max(assigned.length, own.length) > MOST_STAMPED_COLUMNS || !own.some(({ holdsTime }) => holdsTime))
        return [];
      return own.filter(({ step }) => Number.isNaN(step)).map(({ column }) => ({ table, column: columnName(column) }));
    });
  }

  /** A common update that raises a column by one counts requests, as a rate limiter does. */
  #countsIn(change: Change): NonNullable<Noise['counts']> {
    const table = tableOf({ subject: change.table });
    const updates = this.#commonUpdates.filter(({ writes }) => isAmong(table, writes));
    const isAssigned = (column: string): boolean =>
      updates.map(assignedIn).some((all) => all.length <= MOST_STAMPED_COLUMNS && all.includes(column.toLowerCase()));
    const cells = updates.length === 0 ? [] : changedCells(change);
    return cells.flatMap(({ column, step }) => (step === 1 && isAssigned(column) ? { table, column } : []));
  }

  #isLog(table: string, entries: readonly Change[]): boolean {
    if (mayWaitForWorker(entries.map(({ after }) => rowIn(after)))) return false;
    const writers = this.#uses.filter((use) => isAmong(table, writtenBy(use)));
    const verbsOf = ({ statements }: Use) =>
      statements.flatMap(({ verb, writes }) => (verb && isAmong(table, writes) ? verb : []));
    // A request may complete the entry that it has just added.
    const appends = (use: Use): boolean => verbsOf(use)[0] === 'adds' && !verbsOf(use).includes('removes');
    // A request that writes nothing else keeps its data there.
    if (!writers.every((use) => appends(use) && writtenBy(use).length > 1)) return false;
    // A request that first looks for its row makes it lazily, and a second such row is damage.
    const looksFirst = ({ statements }: Use): boolean =>
      statements.find(({ touches }) => isAmong(table, touches))?.verb === undefined;
    const onlyAppend = writers.filter((use) => !verbsOf(use).includes('changes') && !looksFirst(use));
    if (resourcesAmong(onlyAppend) >= MANY) return true;
    return this.#statementsOn(table).every(({ verb }) => verb === 'adds') && entries.every(tellsOnlyWhatAndWhen);
  }

  #isAddedUp(table: string): boolean {
    return this.#statementsOn(table).some(({ verb, shape }) => verb === undefined && /\$?\b(sum|avg)\b/.test(shape));
  }

  #statementsOn(table: string): readonly Statement[] {
    return this.#uses.flatMap(({ statements }) => statements.filter(({ touches }) => isAmong(table, touches)));
  }
}

const isNewRow = ({ before, protocol, expires }: Change): boolean =>
  before === undefined && expires === undefined && traitsOf(protocol).hasTransactions;

/** The resource of an endpoint is the table that it shares with the fewest others. */
function resourcesAmong(writers: readonly Use[]): number {
  const written = writers.map(writtenBy);
  const countOf = (table: string): number => written.filter((tables) => tables.includes(table)).length;
  return new Set(written.map((tables) => tables.sort().sort((one, other) => countOf(one) - countOf(other))[0])).size;
}

const stepsIn = (changes: readonly Change[]): readonly number[] =>
  changes.flatMap(changedCells).map(({ step }) => Math.abs(step));

/** Any number may be the amount of a ledger, unless it is a time, a key of its own row, or the key of a row that the request writes. */
function hasAmount(entry: Change, changes: readonly Change[]): boolean {
  const numbers = Object.values(rowIn(entry.after))
    .map(String)
    .filter((value) => isNumber(value) && !isTime(value));
  const others = changes.filter((one) => one !== entry);
  const own = withoutKeys(numbers, keysOf(entry));
  const moved = stepsIn(others);
  if (own.some((one) => moved.includes(Math.abs(Number(one))))) return true;
  return withoutKeys(own, others.flatMap(keysOf)).length > 0;
}

/** A flag that every entry begins without is there for somebody to set. */
function mayWaitForWorker(rows: readonly Row[]): boolean {
  return Object.keys(rows[0] ?? {}).some(
    (column) =>
      FOR_LATER.test(column) ||
      rows.every((row) => row[column] === false || (row[column] === null && TIME_COLUMN.test(column))),
  );
}

/** A row that refers to nothing, and holds only a time and plain words, gives no one anything to act on. */
function tellsOnlyWhatAndWhen({ key, after, references = [] }: Change): boolean {
  const row = rowIn(after);
  const cells = Object.values(row).flatMap((value) => (value === null ? [] : String(value)));
  const others = withoutKeys(
    cells,
    cells.filter((one) => key.match(/[\w-]+/g)?.includes(one)),
  );
  return (
    references.every((column) => row[column] === null) &&
    others.some(isTime) &&
    others.every((value) => isTime(value) || /^[a-z_]+$/.test(value))
  );
}

/** A table of versions copies each column of a row that the request writes, also its key, and has a key of its own. */
function isCopyOf(entry: Change, original: Change): boolean {
  if (original.table === entry.table || original.key === entry.key || original.service !== entry.service) return false;
  const copy = rowIn(entry.after);
  const cells = Object.entries(rowIn(original.after ?? original.before));
  const further = Object.keys(copy).filter((column) => !cells.some(([own]) => own === column));
  // A ledger also has the amount by which the row has changed. A step of one may as well be a kind of operation.
  const isStep = (value: unknown): boolean =>
    stepsIn([original]).some((step) => step > 1 && step === Math.abs(Number(value)));
  return (
    cells.length > 1 &&
    further.length > 0 &&
    cells.every(([column, value]) => column in copy && JSON.stringify(copy[column]) === JSON.stringify(value)) &&
    !further.some((column) => FOR_LATER.test(column) || isStep(copy[column]))
  );
}
