import { groupsOf } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import { isIdColumn } from '../instruments/effects/facts.ts';
import { columnName, isNamedAmount, tableOf } from '../instruments/effects/names.ts';
import { isStamp, type Noise } from '../instruments/effects/noise.ts';
import { jsonIn } from '../instruments/http/message.ts';
import type { Change } from '../instruments/state/stores.ts';
import { isAmong } from '../instruments/trace/call.ts';
import type { Statement } from '../instruments/trace/statement.ts';
import { changedCells, isTime } from './effects.ts';
import type { Exchange } from './model/exchange.ts';

// The statements of all endpoints tell which writes may be noise, and the rows of a few requests then have to confirm it.
// In doubt a write counts as data, since noise fails no run.

/** Of reads that set a stamp, and of resources that write to a log. */
const MANY = 3;
/** A statement that sets more columns saves a whole row. */
const MOST_STAMPED_COLUMNS = 3;
/** A row with such a column waits for a worker. */
const FOR_LATER = /stat(e|us)|attempt|tries|processed|publish|sent|deliver|locked|run_?at/i;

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
  noiseIn(exchanges: readonly Pick<Exchange, 'changes'>[]): Noise {
    const stamps = exchanges.flatMap(({ changes }) => changes.flatMap((change) => this.#stampsIn(change)));
    const added = exchanges.flatMap(({ changes }) =>
      changes.filter(isNewRow).map((entry) => ({ entry, isVersion: changes.some((one) => isCopyOf(entry, one)) })),
    );
    const logs = groupsOf(added, ({ entry }) => entry.table).filter((all) => {
      const { table } = all[0].entry;
      const rows = all.map(({ entry }) => rowIn(entry.after));
      return !this.#isAddedUp(table) && (all.some(({ isVersion }) => isVersion) || this.#isLog(table, rows));
    });
    return {
      stamps: groupsOf(stamps, (one) => JSON.stringify(one)).map(([first]) => first),
      logs: logs.map(([first]) => first.entry.table),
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

  #isLog(table: string, rows: readonly Row[]): boolean {
    if (rows.some((row) => hasAmount(row) || Object.keys(row).some((one) => FOR_LATER.test(one)))) return false;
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
    return this.#statementsOn(table).every(({ verb }) => verb === 'adds') && rows.every(tellsOnlyWhatAndWhen);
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

const isNumber = (value: unknown): boolean => typeof value !== 'boolean' && /^-?\d+(\.\d+)?$/.test(String(value));

/** Any number may be the amount of a ledger, unless it is an id or a time. */
const hasAmount = (row: Row): boolean =>
  Object.entries(row).some(
    ([column, value]) => isNamedAmount(column) || (isNumber(value) && !isIdColumn(column) && !isTime(String(value))),
  );

/** A row that refers to nothing, and holds only a time and plain words, gives no one anything to act on. */
function tellsOnlyWhatAndWhen({ id, ...row }: Row): boolean {
  const cells = Object.entries(row).filter(([, value]) => value !== null);
  const others = cells.filter(([, value]) => !isTime(String(value)));
  return (
    others.length < cells.length &&
    others.every(([column, value]) => !isIdColumn(column) && /^[a-z_]+$/.test(String(value)))
  );
}

/** A table of versions copies each column of a row that the request writes, also its key, and has a key of its own. */
function isCopyOf(entry: Change, original: Change): boolean {
  if (original.table === entry.table || original.key === entry.key || original.service !== entry.service) return false;
  const copy = rowIn(entry.after);
  const cells = Object.entries(rowIn(original.after ?? original.before));
  const further = Object.keys(copy).filter((column) => !cells.some(([own]) => own === column));
  return (
    cells.length > 1 &&
    further.length > 0 &&
    !further.some((column) => isNamedAmount(column) || FOR_LATER.test(column)) &&
    cells.every(([column, value]) => column in copy && JSON.stringify(copy[column]) === JSON.stringify(value))
  );
}
