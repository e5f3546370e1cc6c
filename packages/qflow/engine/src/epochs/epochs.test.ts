import { describe, expect, test } from 'vitest';
import { seedCount } from '../../../../../tests/support/seeds.ts';
import { defaultSnapshots } from '../configuration.ts';
import { consensusLogName } from '../consensus/vote-log.ts';
import type { Operation } from '../ledger/request.ts';
import { SeatedCluster } from './testing/seated-cluster.ts';

const write = (key: string, value: string): Operation => ({ kind: 'write', key, value });
const read = (key: string): Operation => ({ kind: 'read', key });
const epochsOf = ({ nodes }: SeatedCluster, machines: readonly number[]) =>
  machines.map((machine) => nodes[machine]!.status().epoch);
const valueAt = (cluster: SeatedCluster, machine: number, key: string): unknown => {
  const answer = cluster.ask(machine, read(key));
  return answer?.outcome === 'ok' && answer.result.kind === 'value' ? answer.result.value : answer;
};

/** Heights at which machines called different blocks final. */
function disagreements({ traced }: SeatedCluster): readonly string[] {
  const final = new Map<number, string>();
  return traced.flatMap(({ event, value }) => {
    if (event !== 'finalized') {
      return [];
    }
    const { height, digest } = value as { height: number; digest: string };
    const known = final.get(height) ?? digest;
    final.set(height, known);
    return known === digest ? [] : [`${height}: ${known} ${digest}`];
  });
}

describe('a newcomer takes a seat', () => {
  test('the epoch ends, and the next one goes on from its state, with the newcomer', () => {
    const cluster = new SeatedCluster({ seed: 1 }, [3]);
    cluster.ask(0, write('k', 'before'));
    cluster.admit(4);
    cluster.wait(1_000);

    expect(epochsOf(cluster, [0, 1, 2, 4])).toEqual([4, 4, 4, 4]);
    expect(valueAt(cluster, 4, 'k')).toBe('before');
    expect(cluster.ask(1, write('k', 'after'))).toMatchObject({ outcome: 'ok', result: { version: 2 } });
    expect(cluster.ask(3, read('k'), 200)).toMatchObject({ outcome: 'fail' });
    expect(disagreements(cluster)).toEqual([]);
  });

  test('whoever waits for copies of a block when the epoch ends is answered in the next one', () => {
    const cluster = new SeatedCluster({ seed: 6 }, [3]);
    const answers: unknown[] = [];
    cluster.world.onTrace(({ node, event }) => {
      if (node === 0 && event === 'epoch-closed') {
        cluster.nodes[0]!.blocks.put(Uint8Array.of(1, 2, 3), (answer) => answers.push(answer));
      }
    });
    cluster.admit(4);
    cluster.wait(5_000, () => answers.length > 0);

    expect(answers).toEqual([{ outcome: 'ok', cid: expect.any(String) }]);
  });

  test('a disk that refuses once as the epoch ends does not cost its node the vote', () => {
    const cluster = new SeatedCluster({ seed: 6 }, [3]);
    const failure = { code: 'EIO', on: ['append', 'sync'], after: 0, share: 1, halfWritten: false } as const;
    cluster.world.onTrace(({ node, event }) => {
      if (node === 0 && event === 'epoch-closed') cluster.world.disk(0).set({ failure });
      if (node === 0 && event === 'storage-failed') cluster.world.disk(0).set({ failure: null });
    });
    cluster.admit(4);
    cluster.wait(2_000);

    expect(cluster.traced.filter(({ event }) => event === 'storage-failed')).toHaveLength(1);
    expect(cluster.nodes[0]!.status()).toMatchObject({ epoch: 4, condition: 'voting' });
  });

  test('who was away meanwhile follows, and takes the state from its peers', () => {
    const cluster = new SeatedCluster({ seed: 2 }, [3, 0]);
    cluster.crash(2);
    cluster.admit(4, [0, 1, 3]);
    cluster.wait(1_000);
    expect(epochsOf(cluster, [0, 1, 4])).toEqual([4, 4, 4]);
    cluster.ask(0, write('k', 'later'));
    cluster.restart(2);
    cluster.wait(1_000);
    expect(valueAt(cluster, 2, 'k')).toBe('later');
  });

  test('who loses its seat keeps the end of the epoch, to tell it once it is back with other keys', () => {
    const cluster = new SeatedCluster({ seed: 2 }, [3]);
    cluster.admit(4);
    cluster.wait(1_000);
    cluster.crash(3);
    cluster.restart(3);
    cluster.wait(1_000);

    expect(cluster.closings(3).map(({ epoch }) => epoch)).toEqual([3]);
    expect(cluster.traced.filter(({ node, event }) => node === 3 && event === 'seat-lost')).toHaveLength(2);
  });

  test('who knows only later ends than a peer needs keeps still, and is not taken for a Byzantine node', () => {
    const cluster = new SeatedCluster({ seed: 7 }, [3, 0]);
    cluster.crash(2);
    cluster.admit(4, [0, 1, 3]);
    cluster.wait(2_000, () => epochsOf(cluster, [0, 1, 4]).every((epoch) => epoch === 4));
    const checkpoint = cluster.nodes[1]!.checkpoint();
    cluster.crash(1);
    cluster.world.disk(1).wipe();
    cluster.restart(2);
    cluster.restart(1, checkpoint);
    cluster.wait(1_000);
    cluster.ask(0, write('k', 'so that all vote again'));
    cluster.admit(5, [1, 2, 4]);
    cluster.wait(2_000, () => epochsOf(cluster, [1, 2, 4]).every((epoch) => epoch === 5));
    expect(cluster.closings(1).map(({ epoch }) => epoch)).toEqual([4]);

    cluster.crash(2);
    cluster.world.disk(2).wipe();
    cluster.restart(2);
    cluster.wait(1_000);

    expect(cluster.traced.filter(({ event }) => event === 'bad-message')).toEqual([]);
  });

  test('the next epoch outlives a crash of all, before any has its state on disk', () => {
    const cluster = new SeatedCluster({ seed: 3 }, [3]);
    cluster.ask(0, write('k', 'kept'));
    const crashed = new Set<number>();
    cluster.world.onTrace(({ node, event }) => {
      if (event === 'epoch-begun' && !crashed.has(node)) {
        crashed.add(node);
        cluster.crash(node);
      }
    });
    cluster.admit(4);
    cluster.wait(2_000, () => crashed.size === 3);
    // The newcomer has heard of nothing yet.
    expect([...crashed].sort()).toEqual([0, 1, 2]);
    for (const machine of crashed) {
      cluster.restart(machine, cluster.checkpoints.get(machine));
    }
    cluster.wait(1_000);
    expect(epochsOf(cluster, [0, 1, 2, 4])).toEqual([4, 4, 4, 4]);
    expect([0, 1, 2].map((machine) => cluster.checkpoints.get(machine)?.epoch)).toEqual([4, 4, 4]);
    expect(valueAt(cluster, 1, 'k')).toBe('kept');
    expect(disagreements(cluster)).toEqual([]);
  });
});

