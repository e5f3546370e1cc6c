import { describe, expect, test, vi } from 'vitest';
import { copyOf } from '../project.ts';
import { project } from './environments.ts';

vi.setConfig({ testTimeout: 900_000 });

const club = async (tests: string, BUG: string, stores = 'postgres,redis') =>
  copyOf(await project('timing', 'entries', `pytest -k test_${tests}`, stores, { BUG }));

const all = (group: string, views: string, outcome: string) =>
  Object.fromEntries(views.split(' ').map((view) => [`POST /${group}/${view}`, outcome]));

type Ended = Awaited<ReturnType<ReturnType<typeof copyOf>['run']>>;

const sourcesOf = ({ failures }: Ended) => failures.map(({ places }) => places?.[0]?.source);

describe.each([
  { name: 'the bug', BUG: '1', status: 1, outcome: 'failed' },
  { name: 'the twin', BUG: '0', status: 0, outcome: 'passed' },
])('with $name', ({ BUG, status, outcome }) => {
  const ifBug = <Item>(items: readonly Item[]) => (BUG === '1' ? items : []);

  test('a job runs before its commit, unless a delay, a patch of the tests or a refusal rules that out', async () => {
    const ended = await (await club('jobs', BUG)).run('races');

    const endpoints = {
      ...all('jobs', 'on_celery on_huey on_dramatiq on_rq retried locked', outcome),
      ...all('jobs', 'delayed patched', 'passed'),
      ...all('jobs', 'refused', 'partial'),
    };
    expect(ended, ended.said).toMatchObject({ status, endpoints, warnings: [] });
    expect(ended.cases.filter((name) => name.includes('after its job'))).toHaveLength(BUG === '1' ? 6 : 2);
    expect(ended.leftOut).toContain('the job club.jobs.with_program before the commit of POST /jobs/refused');
    expect(sourcesOf(ended)).toEqual(expect.arrayContaining([...ifBug(['with_lock.delay(request.POST["member"])'])]));
    expect(ended.failures.map(({ id }) => id)).toEqual(expect.arrayContaining([...ifBug(['serial-order-25ce66ca'])]));
  });

  test('a cached read comes between a write and its commit', async () => {
    const ended = await (await club('caches', BUG)).run('races');

    expect(ended, ended.said).toMatchObject({ status, endpoints: all('caches', 'add', outcome) });
    expect(ended.cases).toContainEqual(expect.stringContaining('after a read of GET /caches/names'));
    expect(sourcesOf(ended)).toEqual(ifBug([expect.stringContaining('cache.delete("names")')]));
  });

  test('a lock in memory meets a second process, and one in a cache of the tests leaves its endpoint partial', async () => {
    const ended = await (await club('locks', BUG)).run('races');

    const endpoints = { ...all('locks', 'in_memory', outcome), ...all('locks', 'in_cache', 'partial') };
    expect(ended, ended.said).toMatchObject({ status, endpoints });
    expect(ended.failures.map(({ excuse }) => excuse)).toEqual(ifBug([expect.stringContaining('needs two processes')]));
    expect(ended.leftOut).toContain('races of POST /locks/in_cache in two processes');
    expect(ended.leftOut).not.toContain('races of POST /locks/in_memory in two processes');
  });

  test('a replica lags until the request polls it, and another mirror does not', async () => {
    const ended = await (await club('replicas', BUG)).run('races');

    const endpoints = {
      ...all('replicas', 'counted fetched polled', outcome),
      ...all('replicas', 'audited', 'passed'),
    };
    expect(ended, ended.said).toMatchObject({ status, endpoints });
    expect(ended.cases.filter((name) => name.includes('replica lags'))).toHaveLength(BUG === '1' ? 3 : 2);
    expect(ended.failures.map(({ id }) => id)).toEqual(expect.arrayContaining([...ifBug(['correct-reads-78e33c5e'])]));
  });
});

test('a finding in two processes repeats, and is gone where the application has only one', async () => {
  const { run, again } = await club('locks', '1');
  const flags = ['races', '--endpoint', 'POST /locks/in_memory'];

  const { failures } = await run(...flags);
  const repeated = again(failures[0]!.id);
  const single = await (await club('locks', '1', '')).run(...flags, 'single.yaml');

  expect(repeated.status, repeated.said).toBe(1);
  expect(single.status, single.said).toBe(0);
  expect(single.leftOut).not.toContain('two processes');
});

test('a job that is queued after its commit gets no note under faults', async () => {
  const ended = await (await club('jobs', '0')).run('calls', '--endpoint', 'POST /jobs/on_celery');

  expect(ended, ended.said).toMatchObject({ status: 0, warnings: [] });
});
