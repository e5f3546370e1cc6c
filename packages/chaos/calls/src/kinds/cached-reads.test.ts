import { expect, test } from 'vitest';
import { Masks } from '../instruments/effects/masks.ts';
import type { Call } from '../instruments/trace/call.ts';
import { judge } from '../judge/judge.ts';
import { calls, read } from '../testing/shorthand.ts';
import { commitsAround } from './cached-reads.ts';

/** A name with a colon is a key of Redis. */
const withRedis = (...shapes: readonly string[]) =>
  calls(...shapes).map((call): Call => (call.shape.includes(':') ? { ...call, protocol: 'redis' } : call));

test.each([
  [['begin', 'write seats', 'write clubs:#', 'commit'], ['commit']],
  [
    ['write log', 'write clubs:#', 'write seats', 'write people'],
    ['write seats', 'write people'],
  ],
  [['write log', 'write seats', 'write clubs:#'], ['write seats']],
  [['write visits:#', 'write seats'], []],
  [['read clubs:#', 'write seats'], []],
])('%j is held before %j', (shapes, held) => {
  expect(commitsAround(withRedis(...shapes), ['clubs:#']).map(({ shape }) => shape)).toEqual(held);
});

const lineOf = (body: object, status?: number) => new Masks().linesOf([read(body, status)])[0];
const sound = { before: lineOf({ seats: 0 }), after: lineOf({ seats: 1 }), afterWriteAlone: lineOf({ seats: 1 }) };
const isStale = (found: typeof sound.before, reads: typeof sound): boolean =>
  judge({ of: 'cached-read', found, ...reads }).length > 0;

test.each([
  ['the old value', true, lineOf({ seats: 0 })],
  ['the new value', false, lineOf({ seats: 1 })],
  ['the new value beside a further field', false, lineOf({ seats: 1, isCached: true })],
  ['an error', false, lineOf({ seats: 0 }, 500)],
])('that a read with %s is stale is %s', (_, expected, found) => {
  expect(isStale(found, sound)).toBe(expected);
});

test('a cache that is stale without a race too is no finding of this kind', () => {
  expect(isStale(sound.before, { ...sound, after: sound.before })).toBe(false);
});