describe('whoever has all keys of the first epoch signs another end of it', () => {
  /** Seat 0 sits on; machine 2 lost its disk. */
  function wiped(seed: number, hasCheckpoint: boolean): SeatedCluster {
    const cluster = new SeatedCluster({ seed }, [3]);
    cluster.ask(0, write('k', 'true'));
    cluster.admit(4);
    cluster.wait(2_000, () => epochsOf(cluster, [0, 1, 2, 4]).every((epoch) => epoch === 4));
    const checkpoint = cluster.nodes[0]!.checkpoint();
    cluster.crash(2);
    cluster.world.disk(2).wipe();
    cluster.restart(2, hasCheckpoint ? checkpoint : undefined);
    return cluster;
  }
  const haltsOf = ({ traced }: SeatedCluster) =>
    traced
      .filter(({ event }) => event === 'halted')
      .map(({ node, value }) => [node, (value as { reason: string }).reason]);

  test('who trusts a later epoch does not listen', () => {
    const cluster = wiped(4, true);
    cluster.wait(500);
    cluster.tell(1, 2, cluster.forged());
    cluster.wait(1_000);
    expect(valueAt(cluster, 2, 'k')).toBe('true');
    expect(haltsOf(cluster)).toEqual([]);
    expect(cluster.traced.find(({ event }) => event === 'bad-message')).toMatchObject({
      node: 2,
      value: { from: 1, reason: 'another end of epoch 3 than the one that is known here' },
    });
  });

  test('who trusts the first one alone refuses to choose', () => {
    const cluster = wiped(5, false);
    const forged = cluster.forged();
    // With one witness of the true end it waits for another. Whoever lost its seat still has the blocks.
    cluster.crash(0);
    cluster.crash(3);
    cluster.wait(500);
    expect(epochsOf(cluster, [2])).toEqual([3]);
    cluster.tell(1, 2, forged);
    cluster.wait(500);
    expect(haltsOf(cluster)).toEqual([[2, expect.stringMatching(/^epoch 3 has two ends, each signed by a quorum/)]]);
  });

  test('who lived through the true end goes on', () => {
    const cluster = wiped(6, true);
    cluster.tell(1, 0, cluster.forged());
    cluster.wait(500);
    expect(valueAt(cluster, 0, 'k')).toBe('true');
  });
});

