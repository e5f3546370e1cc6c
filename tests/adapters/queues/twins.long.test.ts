// The adapters stand in for the workers. Each task has a bug, and a twin that is sound under its queue.
import { fileURLToPath } from 'node:url';
import { describe, expect, test, vi } from 'vitest';
import { shop } from '../node/shop.ts';
import { copyOf } from '../project.ts';
import { project } from '../python/environments.ts';

vi.setConfig({ testTimeout: 600_000 });

describe.for([
  ['1', 'failed', 1],
  ['0', 'passed', 0],
] as const)('with BUG=%s', ([BUG, outcome, code]) => {
  const all = (prefix: string, names: string) =>
    Object.fromEntries(names.split(/\s+/).map((name) => [prefix + name, outcome]));

  const python = async (group: string) =>
    copyOf(await project('queues', 'entries', `pytest -k test_${group}`, 'postgres,redis', { BUG }));

  async function bullmq(...flags: readonly string[]) {
    const choice = { packages: 'entries', node: 24, stores: 'postgres,redis', variables: { BUG } } as const;
    const folder = fileURLToPath(new URL('../node/entries', import.meta.url));
    return copyOf({ ...(await shop('node --test tests/wallets.spec.js', choice)), folder }).run(...flags);
  }

  test('a task that finds its lock taken comes again after the other run, or is refused', async () => {
    const { status, said, endpoints } = await (await python('locks')).run('races');

    const names = `celery_retry celery_quiet_retry celery_reject celery_copy rq_retry
      huey_retry huey_lock dramatiq_retry dramatiq_copy`;
    const expected = { ...all('task locks.', names), ...all('task rounds.', 'each_hour') };
    expect([status, endpoints], said).toEqual([code, expected]);
  });

  test('a second delivery has the id of the first', async () => {
    const { status, said, endpoints } = await (await python('repeats')).run();

    expect([status, endpoints], said).toEqual([code, all('task repeats.', 'celery_id rq_id huey_id dramatiq_id')]);
  });

  test('only a delivery that its queue would make finishes the work of a task', async () => {
    const { status, said, endpoints } = await (await python('errors')).run('calls');

    const names = `celery_acknowledged celery_killed celery_ignore celery_early_reject
      dramatiq_limit dramatiq_throws dramatiq_skip`;
    expect([status, endpoints], said).toEqual([code, all('task errors.', names)]);
  });

  test('a task keeps its name in an object, and in a decorator without wraps', async () => {
    const { status, said, endpoints } = await (await python('names')).run('races');

    const tasks = all('task tasks.', 'in_object in_celery in_huey in_wrappers');
    expect([status, endpoints], said).toEqual([code, { ...tasks, ...all('function tasks.', 'Interest.__call__') }]);
  });

  test('a task of django-tasks is an entry, and no part of the request that enqueues it', async () => {
    const { run } = copyOf(
      await project('django-tasks', 'entries', 'django test --settings settings', 'postgres', { BUG }),
    );

    const { status, said, endpoints } = await run('calls');

    const expected = { 'POST /tickets': 'passed', 'task shop.views.print_ticket': outcome };
    expect([status, endpoints], said).toEqual([code, expected]);
  });

  test('a job of BullMQ that puts itself off races in its second delivery too', async () => {
    const { status, said, endpoints } = await bullmq('races', '--endpoint', 'task wallets:locked');

    expect([status, endpoints], said).toMatchObject([code, all('task wallets:', 'locked')]);
  });

  test('a job of BullMQ keeps its id and its data, and gets its attempts', async () => {
    const names = 'steps once attempts final';

    const { status, said, endpoints } = await bullmq(
      'calls',
      ...names.split(' ').flatMap((name) => ['--endpoint', `task wallets:${name}`]),
    );

    expect([status, endpoints], said).toMatchObject([code, all('task wallets:', names)]);
  });
});
