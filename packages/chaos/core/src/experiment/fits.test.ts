import { type Checker, pass } from '@qflow/checkers';
import { expect, test } from 'vitest';
import { capabilities } from '../cluster/harms/table.ts';
import { crash } from '../faults/crash.ts';
import { damageLog } from '../faults/damage-log.ts';
import { partition } from '../faults/partition.ts';
import { pause } from '../faults/pause.ts';
import { register } from '../workloads/register.ts';
import { type ExperimentDefinition, experiment } from './define.ts';
import type { Experiment } from './experiment.ts';
import { fitted, misfit } from './fits.ts';
import { mostVictims } from './resize.ts';
import { at, seconds, when } from './timeline.ts';

const check = (name: string, ...reads: string[]): Checker => ({ name, reads, check: () => pass() });
const defined = (changes: Partial<ExperimentDefinition> = {}): Experiment =>
  experiment({
    name: 'nodes/leader-failure',
    question: 'Is it?',
    expectation: 'It is.',
    cluster: { nodes: 7 },
    workload: register(),
    harmMs: seconds(5),
    timeline: [at(seconds(1), crash({ nodes: 'leader' }), { lastsMs: seconds(1) })],
    recovery: { withinMs: 1_000 },
    checks: [check('holds'), check('agreement', 'finalized')],
    answeredBy: ['holds'],
    ...changes,
  });

const environment = { name: 'namespaces', offers: capabilities } as const;
const etcd = {
  name: 'etcd',
  workloads: ['register'],
  reports: [],
  size: 3,
  tolerance: (nodes: number) => Math.floor((nodes - 1) / 2),
};
const onEtcd = (changes: Partial<ExperimentDefinition>, target: object = {}): Experiment => {
  const found = fitted(defined(changes), { environment, target: { ...etcd, ...target } });
  if (typeof found === 'string') throw new Error(found);
  return found;
};
const blind = { what: 'agreement', why: 'nodes of target "etcd" do not report "finalized"' };
const any = (count: number) => ({ role: 'any', count }) as const;

test('a target that reports everything, and has no size of its own, gets the experiment as it is written', () => {
  const { size, reports, ...silent } = etcd;
  const written = defined();

  expect(fitted(written, { environment, target: { ...silent, reports: ['finalized'] } })).toEqual(written);
  // Whoever does not say what its nodes write may write anything.
  expect(fitted(written, { environment, target: silent })).toEqual(written);
});

test('checks that find nothing to read are left out, and said to be', () => {
  const { checks, leftOut } = onEtcd({});

  expect(checks.map(({ name }) => name)).toEqual(['holds']);
  expect(leftOut).toEqual([blind]);
});

test.each<[string, Partial<ExperimentDefinition>]>([
  ['one of those that answer it', { answeredBy: ['holds', 'agreement'] }],
  ['any, where none is said to answer it', { answeredBy: undefined as never }],
])('a question is not asked without the evidence of %s', (_, changes) => {
  expect(misfit(defined(changes), environment, etcd)).toBe(
    'Its question is answered by the check "agreement", and nodes of target "etcd" do not report "finalized". It runs on a target that reports this event.',
  );
});

test('harm comes at its time where nobody tells of its moment, if the question allows it', () => {
  const moment = (orAtOnce?: true) => ({
    timeline: [
      when('proposed', crash({ nodes: 'leader' }), { afterMs: 500, ...(orAtOnce === undefined ? {} : { orAtOnce }) }),
    ],
  });
  const why = 'nodes of target "etcd" do not report "proposed"';

  expect(onEtcd(moment(true))).toMatchObject({
    timeline: [{ starts: { atMs: 500 } }],
    leftOut: [{ what: 'the moment "proposed"', why }, blind],
  });
  expect(onEtcd(moment(true), { reports: ['proposed'] }).timeline).toMatchObject([{ starts: { afterMs: 500 } }]);
  expect(
    onEtcd(moment(true), { reports: ['proposed'], offers: ['processes.kill', 'processes.restart'] }),
  ).toMatchObject({
    timeline: [{ starts: { atMs: 500 } }],
  });
  expect(misfit(defined(moment()), environment, etcd)).toContain(
    `Its faults must come at exact steps, and ${why}. It runs on`,
  );
});

test('harm that a target cannot suffer is left out where the question can do without it', () => {
  const timeline = (ifPossible: object) => [
    at(0, crash({ nodes: any(1) }), { lastsMs: 100, label: 'first' }),
    at(200, damageLog({ nodes: { sameAs: 'first' }, how: 'tear' }), { lastsMs: 100, ...ifPossible }),
  ];
  const offers = capabilities.filter((one) => !one.startsWith('disks.'));

  expect(onEtcd({ timeline: timeline({ ifPossible: true }) }, { offers })).toMatchObject({
    timeline: [{ fault: { name: 'crash' } }],
    leftOut: [{ what: expect.stringContaining('log'), why: expect.stringContaining('disks.tear') }, blind],
  });
  expect(misfit(defined({ timeline: timeline({}) }), environment, { ...etcd, offers })).toContain('disks.tear');
});

