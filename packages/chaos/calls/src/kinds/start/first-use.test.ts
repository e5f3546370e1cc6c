import { caseEvents, valuesOfEvents } from '@qflow/core';
import { describe, expect, test } from 'vitest';
import { charge, type Suite, simulate } from '../../testing/simulate.ts';
import type { Program, Request } from '../../testing/simulated-application.ts';

const after = (setUp: (request: Request) => Promise<unknown>): Program => ({
  spend: async (request) => void (await setUp(request).then(() => charge(request))),
});

const defaultRow = (bug: boolean) =>
  after(async ({ db }) => (await db.list('plans')).length > 0 || db.insert('plans', bug ? {} : { id: 1 }));

/** Loads once for each deployment. The bug also keeps a failure. */
function remembered(bug: boolean, load: (request: Request) => Promise<unknown>) {
  const loads = new WeakMap<object, Promise<unknown>>();
  return (request: Request) => {
    const loading = loads.get(request.data) ?? load(request);
    loads.set(request.data, loading);
    loading.catch(() => bug || loads.delete(request.data));
    return loading;
  };
}

describe.each<[string, Suite, string, (bug: boolean) => Program]>([
  ['a default row', 'first-races', 'no-serial-order', defaultRow],
  ['a rejected promise', 'first-calls', 'no-recovery', (bug) => after(remembered(bug, ({ db }) => db.list('plans')))],
  [
    'a set-up in two steps',
    'first-calls',
    'half-done',
    (bug) =>
      after(async ({ db }) => {
        const work = () => db.insert('plans', { id: 1 }).then(() => db.insert('prices', { id: 1 }));
        return (await db.select('plans', 1)) ?? (bug ? work() : db.transaction(work));
      }),
  ],
  [
    'the first member becomes the owner',
    'first-races',
    'no-serial-order',
    (bug) => ({
      spend: ({ db, value }) =>
        db.transaction(async () => {
          if (!bug) await db.lock(1);
          await db.insert('members', { name: value, isOwner: (await db.list('members')).length === 0 });
          return 200;
        }),
    }),
  ],
])('%s', (_, suite, rule, program) => {
  test('fails only in cases of the first use', async () => {
    const { rules, cases } = await simulate(suite, program(true));

    expect(rules).toEqual([rule]);
    expect(cases.filter(({ outcome, name }) => outcome !== 'held' && !name.includes('(first use)'))).toEqual([]);
  });

  test.each(['first-races', 'first-calls'] as const)('has a twin that holds in %s', async (one) => {
    const { rules, cases } = await simulate(one, program(false));

    expect(rules).toEqual([]);
    if (one === suite) expect(cases.map(({ name }) => name).join()).toContain('(first use)');
  });
});

test.each([
  ['no first use', async () => undefined, {}, []],
  ['a read of the catalogue', remembered(false, ({ db }) => db.list('pg_type')), {}, ['catalogue']],
  ['"restarts: false"', remembered(false, ({ db }) => db.list('plans')), { restarts: false }, ['restarts: false']],
])('an application with %s keeps its deployment, and an untested first use is listed', async (_, setUp, keys, whys) => {
  const deployments = new Set<object>();
  const program = after((request) => setUp(request).then(() => deployments.add(request.data)));
  const { history } = await simulate('first-races', { ...program, keys });

  expect(deployments.size).toBe(1);
  expect(valuesOfEvents(history, caseEvents.leftOut)).toMatchObject(
    whys.map((why) => ({ why: expect.stringContaining(why) })),
  );
});
