import { expect, test } from 'vitest';
import type { Borrowing } from '../../../plan/jobs.ts';
import type { Write } from '../../../plan/model/exchange.ts';
import { rowOf } from '../../../testing/exchanges.ts';
import { replayOn, rowsWith } from '../../../testing/replays.ts';
import type { Replay } from '../observation.ts';
import { type Pause, pairsWithBorrowed } from './partners.ts';

const UNSORTED = 'update pages set is_stale = ? where site = ?';
const SORTED = 'update pages set is_stale = ? where id in (select id from pages where site = ? order by id for update)';

const rows = rowsWith({ pages: [{ id: 1 }] });
const changes = [rowOf('pages', { id: 1, is_stale: true }, { id: 1, is_stale: false })];

test.each([
  [1, 'sorts its locks, while the owner does not', UNSORTED, SORTED, 200],
  [1, 'does not sort its locks, while the owner does', SORTED, UNSORTED, 200],
  [0, 'sorts its locks, as the owner does', SORTED, SORTED, 200],
  [0, 'locks another table', UNSORTED, SORTED.replaceAll('pages', 'sites'), 200],
  [0, 'is refused', UNSORTED, SORTED, 409],
])('there are %i pairs with a partner that changes nothing and %s', async (count, _, ofOwner, ofPartner, status) => {
  const own = replayOn(rows, { path: '/index', sql: [ofOwner], changes }) as Replay & Write;
  const replay = { ...replayOn(rows, { path: '/mark', sql: [ofPartner] }), response: { status } } as Replay;
  const pause = { rows, send: async () => ({ replay }), keep: (one: Replay) => one } as unknown as Pause;
  const borrowing = { donor: replay, room: 1 } as unknown as Borrowing;

  expect(await pairsWithBorrowed(own, [borrowing], pause, () => undefined)).toHaveLength(count);
});
