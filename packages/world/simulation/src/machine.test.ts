import { describe, expect, test } from 'vitest';
import { bytesOf, connectedWorld, ear, say } from './testing/ears.ts';
import { createWorld, type World } from './world.ts';

const steady = { delayMs: 1, jitterMs: 0 };
const untilMs = (world: World, ms: number) => world.run({ untilMs: world.clock.monotonicMs() + ms });

describe('a machine', () => {
  test('that is slow takes one step after the other, and answers when the step is over', () => {
    const world = createWorld({ seed: 1, nodes: 2, link: steady });
    const answered: number[] = [];
    const slow = world.node(0);
    slow.network.listen({
      onMessage: (from, message) => slow.network.send(from, message),
      onConnected() {},
      onDisconnected() {},
    });
    world.node(1).network.listen({
      onMessage: () => answered.push(world.clock.monotonicMs() - 100),
      onConnected() {},
      onDisconnected() {},
    });
    world.run({ untilMs: 100 });
    world.setLimits(0, { stepMs: 10 });
    for (let count = 0; count < 3; count += 1) {
      world.node(1).network.send(0, bytesOf('ask'));
    }
    untilMs(world, 100);
    expect(answered.map((ms) => Math.round(ms * 100) / 100)).toEqual([12, 22, 32]);

    world.setLimits(0, { stepMs: 0 });
    world.node(1).network.send(0, bytesOf('ask'));
    untilMs(world, 100);
    expect(answered.at(-1)).toBe(102);
  });

  test('with a small inbox drops what it cannot keep while its node is busy, and no more afterwards', () => {
    const { world, heard } = connectedWorld({ link: steady, machine: { inboxBytes: 10 } });
    world.pause(1);
    for (const text of ['aaaa', 'bbbb', 'cccc', 'dd']) {
      say(world, 0, 1, text);
    }
    untilMs(world, 10);
    world.resume(1);
    untilMs(world, 10);
    expect(heard[1]).toEqual(['0: aaaa', '0: bbbb', '0: dd']);
    say(world, 0, 1, 'longer than any inbox');
    untilMs(world, 10);
    expect(heard[1]?.at(-1)).toBe('0: longer than any inbox');
  });

  test('takes no more connections than it has, and the next peer when one goes', () => {
    const { world } = connectedWorld({ nodes: 4, machine: { connections: 2 } });
    const links = (): number[] => [0, 1, 2, 3].map((node) => world.node(node).network.connected().length);
    expect(Math.max(...links())).toBe(2);
    world.setLimits(0, { connections: null });
    world.setLimits(1, { connections: null });
    untilMs(world, 200);
    expect(links()[0]).toBeLessThanOrEqual(3);
    expect(world.node(0).network.connected()).toContain(1);

    const [gone, left] = [3, [0, 1, 2]];
    world.crash(gone);
    untilMs(world, 200);
    expect(left.map((node) => world.node(node).network.connected().length)).toEqual([2, 2, 2]);
  });

  test('without descriptors opens no log and makes no link', () => {
    const world = createWorld({ seed: 1, nodes: 2, machine: { descriptors: 1 } });
    const ports = world.node(0);
    const log = ports.storage.openLog('votes');
    expect(() => ports.storage.openLog('chain')).toThrow('Log "chain" could not be written: EMFILE');
    ear(ports);
    ear(world.node(1));
    world.run({ untilMs: 500 });
    expect(ports.network.connected()).toEqual([]);

    log.close();
    world.setLimits(0, { descriptors: 2 });
    world.run({ untilMs: 1_000 });
    expect(ports.network.connected()).toEqual([1]);
    expect(() => ports.storage.openLog('chain')).not.toThrow();
    expect(() => ports.storage.openLog('blocks')).toThrow('EMFILE');
  });

  test('loses no descriptor to a file that its disk refuses', () => {
    const world = createWorld({ seed: 1, nodes: 1, machine: { descriptors: 2 } });
    const folder = world.node(0).storage.openFolder('blocks');
    world.disk(0).set({ failure: { code: 'ENOSPC', on: ['append'], after: 0, share: 1, halfWritten: true } });

    for (const name of ['a', 'b', 'c']) {
      expect(() => folder.write(name, Uint8Array.of(1))).toThrow('ENOSPC');
    }
  });

  test('keeps its limits over a crash', () => {
    const world = createWorld({ seed: 1, nodes: 1 });
    world.setLimits(0, { descriptors: 0 });
    world.node(0);
    world.crash(0);
    expect(() => world.restart(0).storage.openLog('votes')).toThrow('EMFILE');
  });

  test('is refused limits that make no sense, by name', () => {
    const world = createWorld({ seed: 1, nodes: 1 });
    expect(() => world.setLimits(0, { stepMs: -1 })).toThrow("A machine's stepMs has to be 0 or more, not -1.");
    expect(() => world.setLimits(0, { workers: Number.NaN })).toThrow("A machine's workers");
    expect(() => createWorld({ seed: 1, nodes: 1, machine: { fuelPerMs: 0 } })).toThrow('Give fuelPerMs above 0');
    expect(world.limits(0).stepMs).toBe(0);
  });
});

describe('a crash after so many calls', () => {
  /** What is left of a node that syncs one record, sends it, and says so, when it crashes before call number `calls`. */
  const left = (calls: number) => {
    const { world, heard } = connectedWorld({ link: steady });
    const said: string[] = [];
    world.onTrace(({ event }) => said.push(event));
    const ports = world.node(0);
    const log = ports.storage.openLog('votes');
    world.crashAfterCalls(0, calls, { unsynced: 'lost' });
    log.append(bytesOf('vote'));
    log.sync();
    ports.network.send(1, bytesOf('vote'));
    ports.trace.emit('voted', null);
    untilMs(world, 100);
    const isAlive = world.isAlive(0);
    world.crash(0);
    const records = [...world.restart(0).storage.openLog('votes').records()].length;
    return { isAlive, synced: records === 1, heard: heard[1]?.includes('0: vote'), said: said.length };
  };

  test('keeps what was done before, and undoes nothing', () => {
    expect(left(2)).toEqual({ isAlive: false, synced: true, heard: false, said: 0 });
    expect(left(3)).toEqual({ isAlive: false, synced: true, heard: true, said: 0 });
    expect(left(4)).toEqual({ isAlive: true, synced: true, heard: true, said: 1 });
  });

  test('is taken back by null, and takes a number of calls', () => {
    const { world } = connectedWorld();
    world.crashAfterCalls(0, 1);
    world.crashAfterCalls(0, null);
    for (let count = 0; count < 5; count += 1) {
      say(world, 0, 1, 'still here');
    }
    expect(world.isAlive(0)).toBe(true);
    expect(() => world.crashAfterCalls(0, -1)).toThrow('a whole number of calls, 0 or more, not -1');
  });
});
