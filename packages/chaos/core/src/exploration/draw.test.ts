import { lie, qflowRegistry as registry } from '@qflow/plugin';
import { createRandom } from '@qflow/simulation';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { experiment } from '../experiment/define.ts';
import { at, seconds, when } from '../experiment/timeline.ts';
import { crash } from '../faults/crash.ts';
import { damageLog } from '../faults/damage-log.ts';
import { latency } from '../faults/latency.ts';
import { partition } from '../faults/partition.ts';
import { skewClock } from '../faults/skew-clock.ts';
import { settingsSchema } from '../settings/settings.ts';
import { register } from '../workloads/register.ts';
import { configured, plainConfiguration, startMsOf } from './configured.ts';
import { draw } from './draw.ts';
import { disksLost, mostHarmed } from './draw-damage.ts';

const one = experiment({
  name: 'nodes/leader-failure',
  question: '?',
  expectation: '!',
  cluster: { nodes: 4 },
  workload: register(),
  harmMs: seconds(8),
  timeline: [
    when('proposal-half-sent', crash({ nodes: 'leader' }), { afterMs: 500, lastsMs: 500, label: 'first' }),
    at(3_000, damageLog({ nodes: { role: 'any', count: 1 }, how: 'flip' }), { lastsMs: 1_000 }),
  ],
  recovery: { withinMs: seconds(10) },
  checks: [{ name: 'holds', check: () => ({ verdict: 'pass' }) }],
});
const target = { tolerance: (size: number) => Math.floor((size - 1) / 3) };
const drawn = (seed: number, which = one) =>
  draw({
    registry,
    experiment: which,
    target,
    settings: settingsSchema.parse({}),
    random: createRandom(seed),
  });
const seeds = fc.integer({ min: 0, max: 0xffff_ffff });

test('an experiment as data is the same experiment', () => {
  const again = configured(one, plainConfiguration(one));

  expect(plainConfiguration(again)).toEqual(plainConfiguration(one));
  expect(again.checks).toEqual(one.checks);
});

test('the same seed draws the same configuration, and it survives being written down', async () => {
  await fc.assert(
    fc.property(seeds, (seed) => {
      expect(JSON.parse(JSON.stringify(drawn(seed)))).toEqual(drawn(seed));
      expect(plainConfiguration(configured(one, drawn(seed)))).toEqual(drawn(seed));
    }),
  );
});

test('no more nodes are harmed at once, and no more disks lost in all, than the system tolerates', async () => {
  await fc.assert(
    fc.property(seeds, (seed) => {
      const { nodes, harmMs, timeline } = drawn(seed);
      const tolerance = target.tolerance(nodes);
      const planned = configured(one, drawn(seed)).timeline;
      expect(mostHarmed(planned, harmMs, { nodes, tolerance })).toBeLessThanOrEqual(tolerance);
      expect(disksLost(planned, tolerance)).toBeLessThanOrEqual(tolerance);
      expect(timeline.slice(0, 2).map(({ fault }) => fault)).toEqual(one.timeline.map(({ fault }) => fault.data));
    }),
  );
});

test('a swarm run stays within the tolerance, unless all nodes die at once while nothing else is harmed', async () => {
  const swarm = experiment({
    ...one,
    isSwarm: true,
    beyondTolerance: { nodes: 64, why: 'disks keep it', isAlone: true },
  });
  const reports = ['vote', 'chunk'];
  const kinds = new Set<string>();
  let atOneNode = 0;
  await fc.assert(
    fc.property(seeds, (seed) => {
      const request = { experiment: swarm, target: { ...target, reports }, settings: settingsSchema.parse({}) };
      const configuration = draw({ registry, ...request, random: createRandom(seed) });
      const { nodes, harmMs } = configuration;
      const tolerance = target.tolerance(nodes);
      const { timeline } = configured(swarm, configuration, registry);
      const isOfAll = ({ fault }: (typeof timeline)[number]) => fault.nodes === 'all' && fault.name === 'crash';
      const usual = timeline.filter((entry) => !isOfAll(entry));
      for (const { fault } of timeline) kinds.add(fault.name);
      atOneNode += timeline.filter(({ fault }) => typeof fault.nodes === 'object' && 'sameAs' in fault.nodes).length;

      expect(mostHarmed(usual, harmMs, { nodes, tolerance })).toBeLessThanOrEqual(tolerance);
      expect(mostHarmed(timeline, harmMs, { nodes, tolerance })).toBeLessThanOrEqual(nodes);
      expect(disksLost(timeline, tolerance)).toBeLessThanOrEqual(tolerance);
    }),
    { numRuns: 40 },
  );
  expect(kinds.size).toBeGreaterThan(10);
  expect(atOneNode).toBeGreaterThan(5);
});

