import { consistentVotes } from '@qflow/checkers';
import {
  at,
  configured,
  crash,
  draw,
  experiment,
  explicitTimeline,
  type FailureKind,
  failsAlike,
  failureOf,
  Misuse,
  type RunConfiguration,
  register,
  restart,
  seconds,
  settingsSchema,
  shrink,
  simplerValues,
  when,
} from '@qflow/core';
import { createRandom, simulation } from '@qflow/environments';
import { qflowRegistry as registry } from '@qflow/plugin';
import { expect, test } from 'vitest';
import { brokenQflow } from './broken-node/target.ts';
import { runOnce } from './detection/run.ts';

const anyNode = { role: 'any', count: 1 } as const;
/** More faults than any failure needs, in a cluster whose nodes forget over a restart what they signed. */
const written = experiment({
  name: 'nodes/multiple-failures',
  question: 'Is there life after a crash?',
  expectation: 'There is.',
  cluster: { nodes: 7 },
  workload: register({ ratePerSecond: 25, keys: 3, timeoutMs: 300 }),
  baselineMs: 500,
  harmMs: 2_500,
  timeline: [
    at(100, crash({ nodes: anyNode }), { lastsMs: 300 }),
    ...[500, 800, 1_100, 1_400].map((afterMs) =>
      when('proposal-half-sent', restart({ nodes: 'leader' }), { afterMs, lastsMs: 50 }),
    ),
    at(1_700, crash({ nodes: anyNode }), { lastsMs: 200 }),
  ],
  recovery: { withinMs: seconds(2) },
  checks: [consistentVotes()],
});
const target = brokenQflow('votes-not-durable');
const settings = settingsSchema.parse({});

async function runWith(configuration: RunConfiguration, seed: number) {
  return (
    await runOnce({ experiment: configured(written, configuration, registry), environment: simulation(), target, seed })
  ).result;
}

/** The first seed whose drawn world shows the bug. */
async function firstFailure() {
  for (let seed = 1; seed <= 20; seed += 1) {
    const configuration = draw({ registry, experiment: written, target, settings, random: createRandom(seed) });
    const result = await runWith(configuration, seed);
    const failure = failureOf(result);
    if (failure !== null) {
      return { seed, failure, configuration: explicitTimeline(configuration, result.faults), drawn: configuration };
    }
  }
  throw new Error('the planted bug showed in none of 20 seeds');
}

test('a planted failure of the engine is reduced until nothing can be left out or made simpler alone', async () => {
  const { seed, failure, configuration, drawn } = await firstFailure();
  const fails = async (candidate: RunConfiguration): Promise<boolean> => {
    try {
      return failsAlike(failure as FailureKind, await runWith(candidate, seed));
    } catch (thrown) {
      // It cannot be had so.
      if (thrown instanceof Misuse) return false;
      throw thrown;
    }
  };
  const start = (await fails(configuration)) ? configuration : drawn;
  const before = process.cpuUsage();
  const shrunk = await shrink({ configuration: start, fails, isOver: () => false });
  const { user, system } = process.cpuUsage(before);
  const smallest = shrunk.configuration;
  console.info(
    `seed ${seed}, ${failure.failed}: from ${start.timeline.length} faults, ${start.nodes} nodes to ${smallest.timeline.length}, ${smallest.nodes} in ${shrunk.tried} runs, ${((user + system) / 1e6).toFixed(1)} s of processor time`,
  );

  // Forgetting shows only over a restart.
  expect(start.timeline.length).toBeGreaterThan(1);
  expect(smallest.timeline.length).toBeGreaterThan(0);
  expect(shrunk.isMinimal).toBe(true);
  expect(JSON.stringify(smallest).length).toBeLessThan(JSON.stringify(start).length);
  expect(await fails(smallest)).toBe(true);
  for (const left of smallest.timeline) {
    const timeline = smallest.timeline.filter((entry) => entry !== left);
    expect(await fails({ ...smallest, timeline })).toBe(false);
  }
  for (const simpler of simplerValues(smallest)) expect(await fails(simpler), JSON.stringify(simpler)).toBe(false);
}, 600_000);
