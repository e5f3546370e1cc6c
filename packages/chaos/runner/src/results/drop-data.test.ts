import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ExperimentResult } from '@qflow/core';
import { expect, test } from 'vitest';
import { dropQflowData } from './drop-data.ts';

test("keeps the data of Qflow's nodes only where something was found, and logs always", () => {
  const run = mkdtempSync(join(tmpdir(), 'drop-data-'));
  const verdicts = { 'nodes/a': 'pass', 'nodes/b': 'fail' } as const;
  const there = (id: string, part: string) => existsSync(join(run, id, 'deployment', part));

  for (const [id, verdict] of Object.entries(verdicts)) {
    for (const part of ['cluster/node-0/data', 'logs'])
      mkdirSync(join(run, id, 'deployment', part), { recursive: true });
    const artefacts: ExperimentResult['artefacts'] = { deployment: join(id, 'deployment') };
    dropQflowData(run).onExperimentEnd!({ id, verdict, artefacts } as ExperimentResult);
  }

  expect(Object.keys(verdicts).map((id) => [there(id, 'cluster/node-0/data'), there(id, 'logs')])).toEqual([
    [false, true],
    [true, true],
  ]);
  rmSync(run, { recursive: true });
});
