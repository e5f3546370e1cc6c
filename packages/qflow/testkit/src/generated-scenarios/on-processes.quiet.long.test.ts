import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { failedChecks } from '@qflow/core';
import { processes, whyNoFuse } from '@qflow/environments';
import { qflow } from '@qflow/targets';
import { describe, expect, onTestFinished, test } from 'vitest';
import { unless } from '../../../../../tests/support/needs.ts';
import { type DetectionRun, runOnce } from '../detection/run.ts';
import { scenariosWith } from './scenarios.ts';
import { type HostBug, seededNode } from './seeded-node.ts';

async function run(scenario: Pick<DetectionRun, 'seed' | 'experiment' | 'target'>) {
  const directory = mkdtempSync(join(tmpdir(), 'qflow-generated-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  const environment = processes({ state: join(directory, 'state') });
  const { result } = await runOnce({ ...scenario, environment, directory, endsOnFailure: true });
  console.info(`seed ${scenario.seed}, ${result.verdict}: ${result.reason}`);
  return result;
}

describe('generated scenarios on processes and faulty disks', { ...unless(whyNoFuse()), timeout: 900_000 }, () => {
  test.each([
    ['wipe', 'no-lost-writes'],
    ['remove-member', 'removed-member-refuses'],
    ['fill-store', 'full-store-empties'],
  ])('pass sound nodes with the step %s', async (step, check) => {
    const wanted = [check, 'blocks-true', 'documents-merged'];
    let passed: readonly string[] = [];
    // The workload draws its subjects, so a short run may add to no document.
    for (const scenario of scenariosWith(step, 3, processes())) {
      const { verdict, reason, checks } = await run({ ...scenario, target: qflow() });
      expect(verdict, reason).toBe('pass');
      passed = checks.filter((one) => one.verdict === 'pass').map(({ name }) => name);
      if (wanted.every((name) => passed.includes(name))) break;
    }

    expect(passed).toEqual(expect.arrayContaining(wanted));
  });

  test.each<HostBug & { bug: string; step: string; check: string }>([
    {
      bug: 'blocks are not synced',
      file: 'storage/folder.ts',
      change: ['batch.map((file) => called(files.fdatasync, file))', '[]'],
      step: 'power-failure',
      check: 'blocks-true',
    },
    {
      bug: 'a full node refuses to unpin',
      file: 'process/run-node.ts',
      change: ['options.rules?.host.unpinsWhenFull', 'false'],
      step: 'fill-store',
      check: 'full-store-empties',
    },
  ])('fail $check where $bug', async ({ step, check, ...bug }) => {
    const entry = await seededNode(bug);
    onTestFinished(() => rmSync(entry));
    const missed: string[] = [];
    for (const scenario of scenariosWith(step, 4, processes())) {
      const result = await run({ ...scenario, target: qflow({ entry }) });
      if (failedChecks(result).includes(check)) return;
      missed.push(`seed ${scenario.seed}: ${result.reason}`);
    }
    expect.fail(missed.join('\n'));
  });
});
