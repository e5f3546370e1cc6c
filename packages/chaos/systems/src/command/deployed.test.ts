import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { PrepareRequest } from '@qflow/core';
import { expect, test } from 'vitest';
import { prepareDeployed } from './deployed.ts';

test('nodes never start on data that an earlier run has left', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'deployed-'));
  const dataOfNextRun = async (): Promise<string> => {
    const start = () => ({ executable: 'true', arguments: [] });
    const prepared = await prepareDeployed(
      { size: 1, directory, runId: 'run' } as PrepareRequest,
      { start },
      { tolerance: () => 0 },
    );
    return prepared.command!(0).dataDirectory;
  };

  const first = await dataOfNextRun();
  writeFileSync(join(first, 'items'), 'old');
  const second = await dataOfNextRun();

  expect(second).not.toBe(first);
  expect(readdirSync(second)).toEqual([]);
  rmSync(directory, { recursive: true });
});
