import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { ProcessState } from '@qflow/core';
import { readHarmFile } from '@qflow/host';
import { expect, onTestFinished, test } from 'vitest';
import type { NodeProcess } from './node-process.ts';
import { selfHarm } from './self-harm.ts';

test('waits for no answer of a node that has stopped itself since it was asked', async () => {
  const directory = mkdtempSync(join(tmpdir(), 'self-harm-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  const harmFile = join(directory, 'harm.json');
  let state: ProcessState = 'running';
  const node = {
    node: { name: 'n1', index: 0 },
    specification: { harmFile },
    endpoint: () => 'nowhere',
    state: () => state,
  } as unknown as NodeProcess;
  const told = selfHarm([node], {
    harmOf() {
      state = 'paused';
      return new Promise(() => undefined);
    },
  });

  await told.set(node, 'trace.arm', { event: 'vote', nth: 1 });

  expect(state).toBe('paused');
  expect(readHarmFile(harmFile)).toHaveProperty(['trace.arm']);
});
