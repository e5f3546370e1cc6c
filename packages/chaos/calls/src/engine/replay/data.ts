import { KEYLESS } from '@qflow/protocols/readers';
import type { Data, UsedRow } from '../../cases/data.ts';
import type { Entry, Origin } from '../../instruments/harness/entry.ts';
import { isStartedByRun } from '../../instruments/state/dependencies.ts';
import { isAmong, plainTable } from '../../instruments/trace/call.ts';
import type { Write } from '../../plan/model/exchange.ts';
import { conditionWordsOf, footprintOf, type Naming } from '../../plan/model/footprint.ts';
import { withAddress } from '../../plan/model/invocation.ts';
import { distinctRows, isSameRow, type Row, Rows } from '../../plan/model/rows.ts';
import { freshOf, withValues } from '../../plan/model/values.ts';
import { editedOrigin } from '../origins/edited.ts';
import type { Replayable } from './replayable.ts';
import type { Replayer } from './replayer.ts';

/** Describes the rows that a recorded write meets. It sends no request. */
export async function dataOf(recording: Replayable, replayer: Replayer, write: Write): Promise<Data> {
  const { application } = recording.instruments;
  const { origin } = replayer.entryOf(write);
  const { invocation, route, calls, changes } = write;
  const all = recording.rows ?? (await rowsAt(origin, recording));
  const { namings, rows } = write.footprint ?? footprintOf({ invocation, route }, calls, changes, all);
  const read = calls.flatMap(({ kind, touches }) => (kind === 'read' ? touches.map(plainTable) : []));
  const only = [...new Set(read)].map((table) => all.latestIn(table, 2)).filter(({ length }) => length === 1);

  function freshFor({ value }: Naming): Entry | undefined {
    const takesBytes = invocation.kind === 'request' || invocation.kind === 'handler' || invocation.address;
    // In a service of others, another value may name data that the run has not made.
    const isAllOwn = application.services.every((service) => isStartedByRun(service, application));
    if (!takesBytes || !isAllOwn) return undefined;
    const fresh = withValues({ invocation: withAddress(invocation), route }, ({ part, text }) =>
      part !== 'header' && text === value.text ? freshOf(text) : undefined,
    );
    return replayer.variantOf(write, fresh.invocation);
  }

  function describe(row: Row): UsedRow {
    const words = calls.flatMap((call) => (isAmong(row.table, call.touches) ? conditionWordsOf(call) : []));
    const askedColumns = Object.keys(row.cells).filter((column) => words.includes(column.toLowerCase()));
    const isOnlyChildBy = (column: string): boolean =>
      column in row.cells &&
      all.holding(row.table, row.cells[column]!).filter((one) => one.column === column).length === 1;
    const naming = namings.find((one) => isSameRow(one.row, row));
    return {
      ...row,
      cells: { ...row.cells, ...all.flagsOf(row) },
      askedColumns,
      onlyChildBy: all.referencesIn(row.table).filter(isOnlyChildBy),
      children: all.childrenOf(row).map((child) => child.row.table),
      naming: naming && { column: naming.column, isHeader: naming.value.part === 'header', fresh: freshFor(naming) },
    };
  }

  return {
    // A rewind gives a row without a primary key another key.
    rows: distinctRows([...rows, ...only.flat()])
      .filter(({ key }) => !key.startsWith(KEYLESS))
      .map(describe),
    originAfter: (edits) => editedOrigin(origin, recording.timeline, edits),
  };
}

async function rowsAt(origin: Origin, { instruments: { stores } }: Replayable): Promise<Rows> {
  await origin.restore([]);
  await stores.mark();
  return new Rows(stores.tables(), stores.foreignKeys);
}
