import { agreement } from '@qflow/checkers';
import {
  at,
  ChaosTestRunner,
  experiment,
  type Fault,
  memoryPlace,
  register,
  settingsSchema,
  type Target,
} from '@qflow/core';
import { simulation } from '@qflow/environments';
import { lie } from '@qflow/plugin';
import { expect, test } from 'vitest';
import { qflow } from './qflow.ts';

const { atIntensity: _, ...tampering } = lie({ nodes: { names: ['n2'] }, tamper: 0.5 });

async function faultsOf(target: Target, fault: Fault) {
  const written = experiment({
    name: 'byzantine/own',
    question: '?',
    expectation: '!',
    cluster: { nodes: 4 },
    workload: register({ ratePerSecond: 20 }),
    baselineMs: 1_000,
    timeline: [at(0, fault, { lastsMs: 300 })],
    recovery: { withinMs: 10_000 },
    checks: [agreement()],
  });
  const runner = new ChaosTestRunner({
    environment: simulation(),
    target,
    settings: settingsSchema.parse({}),
    seed: 1,
    runId: 'test',
  });
  expect(await runner.unrunnable(written)).toBeNull();
  return (await runner.run(written, await memoryPlace().open(written.name))).detail.faults;
}

const verified = [{ proof: { proved: true }, healed: { proved: true } }];

test("a target without an extension still suffers Qflow's faults", async () => {
  const { extension: _, ...target } = qflow();

  expect(await faultsOf(target, tampering)).toMatchObject(verified);
});
