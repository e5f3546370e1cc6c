import { afterEach, beforeEach, expect, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { signal } from '../processes/signals.ts';
import { type SpawnedProcess, spawnProcess } from '../processes/spawned-process.ts';
import { undoProcess } from '../undo/undo-executors.ts';
import { limitMemory, memoryOf, restoreMemory } from './memory-limit.ts';
import { whyNothingIsLimited } from './open-files.ts';

/** It takes a program that a machine may lack. */
const canLimit = whyNothingIsLimited() === null;

/** Asks for another 32 MB with each byte that it is sent, and says whether it got them. */
const eater = `
  const kept = [];
  process.stdin.on('data', () => {
    try {
      kept.push(Buffer.alloc(32 * 2 ** 20, 1));
      console.log('more');
    } catch {
      console.log('refused');
    }
  });
  console.log('ready');
`;

let eating: SpawnedProcess;
let said = '';
beforeEach(async () => {
  said = '';
  eating = await spawnProcess({
    executable: process.execPath,
    arguments: ['-e', eater],
    environment: {},
    stdio: ['pipe', 'pipe', 'ignore'],
  });
  eating.child.stdout!.on('data', (text) => {
    said += text;
  });
  await expect.poll(() => said, { timeout: 30_000 }).toBe('ready\n');
});
afterEach(() => signal(eating.identity, 'SIGKILL'));

test(
  'a process that runs is refused what is beyond its limit, until it has that back',
  needs(canLimit, 'Linux with prlimit: apt-get install util-linux'),
  async () => {
    const { identity, child } = eating;
    const before = memoryOf(identity.pid);
    const limit = before.held + 8 * 2 ** 20;
    await limitMemory(identity, limit);
    expect(memoryOf(identity.pid).limit).toBe(limit);
    child.stdin!.write('.');
    await expect.poll(() => said, { timeout: 30_000 }).toContain('refused');

    // As whoever finds the journal does.
    const undo = {
      undo: 'lift',
      harm: 'resources.memory',
      on: 'n1',
      process: identity,
      dataBytes: before.limit,
    } as const;
    expect(await undoProcess(undo)).toBe(true);
    expect(memoryOf(identity.pid).limit).toBe(before.limit);
    expect(await restoreMemory(identity, before.limit)).toBe(false);
    child.stdin!.write('.');
    await expect.poll(() => said, { timeout: 30_000 }).toContain('more');
  },
);
