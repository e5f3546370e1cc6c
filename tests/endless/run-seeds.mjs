// Runs five seeds of the looping target in one thread, with a short limit, and prints their outcomes.
import { linearizable } from '@qflow/checkers';
import { at, ChaosTestRunner, crash, experiment, memoryPlace, register, settingsSchema } from '@qflow/core';
import { simulation } from '@qflow/environments';
import target from './target.mjs';

const restart = experiment({
  name: 'nodes/restart',
  question: 'Does a node come back?',
  expectation: 'It does.',
  cluster: { nodes: 4 },
  workload: register({ ratePerSecond: 10 }),
  timeline: [at(100, crash({ nodes: { names: ['n2'] } }), { lastsMs: 100 })],
  recovery: { withinMs: 5_000 },
  checks: [linearizable()],
});
const environment = simulation({ endlessAfterCpuMs: 500 });
const outcomes = [];
for (const seed of [1, 2, 3, 4, 5]) {
  const runner = new ChaosTestRunner({
    environment,
    target,
    settings: settingsSchema.parse({}),
    seed,
    runId: 'endless',
  });
  const { detail } = await runner.run(restart, await memoryPlace().open(restart.name));
  outcomes.push(`${detail.verdict} ${detail.reason}`);
}
process.stdout.write(JSON.stringify(outcomes));
