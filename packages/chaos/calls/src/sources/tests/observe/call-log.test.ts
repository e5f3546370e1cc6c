import type { CallTap } from '@qflow/core';
import { expect, test } from 'vitest';
import { calls } from '../../../testing/shorthand.ts';
import { CallLog } from './call-log.ts';

/** Slow migrations have just ended, and their connection closes at this time. */
function afterMigrations(closesAtMs: number) {
  let nowMs = 0;
  const ended = calls('write cards', 'write alembic_version').map((call) => ({ ...call, startNs: call.id * 3e9 }));
  const tap = { read: async () => ({ ended: ended.splice(0), connections: nowMs < closesAtMs ? 1 : 0 }) };
  const clock = {
    nowNs: () => nowMs * 1e6,
    async sleep(delayMs: number) {
      nowMs += delayMs;
    },
  };
  return { log: new CallLog(tap as unknown as CallTap, clock), clock };
}

test('the stores are copied once a closing connection has gone', async () => {
  expect(await afterMigrations(150).log.mayCopyStores()).toBe(true);
});

test('a connection that stays prevents the copy, and is waited for only once', async () => {
  const { log, clock } = afterMigrations(Infinity);
  expect(await log.mayCopyStores()).toBe(false);
  const waitedNs = clock.nowNs();
  expect(waitedNs).toBeGreaterThan(0);

  expect([await log.mayCopyStores(), clock.nowNs()]).toEqual([false, waitedNs]);
});
