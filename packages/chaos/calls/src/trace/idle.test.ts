import { expect, test } from 'vitest';
import { calls } from '../testing/shorthand.ts';
import { sortIdleCalls } from './idle.ts';

const at = (shape: string, isEmpty: boolean, ...timesMs: number[]) =>
  timesMs.map((ms) => ({ ...calls(shape)[0]!, isEmpty, startNs: ms * 1e6 }));

test.each([
  ['a heartbeat', at('write beats', false, 100, 550, 1_000), ['write beats'], undefined],
  ['two late jobs', at('write files', false, 600, 1_000), [], 'write files'],
  ['jobs that have ended', at('write files', false, 400, 500, 600, 700), [], 'write files'],
  ['one tick of a slow timer', at('read jobs', true, 700, 710), [], 'read jobs'],
  [
    'the backlog of a poller',
    [...at('read jobs', false, 10), ...at('write jobs', false, 20, 300, 600), ...at('read jobs', true, 700, 1_000)],
    ['read jobs'],
    undefined,
  ],
])('%s', (_, trace, shapes, awaited) => {
  const { repeated, single } = sortIdleCalls(trace, [], 550, 1_100);

  expect([...new Set(repeated.map(({ shape }) => shape))]).toEqual(shapes);
  expect(single?.shape).toBe(awaited);
});
