import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ExperimentResult } from '@qflow/core';
import { expect, test } from 'vitest';
import { dropData } from './drop-data.ts';

test('keeps the data of nodes only where something was found, and logs always', () => {
  const run = mkdtempSync(join(tmpdir(), 'drop-data-'));
  const verdicts = { 'nodes/a': 'pass', 'nodes/b': 'fail' } as const;
  const there = (id: string, part: string) => existsSync(join(run, id, 'deployment', part));

  for (const [id, verdict] of Object.entries(verdicts)) {
    for (const part of ['node-1/data', 'cluster/node-0/data', 'logs'])
      mkdirSync(join(run, id, 'deployment', part), { recursive: true });
    dropData(run).onExperimentEnd!({ id, verdict } as ExperimentResult);
  }

  expect(
    Object.keys(verdicts).map((id) => [there(id, 'node-1'), there(id, 'cluster/node-0/data'), there(id, 'logs')]),
  ).toEqual([
    [false, false, true],
    [true, true, true],
  ]);
  rmSync(run, { recursive: true });
});
