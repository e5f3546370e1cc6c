import { completedOperations } from '@qflow/checkers';
import { createRandom } from '@qflow/simulation';
import { virtualClock } from '@qflow/testkit';
import { expect, test } from 'vitest';
import type { Cluster } from '../cluster/cluster.ts';
import type { NodeSelection } from '../cluster/selection.ts';
import { clusterNodesOf, mistakeInServices } from '../cluster/services.ts';
import { experiment } from '../experiment/define.ts';
import { misfit } from '../experiment/fits.ts';
import { scheduleOf } from '../experiment/schedule.ts';
import { at } from '../experiment/timeline.ts';
import { worstByService } from '../experiment/worst-by-service.ts';
import { pause } from '../faults/pause.ts';
import { settingsSchema } from '../settings/settings.ts';
import { register } from '../workloads/register.ts';
import type { Injection } from './injection/injection.ts';
import { Victims } from './injection/victims.ts';

const web = { name: 'web', nodes: ['web-1', 'web-2', 'web-3'], tolerance: 2 };
const db = { name: 'db', nodes: ['db-1', 'db-2'], tolerance: 1 };
const services = [web, db];
const nodes = clusterNodesOf({ services }, 5);
const oneOfDb = { role: 'any', count: 1, service: 'db' } as const;
const toleratedOfFirst = { role: 'any', count: 'tolerance' } as const;

const pausing = (...selections: readonly NodeSelection[]) =>
  experiment({
    name: 'nodes/services',
    question: 'Does it survive?',
    expectation: 'It does.',
    cluster: { nodes: 5 },
    workload: register({ keys: 1, ratePerSecond: 1 }),
    timeline: selections.map((selection) => at(0, pause({ nodes: selection }))),
    recovery: { withinMs: 1 },
    checks: [completedOperations({ atLeast: 1 })],
  });

/** The victims of faults that overlap. */
async function admitted(selections: readonly NodeSelection[], ceiling?: number) {
  const cluster = {
    ...{ nodes, services, tolerance: 2, clock: virtualClock(), processes: { state: async () => 'running' } },
    observe: async () => nodes.map((node) => ({ node, answered: true, leader: `${node.service}-2` })),
  } as unknown as Cluster;
  const radius = { experiment: pausing(...selections), ceiling };
  const victims = new Victims({ cluster, radius, random: createRandom(1) }, { selectWithinMs: 0, roomWithinMs: 0 });
  const { signal } = new AbortController();
  const picks = radius.experiment.timeline.map((entry) =>
    victims.admitted({ opportunity: { entry } } as Injection, signal),
  );
  return (await Promise.all(picks)).flat();
}

test('each service may lose as many nodes as it tolerates, at the same time', async () => {
  expect((await admitted([toleratedOfFirst, oneOfDb])).map(({ service }) => service)).toEqual(['web', 'web', 'db']);
});

test('each service has a leader of its own', async () => {
  expect(await admitted(['leader', { ...oneOfDb, role: 'leader' }])).toMatchObject([
    { name: 'web-2' },
    { name: 'db-2' },
  ]);
});

test("a service cannot borrow another's tolerance", async () => {
  await expect(admitted([oneOfDb, oneOfDb])).rejects.toThrow('affects 2 of 2 nodes of db at once, and allowed are 1');
});

test('the blast radius counts all services together', async () => {
  await expect(admitted([toleratedOfFirst, oneOfDb], 0.4)).rejects.toThrow('affects 3 of 5 nodes at once');
});

test('a plan counts victims by service', () => {
  const planned = pausing(toleratedOfFirst, oneOfDb, { names: ['web-1', 'db-1'] });
  const schedule = scheduleOf(planned, settingsSchema.parse({}), { unit: () => 0 });

  expect(worstByService(schedule, { nodes, services, tolerance: 2 }).map(({ victims }) => victims)).toEqual([3, 2]);
});

test('an unknown service or node, and an environment without services, are named before anything starts', () => {
  const plain = { name: 'processes', offers: ['processes.pause'] } as const;
  const hosting = { ...plain, hostsServices: true } as const;
  const target = { name: 'shop', workloads: ['register'], services };

  expect(misfit(pausing(oneOfDb), hosting, target)).toBeNull();
  expect(misfit(pausing({ ...oneOfDb, service: 'bd' }), hosting, target)).toContain('no service "bd" among web, db');
  expect(misfit(pausing({ names: ['n1'] }), hosting, target)).toContain('there is no n1');
  expect(misfit(pausing(oneOfDb), plain, target)).toContain('environment does not run');
});

test.each([
  [{ nodes: ['../db'] }, 'lower-case letters'],
  [{ nodes: ['web-1'] }, '"web-1" is taken'],
  [{ nodes: ['clients'] }, '"clients" is taken'],
  [{ nodes: [] }, 'needs a node'],
  [{ tolerance: 3 }, 'a tolerance from 0'],
])('a service with %j is refused', (change, mistake) => {
  expect(mistakeInServices([web, { ...db, ...change }])).toContain(mistake);
});
