import { expect, test } from 'vitest';
import { calls } from '../../testing/shorthand.ts';
import { Background } from './background.ts';
import { sortIdleCalls } from './idle.ts';
import { sees } from './timers.ts';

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

test.each([
  ['without an ack are the noise of a timer', true, [700, 2_800], true],
  ['without an ack that have stopped are none', true, [10, 20], false],
  ['with an ack are jobs', false, [700, 2_800], false],
])('deliveries %s', (_, isDurable, timesMs, isNoise) => {
  const trace = at('read events', false, ...timesMs).map((call) => ({
    ...call,
    protocol: 'amqp' as const,
    isBlocking: true,
    isDurable,
  }));
  const background = new Background();
  background.learn(sortIdleCalls(trace, [], 550, 2_900).repeated, trace, 2_900);

  expect(background.isNoise(trace[0]!)).toBe(isNoise);
});

test('a delivery may see a publish, and a heartbeat does not', () => {
  const [publish, ...others] = ['write tasks', 'read queue', 'write beats'].map((shape) => ({
    ...calls(shape)[0]!,
    protocol: 'amqp' as const,
  }));

  expect(others.map((call) => sees(call, publish!))).toEqual([true, false]);
});
