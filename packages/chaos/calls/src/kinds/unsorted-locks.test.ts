import { expect, test } from 'vitest';
import { followsSort } from '../instruments/code/plumbing.ts';
import { foreignKeys, statements } from '../testing/replays.ts';
import { unsortedLoopsIn } from './unsorted-locks.ts';

const LINES = 'select item from lines where cart = ?';
const TAKE = 'update stock set left = left - ? where id = ?';

test.each([
  [1, ['begin', `${LINES} order by id`, TAKE, TAKE, 'commit']],
  [0, ['begin', `${LINES} order by lines.item`, TAKE, TAKE, 'commit']],
  [0, ['begin', LINES, 'select id from stock where id in (?) order by id for update', TAKE, TAKE, 'commit']],
  [0, ['begin', LINES, TAKE, 'commit']],
  [0, ['begin', TAKE, TAKE, 'commit']],
  [0, [LINES, TAKE, TAKE]],
])('there are %i unsorted loops in %j', (count, shapes) => {
  expect(unsortedLoopsIn(statements(...shapes), foreignKeys('lines.item stock'))).toHaveLength(count);
});

test.each([
  [true, 'def take(lines):\n  for line in sorted(lines):\n    save(line)'],
  [true, 'async function take(lines) {\n  lines.toSorted(byId);\n  save();'],
  [false, 'def take(resort):\n  for line in resort.lines:\n    save(line)'],
  [false, 'def take(request):\n  order = request.sort_order.lower()\n  save(lines)'],
  [false, 'function take(query) {\n  const key = parseSortKey(query.sort.trim());\n  save();'],
  [false, 'x = sorted(y)\ndef take(lines):\n  save(lines)'],
])('a sort before the last line is %s in %j', (expected, source) => {
  expect(followsSort(source.split('\n'), 3)).toBe(expected);
});
