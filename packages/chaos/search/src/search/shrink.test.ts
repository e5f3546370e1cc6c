import { expect, test } from 'vitest';
import { describeScenario, type Scenario, type Step } from './scenario.ts';
import { shrink } from './shrink.ts';

const step = (kind: string, more: Partial<Step> = {}): Step => ({ fault: { kind }, gapMs: 0, forMs: 500, ...more });
const steps = [
  step('pause', { quiet: true }),
  step('latency'),
  step('slow', { overlaps: true }),
  step('crash', { log: 'saving' }),
];
const scenario: Scenario = { base: 'a/b', seed: 1, nodes: 3, steps };
const shrunk = async (fails: (faults: string) => boolean, isOver = () => false) =>
  describeScenario(await shrink(scenario, async (candidate) => fails(describeScenario(candidate)), isOver));

test('keeps the faults and the moment that the failure needs', async () => {
  expect(await shrunk((faults) => /pause.*saving/.test(faults))).toBe('pause, crash at "saving"');
});

test('shrinks a failure that comes in every other run, and keeps its moment', async () => {
  let runs = 0;
  expect(await shrunk((faults) => faults.includes('crash') && ++runs % 2 === 0)).toBe('crash at "saving"');
});

test('never lets a fault overlap one that it did not overlap before', async () => {
  const tried: string[] = [];
  expect(await shrunk((faults) => tried.push(faults) > 0 && /pause.*slow/.test(faults))).toBe('pause, slow');
  expect(tried.filter((faults) => /(?<!latency, )meanwhile/.test(faults))).toEqual([]);
});

test('blames no fault for a failure that needs none', async () => {
  expect(await shrunk(() => true)).toBe('no fault');
});

test('changes nothing once the time is over', async () => {
  expect(
    await shrunk(
      () => true,
      () => true,
    ),
  ).toBe(describeScenario(scenario));
});
