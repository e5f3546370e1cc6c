import { HEADERS, WITHOUT_CLIENT } from '@qflow/adapters';
import { groupsOf } from '@qflow/core';
import { footprintIn } from '../../../plan/model/exchange.ts';
import type { Naming } from '../../../plan/model/footprint.ts';
import { withAddress } from '../../../plan/model/invocation.ts';
import { distinctRows, isSameRow, type Row, type Rows } from '../../../plan/model/rows.ts';
import { loginOf, type Value, valuesIn, withHeaders, withLogin, withValues } from '../../../plan/model/values.ts';
import type { Replay } from '../observation.ts';
import type { Sendable } from './test-run.ts';

/** The fields that name an item or prove a right to it, where no row shows that. */
const REFERENCE = /^(id|pk|uuid|slug|code|token|email|username)$|_(id|token)$|[a-z](Id|Token)$/;
/** So many of the newest rows of a table may stand in for one that the test does not touch. */
const MOST_SPARE_ROWS = 20;
/** So many other users of a test are tried as the sender of a borrowed request. */
const MOST_USERS = 2;

export function sendableOf({ test, key, route, invocation }: Sendable): Sendable {
  return { test, key, route, invocation: withAddress(invocation) };
}

/** The entry of another test for the rows of this one, in each way that may work. The likeliest comes first. */
export function borrowed(donor: Replay, own: Replay, rows: Rows): readonly Sendable[] {
  const written = footprintIn(own)
    .written.filter(({ isNew }) => !isNew)
    .map(({ table }) => table);
  const near = followingRows(donor, own, rows, () => false);
  const cautious = followingRows(donor, own, rows, (table) => !written.includes(table));
  const first = inTestOf(own, near);
  const users = own.hasDjango && donor.invocation.kind === 'request' ? MOST_USERS : 0;
  const all = [
    first,
    inTestOf(own, cautious),
    borrowedByNames(donor, own),
    withLogin(first, loginOf(near.invocation)),
    ...Array.from({ length: users }, (_, place) => withHeaders(first, { [HEADERS.user]: String(place) })),
  ];
  return groupsOf(all, bytesOf).map(([one]) => one);
}

/** For values that name no row, such as encoded ids. */
function borrowedByNames(donor: Replay, own: Replay): Sendable {
  const offered = valuesIn(own);
  return inTestOf(
    own,
    withValues(sendableOf(donor), (value) => namesakeOf(value, offered)),
  );
}

const bytesOf = ({ invocation: { url, headers, body } }: Sendable): string =>
  JSON.stringify([url, Object.entries(headers).sort(), body.toString('latin1')]);

/** Gives a request the login and the context of this test. It keeps the headers of its body. */
function inTestOf({ invocation: own }: Replay, sent: Sendable): Sendable {
  if (own.kind === 'request') {
    const headers = Object.entries(own.headers).filter(([name]) => !/^(content-|if-)|idempoten/.test(name));
    return withHeaders(sent, Object.fromEntries(headers));
  }
  return withHeaders(sent, { [HEADERS.token]: own.headers[HEADERS.token], [HEADERS.context]: WITHOUT_CLIENT });
}

/**
 * Each value that names a row gets the value of a row of the same table here. Two rows stay two.
 * @param keeps whether a value of this table stays, where it names a row here too
 */
function followingRows(donor: Replay, own: Replay, rows: Rows, keeps: (table: string) => boolean): Sendable {
  const { namings, written } = footprintIn(donor);
  const touched = footprintIn(own).rows;
  const chosen = new Map<string, Row | undefined>();
  function rowFor({ row: { table, key }, column, value }: Naming): Row | undefined {
    const id = `${table} ${key}`;
    if (chosen.has(id)) return chosen.get(id);
    const same = rows.holding(table, value.text).flatMap((one) => (one.column === column ? one.row : []));
    const spare = distinctRows([...same.slice(0, 1), ...rows.latestIn(table, MOST_SPARE_ROWS)]);
    const isChild = (row: Row): boolean =>
      rows.parentsOf(row).some((parent) => touched.some((one) => isSameRow(one, parent.row)));
    const candidates = [
      ...(keeps(table) ? same : []),
      ...touched.filter((row) => row.table === table),
      ...spare.filter(isChild),
      ...spare,
    ].filter(({ cells }) => cells[column]);
    const isFree = (row: Row): boolean => ![...chosen.values()].some((one) => one && isSameRow(one, row));
    return chosen.set(id, candidates.find(isFree)).get(id);
  }

  // The row on which the donor acts gets the first choice.
  const isWritten = ({ row }: Naming): number => Number(written.some((one) => isSameRow(one, row)));
  const texts = new Map(
    namings
      .toSorted((one, other) => isWritten(other) - isWritten(one))
      .map((naming) => [naming.value.place, rowFor(naming)?.cells[naming.column] ?? naming.value.text]),
  );
  const offered = valuesIn(own);
  return sendableOf(withValues(donor, (value) => texts.get(value.place) ?? namesakeOf(value, offered)));
}

/** For a value that no row holds, such as an encoded id. Two routes may call one item `id` and `card_id`, so the word before it counts first. */
function namesakeOf({ part, name, after }: Value, offered: readonly Value[]): string | undefined {
  if (part === 'header' || name === '' || (part === 'field' && !REFERENCE.test(name))) return undefined;
  const named = offered.filter((one) => one.name !== '' && one.part !== 'header');
  const atSamePlace = named.find((one) => part === 'path' && one.part === 'path' && one.after === after);
  return (atSamePlace ?? named.find((one) => one.name === name))?.text;
}
