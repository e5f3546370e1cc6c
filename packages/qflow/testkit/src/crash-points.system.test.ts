import { agreement, consistentVotes, type History } from '@qflow/checkers';
import { type Rules, soundRules } from '@qflow/engine';
import { expect, test } from 'vitest';
import { engineCluster } from './worlds/engine-cluster.ts';

/** Calls of its ports that a node makes in the life that is cut short, and seeds, that are tried. */
const points = 48;
const seeds = [1, 2, 3];

/** One run in which a node dies at exactly this call of a port, comes back with its disk alone, and all go on. */
function crashAt(seed: number, calls: number, rules: Rules = soundRules) {
  // Links that lose messages make views fail: whoever has forgotten what it signed then signs something else.
  const cluster = engineCluster({ seed, nodes: 4, rules, link: { delayMs: 5, jitterMs: 15, loss: 0.3 } });
  const { world, events } = cluster;
  const answered = cluster.load(12, 500);
  world.run({ untilMs: 100 });
  world.crashAfterCalls(1, calls);
  world.run({ untilMs: 1_000, until: () => !world.isAlive(1) });
  const hasDied = !world.isAlive(1);
  if (hasDied) {
    cluster.restart(1);
  }
  world.run({ untilMs: 600 });
  let isServed = false;
  cluster.ask(1, { kind: 'write', key: 'last', value: 'x' }, ({ outcome }) => {
    isServed = outcome === 'ok';
  });
  world.run({ untilMs: 10_000, until: () => isServed });
  const history: History = { events };
  return {
    hasDied,
    isServed,
    answered: answered(),
    votes: consistentVotes().check(history),
    agreement: agreement().check(history),
  };
}

test('a node that dies at any call of any port comes back with its disk alone, and breaks no promise', () => {
  let died = 0;
  for (const seed of seeds) {
    for (let calls = 0; calls < points; calls += 1) {
      const run = crashAt(seed, calls);
      const what = `seed ${seed}, call ${calls}`;
      expect(run.votes.verdict, what).toBe('pass');
      expect(run.agreement.verdict, what).toBe('pass');
      expect(run.isServed, what).toBe(true);
      died += run.hasDied ? 1 : 0;
    }
  }
  expect(died).toBe(seeds.length * points);
}, 240_000);

test('one that sends its votes before they are durable is caught at some of these points', () => {
  const careless: Rules = { ...soundRules, consensus: { ...soundRules.consensus, votesAreDurable: false } };
  const caught = seeds.flatMap((seed) =>
    Array.from({ length: points / 2 }, (_, half) => crashAt(seed, 2 * half + 1, careless).votes.verdict),
  );
  expect(caught).toContain('fail');
}, 240_000);

/** One run in which a node's disk fails from this write or sync on, and works again 300 ms later. */
function diskFailsAt(seed: number, after: number, halfWritten: boolean, isStartedAnew: boolean) {
  const cluster = engineCluster({ seed, nodes: 4, link: { delayMs: 2, jitterMs: 5, loss: 0.1 } });
  const { world, events } = cluster;
  cluster.load(12, 500);
  world.run({ untilMs: 100 });
  const failure = { code: 'EIO', on: ['append', 'sync', 'replace'], after, share: 1, halfWritten } as const;
  world.disk(1).set({ failure });
  world.run({ untilMs: 400 });
  const condition = cluster.nodes[1]?.status().condition;
  world.disk(1).set({ failure: null });
  if (isStartedAnew) {
    world.crash(1);
    cluster.restart(1);
  }
  world.run({ untilMs: 700 });
  let isServed = false;
  cluster.ask(1, { kind: 'write', key: 'last', value: 'x' }, ({ outcome }) => {
    isServed = outcome === 'ok';
  });
  world.run({ untilMs: 10_000, until: () => isServed });
  const history: History = { events };
  const votes = consistentVotes().check(history).verdict;
  return { condition, isServed, votes, agreement: agreement().check(history).verdict };
}

test('a node whose disk fails at any write stops before it says anything, and goes on once the disk works, started anew or not', () => {
  for (const seed of seeds) {
    for (let after = 0; after < points / 2; after += 1) {
      const run = diskFailsAt(seed, after, after % 2 === 0, after % 4 < 2);
      const sound = { condition: 'failing', isServed: true, votes: 'pass', agreement: 'pass' };
      expect(run, `seed ${seed}, action ${after}`).toEqual(sound);
    }
  }
}, 240_000);
