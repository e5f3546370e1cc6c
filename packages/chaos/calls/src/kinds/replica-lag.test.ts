import { expect, test } from 'vitest';
import { calls } from '../testing/shorthand.ts';
import { readsOfOwnWritesIn } from './replica-lag.ts';

test.each([
  [['write laps', 'replica: read laps'], ['read laps']],
  [['begin', 'write laps', 'commit', 'replica: read runners', 'replica: read laps'], ['read laps']],
  [['write laps', 'read laps'], []],
  [['write visits', 'replica: read laps', 'write laps'], []],
  [['write laps', 'replica: read laps', 'replica: write log'], []],
])('%j reads its own writes from a replica with %j', (lines, shapes) => {
  const trace = calls(...lines.map((line) => line.replace('replica: ', '')));
  const events = lines.flatMap((line, place) =>
    line.startsWith('replica: ') ? ({ kind: 'replica-read', timeNs: place - 0.5 } as const) : [],
  );

  expect(readsOfOwnWritesIn(events, trace).map(({ shape }) => shape)).toEqual(shapes);
});
