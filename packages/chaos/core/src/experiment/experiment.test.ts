import { pass } from '@qflow/checkers';
import { createRandom } from '@qflow/simulation';
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { crash } from '../faults/crash.ts';
import { damageLog } from '../faults/damage-log.ts';
import { latency } from '../faults/latency.ts';
import { pause } from '../faults/pause.ts';
import { resetLinks } from '../faults/reset-links.ts';
import { settingsSchema } from '../settings/settings.ts';
import { register } from '../workloads/register.ts';
import { type ExperimentDefinition, experiment, needsOf } from './define.ts';
import { misfit } from './fits.ts';
import { greatestHarm, scheduleOf } from './schedule.ts';
import { at, every, seconds, type TimelineEntry, when } from './timeline.ts';

const definition: ExperimentDefinition = {
  name: 'nodes/leader-failure',
  question: 'Is it?',
  expectation: 'It is.',
  cluster: { nodes: 7 },
  workload: register(),
  timeline: [at(seconds(1), crash({ nodes: 'leader' }), { lastsMs: seconds(2), label: 'first' })],
  recovery: { withinMs: 1_000 },
  checks: [{ name: 'holds', check: () => pass() }],
};
const defined = (changes: Partial<ExperimentDefinition> = {}) => experiment({ ...definition, ...changes });
const any = (count: number) => ({ role: 'any', count }) as const;

test('fills in what is left out, and lets nobody change it', () => {
  const complete = defined();

  expect(complete).toMatchObject({ baselineMs: 2_000, harmMs: 3_000 });
  expect(() => Object.assign(complete, { harmMs: 1 })).toThrow();
});

