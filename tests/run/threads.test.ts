import { safetyRulesSchema, settingsSchema } from '@qflow/core';
import { expect, onTestFinished, test } from 'vitest';
import { runsInThreads } from '../../packages/chaos/search/src/runs/threads.ts';

test('a thread tells which code of the system each run went through, and none of the framework', async () => {
  const runs = runsInThreads(new URL('../../packages/chaos/command/dist/main.js', import.meta.url), 1, {});
  onTestFinished(() => runs.close());
  const filesRunBy = async (experiment: string): Promise<string> => {
    const { code = new Map() } = await runs.run({
      program: { version: '0', build: '0' },
      experiment,
      target: 'qflow',
      seed: 1,
      settings: settingsSchema.parse({}),
      rules: safetyRulesSchema.parse({}),
      configuration: 'own',
      watched: 'code',
    });
    return [...new Set([...code.keys()].map((block) => block.replace(/:\d+$/, '')))].join('\n');
  };

  const [locks, documents] = [await filesRunBy('distributed/locks'), await filesRunBy('distributed/crdt-conflicts')];

  expect(locks).toContain('/ledger/locking.js');
  expect(documents).toContain('/documents/merge.js');
  expect(documents).not.toContain('/ledger/locking.js');
  expect(locks).not.toContain('/packages/chaos/');
}, 120_000);