test('a node that lost its disk has time to take part again before as many die as are tolerated', () => {
  const timeline = [at(seconds(3), crash({ nodes: { role: 'any', count: 'tolerance' } }))];
  const late = experiment({ ...one, harmMs: seconds(5), timeline });
  const restsMs = Array.from({ length: 100 }, (_, seed) => drawn(seed, late).timeline).flatMap(([own, ...further]) =>
    further
      .filter(({ fault }) => fault.kind === 'wipe')
      .map(({ starts, lastsMs }) => startMsOf(own!.starts) - startMsOf(starts) - lastsMs!),
  );

  expect(restsMs.length).toBeGreaterThan(2);
  expect(Math.min(...restsMs)).toBeGreaterThanOrEqual(1_500);
});

test('in some swarm runs a node dies for good amid other harm, but only where the cluster survives more than that', () => {
  const swarm = experiment({
    ...one,
    isSwarm: true,
    beyondTolerance: { nodes: 64, why: 'disks keep it', isAlone: true },
  });
  const sizes = Array.from({ length: 40 }, (_, seed) => drawn(seed, swarm))
    .filter(({ timeline, harmMs }) =>
      timeline.some(
        ({ fault, starts, lastsMs }) => fault.kind === 'crash' && lastsMs! >= harmMs && startMsOf(starts) < harmMs - 1,
      ),
    )
    .map(({ nodes }) => nodes);

  expect(new Set(sizes)).toEqual(new Set([7]));
});

test('an experiment that is meant for its size keeps it', () => {
  const fixed = experiment({ ...one, cluster: { nodes: 4, isFixed: true } });

  expect(new Set(Array.from({ length: 50 }, (_, seed) => drawn(seed, fixed).nodes))).toEqual(new Set([4]));
});

test('an experiment that goes beyond the tolerance keeps its size and gets no further harm', async () => {
  const beyond = experiment({ ...one, beyondTolerance: { nodes: 3, why: 'on purpose' } });
  await fc.assert(
    fc.property(seeds, (seed) => {
      expect(drawn(seed, beyond)).toMatchObject({ nodes: 4, timeline: { length: 2 } });
    }),
  );
});

test('seeds differ in kind: in size, links, load and harm', () => {
  const all = Array.from({ length: 200 }, (_, seed) => drawn(seed));
  const kinds = new Set(all.flatMap(({ timeline }) => timeline.slice(2).map(({ fault }) => fault.kind)));

  expect([...new Set(all.map(({ nodes }) => nodes))].sort((a, b) => a - b)).toEqual([4, 5, 6, 7, 8, 9, 10]);
  expect([...kinds].sort()).toEqual(
    'crash damage-log full-disk latency partition pause restart slow-disk terminate wipe'.split(' '),
  );
  for (const sort of [
    all.filter(({ conditions }) => conditions === null),
    all.filter(({ conditions }) => conditions?.link?.loss === 0),
    all.filter(({ conditions }) => (conditions?.link?.loss ?? 0) > 0),
    all.filter(({ conditions }) => conditions !== null && conditions.link === null),
    all.filter(({ conditions }) => (conditions?.machines.length ?? 0) > 0),
    all.filter(({ conditions }) => (conditions?.disks.length ?? 0) > 0),
    all.filter(({ conditions }) => (conditions?.clocks ?? []).some(({ jump }) => jump !== null)),
    all.filter(({ clients, nodes }) => clients < nodes),
    all.filter(({ timeline }) => timeline.length > 2),
  ]) {
    expect(sort.length).toBeGreaterThan(20);
  }
});