test.each<[string, Partial<ExperimentDefinition>, string]>([
  ['a name without suite', { name: 'leader-failure' }, 'name: must look like suite/experiment'],
  ['no check', { checks: [] }, 'checks: an experiment without a check'],
  ['a check twice', { checks: [definition.checks[0]!, definition.checks[0]!] }, '"holds" stands twice'],
  [
    'an answer of no check',
    { answeredBy: ['agreement'] },
    'answeredBy: "agreement" is none of its checks, which are holds',
  ],
  ['no answer', { answeredBy: [] }, 'answeredBy: a question that no check answers'],
  ['no node', { cluster: { nodes: 0 } }, 'cluster.nodes'],
  ['a fault after the harm', { harmMs: 500 }, 'timeline.0: starts at 1000 ms, outside the fault phase of 500 ms'],
  [
    'regions that are not as many nodes as there are',
    { timeline: [at(0, latency({ nodes: 'all', delayMs: 9, shape: { regions: [3, 3] } }))] },
    'timeline.0: Regions of 3, 3 nodes are 6, and chosen are 7.',
  ],
  ['a label twice', { timeline: [...definition.timeline, ...definition.timeline] }, 'the label "first" stands twice'],
  [
    'an order that chance cannot change',
    {
      order: 'drawn',
      timeline: [...definition.timeline, at(seconds(1.5), crash({ nodes: 'leader' }), { lastsMs: 100 })],
    },
    'order: it cannot be random, since an entry lasts longer than the 500 ms until the next one',
  ],
  ['an unknown label', { timeline: [at(0, crash({ nodes: { sameAs: 'x' } }))] }, 'no earlier entry is labelled "x"'],
  ['a share above one', { blastRadius: 2 }, 'blastRadius'],
])('refuses %s, naming the experiment and the field', (_, changes, message) => {
  expect(() => defined(changes)).toThrow(message);
  expect(() => defined(changes)).toThrow(/^Experiment "/);
});

test('needs what its faults need, and an armed moment needs the trace', () => {
  const timeline = [
    when('proposed', pause({ nodes: 'leader' }), { afterMs: 0 }),
    at(0, damageLog({ nodes: any(1), how: 'flip' })),
  ];

  expect(needsOf(defined({ timeline }))).toEqual([
    'processes.kill',
    'processes.pause',
    'processes.restart',
    'disks.wipe',
    'disks.flip',
    'trace.arm',
  ]);
});

test('says what is missing where, and where it would run', () => {
  const target = { name: 'qflow', workloads: ['register'] };
  const here = { name: 'simulation', offers: ['processes.pause'] } as const;
  const there = [{ name: 'processes', offers: ['processes.kill', 'processes.restart'] }, here] as const;

  expect(misfit(defined(), here, target, there)).toBe(
    'Fault "crash" needs processes.kill, which the "simulation" environment does not offer. Run it with --env processes.',
  );
  expect(misfit(defined(), there[0], target, there)).toBeNull();
  expect(misfit(defined(), { ...here, lacks: { 'processes.kill': 'it has none' } }, target)).toBe(
    'Fault "crash" needs processes.kill, which cannot be done on this machine: it has none. No environment here offers it.',
  );
  expect(misfit(defined(), there[0], { name: 'redis', workloads: ['list'] })).toContain('"redis"');
});

test('the same seed and settings give the same schedule', async () => {
  const timeline = [at(0, pause({ nodes: any(1) }), { lastsMs: 50, repeats: every(100, 20) })];
  await fc.assert(
    fc.property(fc.integer(), fc.double({ min: 0, max: 1, noNaN: true }), (seed, failureRate) => {
      const settings = settingsSchema.parse({ failureRate });
      const once = scheduleOf(defined({ timeline }), settings, createRandom(seed));

      expect(scheduleOf(defined({ timeline }), settings, createRandom(seed))).toEqual(once);
      // The fault that the question is about is always injected, unless nothing is.
      expect(once.opportunities[0]?.leftOut === null).toBe(failureRate > 0);
      expect(once.isControlRun).toBe(failureRate === 0);
    }),
  );
});

const third = { names: ['n3'] };

test.each<[string, readonly TimelineEntry[], number]>([
  ['one after the other', [at(0, crash({ nodes: any(1) }), { lastsMs: 100 }), at(100, crash({ nodes: any(2) }))], 2],
  ['at one time', [at(0, crash({ nodes: any(1) }), { lastsMs: 200 }), at(100, crash({ nodes: any(2) }))], 3],
  ['until the end', [at(0, crash({ nodes: 'leader' })), at(900, crash({ nodes: 'leader' }))], 2],
  ['as many as tolerated', [at(0, crash({ nodes: { role: 'any', count: 'tolerance' } }))], 2],
  ['the same again', [at(0, crash({ nodes: any(1) }), { label: 'a' }), at(9, pause({ nodes: { sameAs: 'a' } }))], 1],
  ['one by its name, and its links', [at(0, crash({ nodes: third })), at(9, resetLinks({ nodes: third }))], 1],
  ['nobody', [], 0],
])('the most nodes harmed at once: %s', (_, timeline, most) => {
  const schedule = scheduleOf(defined({ timeline, harmMs: 1_000 }), settingsSchema.parse({}), createRandom(1));

  expect(greatestHarm(schedule, 2, 7)).toBe(most);
});

test('a drawn order gives each entry the moment of another, and the same one for the same seed', () => {
  const timeline = [1, 2, 3, 4, 5].map((node) =>
    at(seconds(node), crash({ nodes: { names: [`n${node}`] } }), { lastsMs: seconds(0.5) }),
  );
  const momentsOf = (seed: number, order: 'written' | 'drawn'): readonly number[] => {
    const schedule = scheduleOf(defined({ timeline, order }), settingsSchema.parse({}), createRandom(seed));
    return schedule.opportunities.map(({ atMs }) => atMs);
  };
  const written = timeline.map((_, place) => seconds(place + 1));

  expect(momentsOf(1, 'written')).toEqual(written);
  expect(momentsOf(1, 'drawn')).toEqual(momentsOf(1, 'drawn'));
  const orders = Array.from({ length: 30 }, (_, seed) => momentsOf(seed, 'drawn'));
  expect(new Set(orders.map(String)).size).toBeGreaterThan(20);
  for (const moments of orders) expect(moments.toSorted((one, other) => one - other)).toEqual(written);
});
