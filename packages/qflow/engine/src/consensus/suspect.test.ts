import { expect, test } from 'vitest';
import { defaultTiming } from '../configuration.ts';
import { isSuspended, leaderOf } from './leader-schedule.ts';
import { contradictions, SmallCluster } from './testing/small-cluster.ts';

/** The bound of `network/split-brain`. A real link notices a silence only after about that time. */
const servesWithinMs = 3_000;

function cutOff(cluster: SmallCluster, nodes: readonly number[], change: 'cut' | 'heal' = 'cut'): void {
  for (const node of nodes) {
    for (const peer of cluster.indices().filter((index) => !nodes.includes(index))) {
      cluster.world.network[change](node, peer);
      cluster.world.network[change](peer, node);
    }
  }
}

/** Seven nodes, of which two are suspended. The cluster has stopped where one node leads the next three views. */
function beforeRepeatedLeader(seed: number) {
  const cluster = new SmallCluster({
    nodes: 7,
    seed,
    timing: defaultTiming,
    silenceDetectedMs: servesWithinMs,
  }).start();
  cluster.wait(100);
  const { core } = cluster.driver(0);
  const leaders = () => [0, 1, 2].map((ahead) => leaderOf(core.schedule, core.view + ahead));
  const absent = [3, 4];
  cutOff(cluster, absent);
  while (new Set(leaders()).size > 1 || leaders().includes(0)) {
    expect(core.view).toBeLessThan(200);
    expect(cluster.finalizes(1, 0)).toBe(true);
  }
  cutOff(cluster, absent, 'heal');
  expect(cluster.reaches(cluster.total(0))).toBe(true);
  expect(absent.map((node) => isSuspended(core.schedule, node, core.view + 1))).toEqual([true, true]);
  return { cluster, core, leader: leaderOf(core.schedule, core.view) };
}

const viewChangesOf = (cluster: SmallCluster, sinceView: number) =>
  cluster
    .said('view-change')
    .filter(({ node }) => node === 0)
    .map(({ value }) => value as { view: number; from: number; why: string })
    .filter(({ view }) => view > sinceView);

test.for([1, 2, 3, 4, 5])('each leader that is cut off costs one timeout, however often it leads (seed %i)', (seed) => {
  const { cluster, core, leader } = beforeRepeatedLeader(seed);
  const { view } = core;
  const next = leaderOf(core.schedule, view + 3);

  cutOff(cluster, [leader, next]);

  expect(cluster.finalizes(1, 0, servesWithinMs)).toBe(true);
  expect(viewChangesOf(cluster, view)).toMatchObject([
    { from: leader },
    { from: leader, why: 'suspicion' },
    { from: leader, why: 'suspicion' },
    { from: next },
  ]);
  expect(contradictions(cluster.said('vote'))).toEqual([]);
});

test('a leader that is heard again gets its next turn', () => {
  const { cluster, core, leader } = beforeRepeatedLeader(1);
  cutOff(cluster, [leader]);
  expect(cluster.finalizes(1, 0)).toBe(true);

  cutOff(cluster, [leader], 'heal');
  expect(cluster.finalizes(1, 0) && cluster.reaches(cluster.total(0))).toBe(true);
  const { view } = core;

  expect(cluster.finalizes(30, 0)).toBe(true);
  expect(viewChangesOf(cluster, view)).toEqual([]);
  expect(core.schedule.standings[leader]).toMatchObject({ failures: 0 });
});

test('a node that alone does not hear a leader waits for it again, since its block has reached the others', () => {
  const { cluster, core, leader } = beforeRepeatedLeader(1);
  const { view } = core;
  const hasGivenUp = (one: number) => core.rounds.get(one)?.own.nullify != null;
  cutOff(cluster, [0]);
  cluster.submit(0);
  cluster.world.run({ until: () => hasGivenUp(view) });

  for (const peer of cluster.indices().slice(1)) {
    cluster.world.network.heal(0, peer);
    if (peer !== leader) cluster.world.network.heal(peer, 0);
  }
  cluster.world.run({ until: () => core.view > view });

  expect(core).toMatchObject({ view: view + 1, viewBegan: 'notarized' });
  expect(hasGivenUp(view + 1)).toBe(false);
});