test('a target with a size of its own gives the cluster that size, and harm that it bears', () => {
  const { cluster, timeline } = onEtcd({
    cluster: { nodes: 7, clients: 5 },
    timeline: [at(500, crash({ nodes: 'leader' })), at(2_500, crash({ nodes: 'leader' }))],
  });

  expect(cluster).toEqual({ nodes: 3, clients: 3 });
  // Seven nodes bear two at once, and three do not: the first is back before the second goes.
  expect(timeline.map(({ lastsMs }) => lastsMs)).toEqual([1_000, undefined]);
});

test.each<[string, Partial<ExperimentDefinition>, string]>([
  ['a node that it names', { timeline: [at(0, pause({ nodes: { names: ['n5'] } }))] }, 'there is no n5 among 3 nodes'],
  [
    'regions',
    { timeline: [at(0, partition({ nodes: 'all', shape: { regions: [3, 2, 2] } }))] },
    'Regions of 3, 2, 2 nodes are 7, and chosen are 3.',
  ],
  [
    'anybody left',
    { timeline: [at(0, pause({ nodes: { role: 'any', count: { allBut: 3 } } }))] },
    'none is left for it',
  ],
])('a cluster of another size that has not %s is refused', (_, changes, why) => {
  expect(misfit(defined(changes), environment, etcd)).toMatch(/^It is written for 7 nodes, target "etcd" has 3, and /);
  expect(misfit(defined(changes), environment, etcd)).toContain(why);
});

test('harm that shows nothing in a cluster of another size is left out with the checks that judge it alone', () => {
  const [ifPossible, lastsMs] = [true, 500] as const;
  const one = at(0, crash({ nodes: any(1) }), { lastsMs });
  const split = partition({ nodes: { role: 'any', count: 'too-many' }, shape: 'aside' });
  const ring = partition({ nodes: 'all', shape: 'ring' });
  const judged = { ifPossible, lastsMs, judgedBy: ['agreement'] };

  const { checks, leftOut } = onEtcd(
    { timeline: [one, at(1_000, split, judged), at(2_000, ring, { ifPossible, lastsMs })] },
    { reports: ['finalized'] },
  );

  expect(checks.map(({ name }) => name)).toEqual(['holds']);
  expect(leftOut).toEqual([
    { what: expect.stringContaining('cut the links'), why: 'some of 3 nodes are a quorum all the same' },
    { what: 'agreement', why: 'some of 3 nodes are a quorum all the same' },
    { what: expect.stringContaining('ring'), why: 'among 3 nodes it is on no link' },
  ]);
});

test('checks are told how many faulty nodes the target survives', () => {
  const tolerating = (tolerance: number): Checker => check(`survives ${tolerance}`);
  const { checks } = onEtcd({ checks: [{ ...check('survives 2'), tolerating }], answeredBy: ['survives 2'] });

  expect(checks.map(({ name }) => name)).toEqual(['survives 1']);
});

const inRadius = (blastRadius: number, changes: Partial<ExperimentDefinition>, target: object = { size: undefined }) =>
  fitted(defined(changes), { environment, target: { ...etcd, ...target }, settings: { blastRadius } }) as Experiment;

test('a cluster grows up to ten nodes to fit a blast radius, unless its size is given', () => {
  expect([0.2, 0.125, 0.1, 0.09].map((radius) => inRadius(radius, {}).cluster.nodes)).toEqual([7, 8, 10, 7]);
  expect(inRadius(0.1, { beyondTolerance: { nodes: 7, why: 'it is the question' } }).cluster.nodes).toBe(7);
  expect(inRadius(0.1, {}, { size: 3 }).cluster.nodes).toBe(3);
  expect(inRadius(0.1, { cluster: { nodes: 7, isFixed: true } }).cluster.nodes).toBe(7);
});

test('a blast radius reduces the victims, and the result says so', () => {
  const { timeline, leftOut } = inRadius(0.2, { timeline: [at(0, crash({ nodes: any(3) }))] });

  expect(timeline[0]!.fault.describe()).toBe('kill 1 node with SIGKILL');
  expect(leftOut).toContainEqual({
    what: 'further victims of "crash"',
    why: 'a blast radius of 0.2 allows 1 of 7 nodes',
  });
});

test('a node counts once, however many faults name it', () => {
  const on = (...names: string[]) => at(0, pause({ nodes: { names } }));

  expect(mostVictims(defined({ timeline: [on('n1'), on('n1')] }), 2)).toBe(1);
  expect(mostVictims(defined({ timeline: [on('n1', 'n2'), on('n2', 'n3')] }), 2)).toBe(3);
  expect(mostVictims(defined({ timeline: [on('n1'), at(0, pause({ nodes: 'all' }))] }), 2)).toBe(7);
});