test('a node that a checkpoint leads past its own epoch frees the logs of that one with its next snapshot', () => {
  const cluster = new SeatedCluster({ seed: 1 }, [3], { snapshots: { ...defaultSnapshots, everyBlocks: 4 } });
  const oldRecords = () => cluster.world.disk(0).contents().get(consensusLogName);
  cluster.ask(0, write('k', 'v'));
  cluster.crash(0);
  cluster.admit(4, [1, 2, 3]);
  cluster.wait(1_000);
  cluster.restart(0, cluster.nodes[1]!.checkpoint());
  cluster.wait(1_000);
  expect(oldRecords()).toBeGreaterThan(0);

  for (let writes = 0; writes < 12; writes += 1) cluster.ask(0, write('other', String(writes)));
  cluster.wait(1_000);

  expect([oldRecords(), valueAt(cluster, 0, 'k')]).toEqual([0, 'v']);
});

test('a node tells of a damaged log of the epoch before, in which its state still was', () => {
  const cluster = new SeatedCluster({ seed: 1 }, [3], { snapshots: { ...defaultSnapshots, pauseMs: 10_000 } });
  cluster.ask(0, write('k', 'v'));
  cluster.admit(4);
  cluster.wait(3_000, () => cluster.traced.some(({ node, event }) => node === 0 && event === 'epoch-begun'));

  cluster.crash(0);
  cluster.world.disk(0).damage(consensusLogName, 1);
  cluster.restart(0);

  expect(cluster.traced.filter(({ event }) => event === 'log-set-aside')).toMatchObject([
    { node: 0, value: { log: consensusLogName } },
  ]);
});

test('in many worlds with crashes and lost messages, no write is lost and nobody disagrees', () => {
  const problems: string[] = [];
  for (let seed = 1; seed <= seedCount(3, 8); seed += 1) {
    const cluster = new SeatedCluster({ seed, link: { loss: seed % 2 === 0 ? 0.1 : 0 } }, [3, 1]);
    const written = new Map<string, string>();
    let next = 0;
    const load = (ms: number): void => {
      for (let step = 0; step < ms / 20; step += 1) {
        const machine = [0, 2][step % 2] as number;
        if (cluster.world.isAlive(machine)) {
          const key = `k${next}`;
          next += 1;
          cluster.nodes[machine]?.submit(cluster.request(write(key, key)), ({ outcome }) => {
            if (outcome === 'ok') {
              written.set(key, key);
            }
          });
        }
        cluster.wait(20);
      }
    };
    load(100);
    cluster.admit(4);
    load((seed % 7) * 10);
    const victim = seed % 3 === 0 ? 2 : null;
    if (victim !== null) {
      cluster.crash(victim);
    }
    load(600);
    if (victim !== null) {
      cluster.restart(victim);
    }
    load(1_500);
    const first = epochsOf(cluster, [0, 1, 2, 4]);
    if (first.some((epoch) => epoch !== 4)) {
      problems.push(`seed ${seed}: epochs ${first}`);
      continue;
    }
    cluster.admit(5, [0, 2, 4]);
    load(2_000);
    const second = epochsOf(cluster, [0, 5, 2, 4]);
    if (second.some((epoch) => epoch !== 5)) {
      problems.push(`seed ${seed}: epochs ${second}`);
      continue;
    }
    const lost = [...written.keys()].filter((key) => valueAt(cluster, 4, key) !== key);
    if (lost.length > 0 || disagreements(cluster).length > 0 || written.size < 100) {
      problems.push(`seed ${seed}: ${written.size} written, lost ${lost}, ${disagreements(cluster)}`);
    }
    const bad = cluster.traced.filter(({ event }) => ['halted', 'bad-message', 'evidence'].includes(event));
    if (bad.length > 0) {
      problems.push(`seed ${seed}: ${JSON.stringify(bad[0])}`);
    }
  }
  expect(problems).toEqual([]);
}, 300_000);
