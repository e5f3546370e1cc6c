import type { Log, Storage } from '@qflow/ports';
import { describe, expect, test } from 'vitest';
import type { DiskRule } from './disk-rule.ts';
import { bytesOf, textOf } from './testing/ears.ts';
import { createWorld, type World } from './world.ts';

const textsIn = (log: Log): string => [...log.records()].map(textOf).join();

/** A log that holds "a", synced, on a disk like this from now on. */
function logOn(rule: Partial<DiskRule>, seed = 1): { world: World; log: Log; storage: Storage; reopened(): string } {
  const world = createWorld({ seed, nodes: 1 });
  const { storage } = world.node(0);
  const log = storage.openLog('votes');
  log.append(bytesOf('a'));
  log.sync();
  world.disk(0).set(rule);
  const reopened = (): string => {
    world.crash(0);
    return textsIn(world.restart(0).storage.openLog('votes'));
  };
  return { world, log, storage, reopened };
}

const failure = { code: 'EIO', on: ['append'], after: 0, share: 1, halfWritten: false } as const;

describe('a disk', () => {
  test('that is full refuses what does not fit, and takes more once there is room', () => {
    const { world, log, reopened } = logOn({ capacityBytes: 9 });
    log.append(bytesOf('bb'));
    log.sync();
    expect(() => log.append(bytesOf('ccccccc'))).toThrow('Log "votes" could not be written: ENOSPC');
    expect(world.disk(0).usedBytes()).toBe(3);
    log.append(bytesOf('dd'));
    log.sync();
    expect(() => log.replace([bytesOf('too long')])).toThrow('ENOSPC');
    log.replace([bytesOf('fits')]);
    expect(reopened()).toBe('fits');
  });

  test('that fails in the middle of a record keeps half of it, which nobody ever reads', () => {
    const { world, log, reopened } = logOn({ failure: { ...failure, halfWritten: true } });
    expect(() => log.append(bytesOf('bbbb'))).toThrow('EIO');
    expect(world.disk(0).usedBytes()).toBe(3);
    expect(reopened()).toBe('a');

    world.disk(0).set({ failure: null });
    const later = world.node(0).storage.openLog('votes');
    later.append(bytesOf('c'));
    later.sync();
    expect(reopened()).toBe('a,c');
  });

  test('that fails in the middle of a record goes on after it, when it works again', () => {
    const { world, log, reopened } = logOn({ failure: { ...failure, halfWritten: true } });
    expect(() => log.append(bytesOf('bbbb'))).toThrow('EIO');
    world.disk(0).set({ failure: null });
    log.append(bytesOf('c'));
    log.sync();
    expect(reopened()).toBe('a,c');
  });

  test('fails after so many actions, or in a share of them', () => {
    const { log } = logOn({ failure: { ...failure, after: 2 } });
    log.append(bytesOf('b'));
    log.append(bytesOf('c'));
    expect(() => log.append(bytesOf('d'))).toThrow('EIO');

    const { log: other } = logOn({ failure: { ...failure, share: 0.3 } });
    let failed = 0;
    for (let count = 0; count < 1_000; count += 1) {
      try {
        other.append(bytesOf('b'));
      } catch {
        failed += 1;
      }
    }
    expect(failed).toBeGreaterThan(230);
    expect(failed).toBeLessThan(370);
  });

  test('that fails to sync has kept none of what it could not sync', () => {
    const { world, log, reopened } = logOn({ failure: { ...failure, on: ['sync'] } });
    log.append(bytesOf('b'));
    expect(() => log.sync()).toThrow('EIO');
    world.disk(0).set({ failure: null });
    log.append(bytesOf('c'));
    log.sync();
    expect(reopened()).toBe('a,c');
  });

  test('that fails to open says so', () => {
    const { storage } = logOn({ failure: { ...failure, on: ['open'] } });
    expect(() => storage.openLog('chain')).toThrow('Log "chain" could not be written: EIO');
  });

  test('that lies about its syncs loses what it said to have', () => {
    const lost = Array.from({ length: 20 }, (_, seed) => {
      const { log, reopened } = logOn({ ignoresSync: true }, seed);
      log.append(bytesOf('b'));
      log.sync();
      return reopened();
    });
    expect(new Set(lost)).toEqual(new Set(['a', 'a,b']));
  });

  test('may tear the last write of a crash, and the torn half is cut away', () => {
    const sizes = new Set<number>();
    for (let seed = 0; seed < 30; seed += 1) {
      const { world, log } = logOn({ tearing: 1 }, seed);
      log.append(bytesOf('bbbb'));
      world.crash(0);
      sizes.add(world.disk(0).usedBytes());
      expect(['a', 'a,bbbb']).toContain(textsIn(world.restart(0).storage.openLog('votes')));
    }
    // Half of the record, or all of it.
    expect([...sizes].sort()).toEqual([3, 5]);

    const { world, log } = logOn({ tearing: 0 });
    log.append(bytesOf('bbbb'));
    world.crash(0);
    expect([1, 5]).toContain(world.disk(0).usedBytes());
  });

  test('that is slow makes the node’s step take as long, and what it sends leave later', () => {
    const world = createWorld({ seed: 1, nodes: 2, link: { delayMs: 1, jitterMs: 0 } });
    world.disk(0).set({ writeMs: 10, syncMs: 30 });
    const heardAt: number[] = [];
    const own: number[] = [];
    const [slow, peer] = [world.node(0), world.node(1)];
    const silent = { onMessage() {}, onConnected() {}, onDisconnected() {} };
    slow.network.listen(silent);
    peer.network.listen({ ...silent, onMessage: () => heardAt.push(world.clock.monotonicMs()) });
    slow.clock.after(200, () => {
      const log = slow.storage.openLog('votes');
      log.append(bytesOf('a'));
      log.sync();
      slow.network.send(1, bytesOf('durable'));
      own.push(slow.clock.monotonicMs());
    });
    slow.clock.after(210, () => own.push(slow.clock.monotonicMs()));
    world.run({ untilMs: 1_000 });
    expect(heardAt).toEqual([241]);
    // The timer came due while the disk was at work.
    expect(own).toEqual([240, 240]);
    expect(world.disk(0).syncs()).toEqual([{ beganMs: 210, endedMs: 240 }]);
  });

  test('tells its latest hundred syncs', () => {
    const world = createWorld({ seed: 1, nodes: 1 });
    world.disk(0).set({ syncMs: 1 });
    const node = world.node(0);
    node.clock.after(10, () => {
      const log = node.storage.openLog('votes');
      for (let count = 0; count < 150; count++) log.sync();
      log.replace([bytesOf('a')]);
    });
    world.run({ untilMs: 1_000 });
    expect(world.disk(0).syncs()).toHaveLength(100);
    expect(world.disk(0).syncs().at(-1)).toEqual({ beganMs: 160, endedMs: 161 });
  });

  test.each([
    [{ syncMs: -1 }, "A disk's syncMs has to be 0 or more, not -1."],
    [{ tearing: 2 }, "A disk's tearing has to be from 0 to 1, not 2."],
    [{ failure: { ...failure, after: 0.5 } }, "A disk's failure after has to be a whole number from 0 on, not 0.5."],
  ])('is not like %j', (rule, message) => {
    const world = createWorld({ seed: 1, nodes: 1 });
    expect(() => world.disk(0).set(rule)).toThrow(message);
  });
});
