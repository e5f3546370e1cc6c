import { ChaosTestSuite, type ExperimentResult, memoryPlace, settingsSchema } from '@qflow/core';
import { type Flaws, fakeEnvironment, fakeTarget } from '@qflow/testkit';
import { describe, expect, test } from 'vitest';
import { experimentCatalogue } from './catalogue.ts';

async function run(name: string, flaws: Flaws = {}): Promise<ExperimentResult> {
  const suite = new ChaosTestSuite({
    catalogue: experimentCatalogue,
    names: [name],
    environment: fakeEnvironment(flaws),
    target: fakeTarget,
    settings: settingsSchema.parse({}),
    seed: 1,
    runId: 'test',
    version: '0.1.0',
    place: memoryPlace(),
    reporters: [],
  });
  const results = await suite.run();
  return results.nodeFailure.details[0]!;
}

/**
 * The system in memory runs no flows and has one leader for good: what is asked about those is shown to pass, and to
 * fail, on the engine in simulation.
 */
const beyondTheFake = ['nodes/single-failure', 'nodes/recovery-time-analysis'];
const onFake = experimentCatalogue.filter(({ name }) => name.startsWith('nodes/') && !beyondTheFake.includes(name));
const namesOf = (experiments: typeof onFake): readonly string[] => experiments.map(({ name }) => name);
const killing = onFake.filter(({ timeline }) =>
  timeline.some(({ fault }) => fault.needs.includes('processes.restart')),
);

describe.each(namesOf(onFake))('%s', (name) => {
  test('passes on a system that keeps its promises, within fifteen seconds of its own time', async () => {
    const result = await run(name);

    expect(result).toMatchObject({ verdict: 'pass' });
    expect(result.durationMs).toBeLessThan(15_000);
  });

  test('shows nothing when the harm did nothing', async () => {
    const { verdict } = await run(name, { killDoesNothing: true, neverReachesEvents: true });

    // Aborted where it waits for many events that never come, one after the other.
    expect(verdict).toBe(name === 'nodes/failure-during-consensus' ? 'aborted' : 'inconclusive');
  });
});

describe.each(namesOf(killing))('%s', (name) => {
  test('fails on a system that forgets a write that it acknowledged', async () => {
    expect(await run(name, { losesWrites: true })).toMatchObject({ verdict: 'fail' });
  });

  test('fails on a system that never catches up', async () => {
    expect(await run(name, { neverCatchesUp: true })).toMatchObject({ verdict: 'fail' });
  });
});

test('nodes/partial-failure fails on a system that leaves a slow node in its place', async () => {
  const result = await run('nodes/partial-failure', { trustsTheSlow: true });

  expect(result).toMatchObject({ verdict: 'fail', reason: expect.stringContaining('gives-up-silent-leaders') });
});

test('nodes/random-failures-under-load fails on a system whose nodes leak descriptors', async () => {
  const result = await run('nodes/random-failures-under-load', { leaks: true });

  expect(result).toMatchObject({ verdict: 'fail', reason: expect.stringContaining('no-leak') });
});

test('nodes/leader-failure fails on a system that no other node leads', async () => {
  const result = await run('nodes/leader-failure', { neverFailsOver: true });

  expect(result).toMatchObject({ verdict: 'fail' });
});

test('nodes/recovery-and-rejoin fails on a system that starts over a damaged log', async () => {
  const result = await run('nodes/recovery-and-rejoin', { acceptsDamage: true });

  expect(result).toMatchObject({ verdict: 'fail', reason: expect.stringContaining('never-uses-damage') });
});

test('nodes/failure-during-state-sync fails on a system that begins its sync anew after each death', async () => {
  const result = await run('nodes/failure-during-state-sync', { syncsAnew: true });

  expect(result).toMatchObject({ verdict: 'fail', reason: expect.stringContaining('resumes-sync') });
});
