import type { ClusterNode, DiskControl } from '@qflow/core';
import { recordHistory } from '@qflow/core';
import { qflow } from '@qflow/targets';
import { expect, onTestFinished, test } from 'vitest';
import { withReleasedFolder } from './released-extension.ts';
import { simulation } from './simulation/simulation.ts';

test('a cluster that a program deploys itself has the controls and observations of earlier releases', async () => {
  const cluster = await simulation().deploy({
    target: qflow(),
    size: 4,
    seed: 1,
    runId: 'r',
    history: recordHistory(),
  });
  onTestFinished(() => cluster.stop());

  for (const path of ['seats.replace', 'steps.runAway', 'witnesses.refusals', 'disks.blocks.damage']) {
    expect(cluster).toHaveProperty(path, expect.any(Function));
  }
  expect((await cluster.observe(1_000))[0]).toMatchObject({
    documents: expect.any(String),
    delivered: expect.any(String),
  });
});

test.each([
  [{ dataDirectory: '/data', blockDirectory: '/data/store/chunks' }, 'blocks', 'store/chunks'],
  [{ inProcessBlocks: 'chunks' }, 'blocks', 'chunks'],
  [{ inProcessBlocks: 'chunks' }, 'other', 'other'],
  [{}, 'blocks', 'blocks'],
])('for a target with %j, the folder %s is %s', async (fields, wanted, folder) => {
  const disks = {
    files: { digests: async (_: ClusterNode, folder: string) => ({ folder }) },
  } as unknown as DiskControl;

  expect(await withReleasedFolder(disks, () => fields).files!.digests({} as ClusterNode, wanted)).toEqual({ folder });
});
