import { expect, test } from 'vitest';
import type { Sample } from './sample.ts';
import { keepsRefusing, steadiness } from './steadiness.ts';

/** One character a second: `+` served, `!` refused at once, `-` timed out, `?` still open. */
function after<Found>(seconds: string, judge: (...given: Parameters<typeof steadiness>) => Found) {
  const samples = Array.from({ length: 10 * seconds.length }, (_, place): Sample => {
    const sign = seconds[Math.floor(place / 10)];
    return { kind: 'writes', atMs: 100 * place, isServed: sign === '?' ? null : sign === '+', isPrompt: sign === '!' };
  });
  return judge(samples, 1_000 * seconds.length, { forMs: 2_000, withinMs: 3_000, baselineShare: 1, nodes: [] });
}

test.each([
  ['+', null],
  ['+?+', null],
  ['++', { afterMs: 0 }],
  ['!!!++', { afterMs: 3_000 }],
  ['+!++', null],
  ['+!++++', { afterMs: 2_000 }],
])('service "%s" is judged as %j', (seconds, found) => {
  expect(after(seconds, steadiness)).toEqual(found);
});

test.each([
  ['+!+!', true],
  ['+-+-', false],
  ['!!!!', false],
])('service "%s" is not steady; that it is more than lateness is %s', (seconds, isRefusal) => {
  expect(after(seconds, steadiness)).toMatchObject({ isRefusal });
});

test.each([
  ['!!!!', true],
  ['-!-!', true],
  ['----', false],
  ['!!!--', false],
  ['!!!', null],
])('that prompt errors alone spoil the service "%s" is %s', (seconds, isRefusal) => {
  expect(after(seconds, keepsRefusing)).toBe(isRefusal);
});
