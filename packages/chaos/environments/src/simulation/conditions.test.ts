import type { Conditions } from '@qflow/core';
import { createWorld } from '@qflow/simulation';
import { expect, test } from 'vitest';
import { fakeTarget } from '../compliance/fake-target.ts';
import { liveHistory } from '../compliance/live-history.ts';
import { imposeConditions, worldOf } from './conditions.ts';
import { simulation } from './simulation.ts';

const usual: Conditions = { link: null, limits: { linkQueueBytes: null }, machines: [], disks: [], clocks: [] };

test('what is as usual asks for nothing', () => {
  expect(worldOf(usual)).toEqual({});
});

test('machines, disks and clocks become as asked, and those of nodes that there are not are left out', () => {
  const world = createWorld({ seed: 1, nodes: 2 });
  const machine = { stepMs: 0.1, inboxBytes: 9, descriptors: 8, connections: 7, workers: 1, stepMemoryBytes: 6 };
  const disk = { writeMs: 0.1, syncMs: 2, tearing: 1 };
  const drift = { rate: 1.05, jump: null };
  imposeConditions(world, {
    ...usual,
    machines: [
      { node: 1, ...machine },
      { node: 2, ...machine },
    ],
    disks: [
      { node: 1, ...disk },
      { node: 2, ...disk },
    ],
    clocks: [
      { node: 0, rate: 1, jump: { atMs: 100, byMs: -5_000 } },
      { node: 1, ...drift },
      { node: 2, ...drift },
    ],
  });

  expect(world.limits(1)).toMatchObject(machine);
  expect(world.limits(0)).not.toMatchObject(machine);
  expect(world.disk(1).rule).toMatchObject(disk);
  const before = world.machineClock(0).calendarMs();
  world.run({ untilMs: 200 });
  expect(world.machineClock(0).calendarMs() - before).toBeCloseTo(200 - 5_000);
  expect(world.machineClock(0).machineMs()).toBeCloseTo(200);
  expect(world.machineClock(1).machineMs()).toBeCloseTo(210);
});

test('a node reports a jump of its calendar when it starts after that jump', async () => {
  const history = liveHistory();
  const clocks = [{ node: 1, rate: 1, jump: { atMs: 10_000, byMs: 60_000 } }];
  const request = { target: fakeTarget(), size: 2, seed: 1, runId: 'run', history };
  const cluster = await simulation().deploy({ ...request, conditions: { ...usual, clocks } });
  async function restartAll(): Promise<void> {
    for (const node of cluster.nodes) {
      await cluster.processes!.kill(node);
      await cluster.processes!.start(node);
    }
  }

  await restartAll();
  await cluster.clock.sleep(15_000 - cluster.clock.nowNs() / 1e6);
  await restartAll();
  await cluster.stop();

  expect(history.events.filter((one) => 'event' in one && one.event === 'calendar-jumped')).toMatchObject([
    { node: 'n2', value: { byMs: 60_000, agoMs: expect.closeTo(5_000, -3) } },
  ]);
});
