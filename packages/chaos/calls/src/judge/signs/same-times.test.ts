import { expect, test } from 'vitest';
import type { Fact } from '../../instruments/effects/facts.ts';
import { Masks } from '../../instruments/effects/masks.ts';
import { added, row } from '../../testing/shorthand.ts';
import { sameTimesIn } from './same-times.ts';

const DAY = 86_400;
const start = Date.now();
const at = (seconds: number) => new Date(start + seconds * 1_000).toISOString();
const asRows = (times: readonly string[]) => times.map((starts) => added('visits', { starts }));

/** @param runs the seconds of a race, and then of the serial runs, as in `0 0, 0 60` */
function found(runs: string, { factsOf = asRows, lastsMs = 50, ignore = [] as string[] } = {}) {
  const [race, ...serial] = runs.split(', ').map((run) => ({
    name: 'A, then B',
    lines: new Masks(ignore).linesOf(factsOf(run.split(' ').map((seconds) => at(Number(seconds))))),
    calls: [{ startNs: 0, endNs: lastsMs * 1e6 }],
  }));
  return sameTimesIn(race!, serial).length > 0;
}

test.each([
  ['one slot twice', '9000 9000, 1800 3600, 5400 7200', true],
  ['one slot that counts from the present', '62 62.03, 60 120, 61 121', true],
  ['two slots', '9000 10800, 1800 3600, 5400 7200', false],
  ['stamps', '2 2, 0 0.02, 1 1.02', false],
  ['expiries whose second has turned in each serial run', '904 904, 900 901, 902 903', false],
  ['dates around midnight', `${2 * DAY} ${2 * DAY}, ${DAY} ${2 * DAY}, ${2 * DAY} ${2 * DAY}`, false],
  ['jitter', '900 900, 700 1300, 400 1100', false],
  ['slots after a fresh deployment', '5400 5400, 5400 7200, 1800 3600', true],
  ['slots around a break', '20800 20800, 1800 3600, 5400 19000', true],
])('%s', (_, runs, isFound) => {
  expect(found(runs)).toBe(isFound);
});

test.each<[string, (times: readonly string[]) => Fact[]]>([
  ['changed rows', (times) => times.map((starts) => row('visits', { starts: null }, { starts }))],
  ['a list in one document', (times) => [row('rooms', { slots: [at(-DAY)] }, { slots: [at(-DAY), ...times] })]],
  ['times of day', (times) => asRows(times.map((time) => time.slice(11, 19)))],
  ['numbers', (times) => asRows(times.map((time) => String(Date.parse(time))))],
])('a time that is given twice shows in %s', (_, factsOf) => {
  expect(found('9000 9000, 1800 3600, 5400 7200', { factsOf })).toBe(true);
});

test('the expiries of slow requests, and ignored columns, may be equal', () => {
  const runs = '1200 1200, 900 960, 1020 1080';

  expect([found(runs), found(runs, { lastsMs: 40_000 }), found(runs, { ignore: ['visits.starts'] })]).toEqual([
    true,
    false,
    false,
  ]);
});
