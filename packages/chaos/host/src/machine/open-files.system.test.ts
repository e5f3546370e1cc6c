import type { ProcessIdentity } from '@qflow/core';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { signal, untilState } from '../processes/signals.ts';
import { spawnProcess } from '../processes/spawned-process.ts';
import { limitOpenFiles, openFilesOf, restoreOpenFiles, whyNothingIsLimited } from './open-files.ts';

/** It takes a program that a machine may lack. */
const canLimit = whyNothingIsLimited() === null;

let sleeping: ProcessIdentity;
beforeEach(async () => {
  const { identity } = await spawnProcess({
    executable: '/bin/sleep',
    arguments: ['600'],
    environment: {},
    stdio: 'ignore',
  });
  sleeping = identity;
});
afterEach(() => signal(sleeping, 'SIGKILL'));

test(
  'lowers the limit of a process that runs, and gives it back once',
  needs(canLimit, 'Linux with prlimit: apt-get install util-linux'),
  async () => {
    const { limit } = openFilesOf(sleeping.pid);
    await limitOpenFiles(sleeping, 10);
    // It holds its three standard streams, and may still be reading its locale.
    const limited = openFilesOf(sleeping.pid);
    expect(limited.limit).toBe(10);
    expect(limited.highest).toBeGreaterThanOrEqual(2);
    expect(limited.free).toBeLessThanOrEqual(7);

    expect(await restoreOpenFiles(sleeping, limit)).toBe(true);
    expect(openFilesOf(sleeping.pid).limit).toBe(limit);
    expect(await restoreOpenFiles(sleeping, limit)).toBe(false);
  },
);

test(
  'leaves alone a process that is gone, and one that has its pid by now',
  needs(canLimit, 'Linux with prlimit: apt-get install util-linux'),
  async () => {
    await limitOpenFiles(sleeping, 10);
    expect(await restoreOpenFiles({ ...sleeping, startTime: '1' }, 100)).toBe(false);
    expect(openFilesOf(sleeping.pid).limit).toBe(10);
    signal(sleeping, 'SIGKILL');
    await untilState(sleeping, ['gone'], 5_000);
    expect(await restoreOpenFiles(sleeping, 100)).toBe(false);
  },
);