test('no limit keeps a node from its peers, its logs or the steps of its flows', async () => {
  await fc.assert(
    fc.property(seeds, (seed) => {
      const { nodes, conditions, harmMs } = drawn(seed);
      const { machines, disks, clocks } = conditions ?? { machines: [], disks: [], clocks: [] };
      for (const { descriptors, connections, inboxBytes, stepMemoryBytes, workers } of machines) {
        expect(connections ?? nodes).toBeGreaterThanOrEqual(nodes - 1);
        expect(descriptors ?? nodes + 16).toBeGreaterThanOrEqual(nodes - 1 + 16);
        expect(inboxBytes ?? 2 ** 18).toBeGreaterThanOrEqual(2 ** 18);
        expect(stepMemoryBytes ?? 2 ** 26).toBeGreaterThanOrEqual(2 ** 26);
        expect(workers).toBeGreaterThanOrEqual(1);
      }
      for (const { rate, jump } of clocks) {
        expect(rate).toBeGreaterThanOrEqual(0.95);
        expect(rate).toBeLessThanOrEqual(1.05);
        expect(jump?.atMs ?? 0).toBeLessThanOrEqual(harmMs);
      }
      for (const part of [machines, disks, clocks]) {
        const named = part.map(({ node }) => node);
        expect(new Set(named).size).toBe(named.length);
        expect(Math.max(0, ...named)).toBeLessThan(nodes);
      }
    }),
  );
});

test('every inbox has room for what the workload sends', () => {
  const bulky = experiment({ ...one, workload: { ...one.workload, leastInboxBytes: 2 ** 21 } });
  const machines = Array.from({ length: 50 }, (_, seed) => drawn(seed, bulky).conditions?.machines ?? []).flat();

  expect(new Set(machines.map(({ inboxBytes }) => inboxBytes))).toEqual(new Set([null, 2 ** 21, 2 ** 22]));
});

test('the world leaves clocks right that the experiment itself sets wrong', () => {
  const entry = at(500, skewClock({ nodes: 'leader', aheadMs: 60_000 }), { lastsMs: 500 });
  const skewed = experiment({ ...one, timeline: [entry] });
  const worlds = Array.from({ length: 50 }, (_, seed) => drawn(seed, skewed).conditions);

  expect(worlds.flatMap((world) => world?.clocks ?? [])).toEqual([]);
  expect(worlds.filter((world) => world !== null).length).toBeGreaterThan(20);
});

test('the world loses no lie, which somebody has to refuse', () => {
  const lies = experiment({ ...one, timeline: [at(500, lie({ nodes: 'leader', tamper: 0.5 }), { lastsMs: 500 })] });
  const links = Array.from({ length: 50 }, (_, seed) => drawn(seed, lies).conditions?.link ?? { loss: 0, delayMs: 0 });

  expect(links.filter(({ loss }) => loss > 0)).toEqual([]);
  expect(links.filter(({ delayMs }) => delayMs > 0).length).toBeGreaterThan(10);
});

test('further harm comes while the links of all are whole, where there is time for it', () => {
  const slow = at(0, latency({ nodes: 'all', delayMs: 100 }), { lastsMs: 3_000 });
  const first = Array.from({ length: 50 }, (_, seed) =>
    drawn(seed, experiment({ ...one, timeline: [slow] })).timeline.slice(1, 2),
  ).flat();

  expect(first.length).toBeGreaterThan(20);
  for (const { starts } of first) expect('atMs' in starts ? starts.atMs : 0).toBeGreaterThan(3_000);
});

test('a configuration that cannot be had is refused', () => {
  const plain = plainConfiguration(one);

  expect(() => configured(one, { ...plain, clients: 9 })).toThrow('9 clients cannot each ask another of 4 nodes');
  expect(() => configured(one, { ...plain, harmMs: 100 })).toThrow('outside the fault phase');
  expect(() => configured(one, { ...plain, workload: { name: 'bank', options: {} } })).toThrow('no workload "bank"');
  const [first] = plain.timeline;
  const unknown = { ...plain, timeline: [{ ...first!, fault: { kind: 'meteor' } }] };
  expect(() => configured(one, unknown)).toThrow('is no fault of the catalogue');
});

test('a ring is drawn only among so many nodes that it takes some links away', () => {
  const ring = { ...one, timeline: [at(500, partition({ nodes: 'all', shape: 'ring' }), { lastsMs: 500 })] };
  const sizes = new Set(Array.from({ length: 200 }, (_, seed) => drawn(seed, ring).nodes));
  expect([...sizes].toSorted((a, b) => a - b)).toEqual([4, 6, 7, 8, 9, 10]);
});
