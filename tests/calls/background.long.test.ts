import { describe, expect, test, vi } from 'vitest';
import { application, bug, twin } from './gate/project.ts';
import { withPostgres } from './run.ts';

vi.setConfig({ testTimeout: 300_000 });

type Ended = Awaited<ReturnType<ReturnType<typeof application>['run']>>;
const gradesIn = ({ findings }: Ended) => findings.map(({ status, cause }) => `${status} ${cause}`).sort();
const having = (text: RegExp) => expect.stringMatching(text);

describe('a webhook', withPostgres, () => {
  const keys = { redelivered: ['POST /hooks/*'] };
  const hooks = () => application('calls', 'topUp', 'parcel');

  test('fails although the file does not name it, and tells how to accept that', async () => {
    const ended = await hooks().run(bug);

    expect([ended.status, gradesIn(ended)], ended.said).toEqual([
      1,
      [
        'new possible-redelivery: parcels',
        'new possible-redelivery: wallets, webhook_calls',
        'warning event-order: parcels',
      ],
    ]);
    expect(ended.said).toContain('add this finding to "accept"');
  });

  test('fails where it counts again after its success, or after a later event', async () => {
    const ended = await hooks().run({ ...bug, keys });

    expect(gradesIn(ended), ended.said).toEqual([
      'new redelivery: parcels',
      'new redelivery: wallets, webhook_calls',
      'warning event-order: parcels',
    ]);
  });

  test('passes where it counts once, although it logs each delivery', async () => {
    const ended = await hooks().run({ ...twin, keys });

    expect([ended.status, gradesIn(ended)], ended.said).toEqual([0, ['warning minor-difference: webhook_calls']]);
    expect(ended.cases).toContainEqual(having(/^held .*delivered late/));
  });

  test('is also delivered again as a written operation', async () => {
    const operations = { topUp: 'POST /hooks/bank {"id": {value}}' };
    const ended = await application('calls', 'topUp').run(
      { ...bug, keys: { operations, traffic: undefined, redelivered: ['topUp'] } },
      'calls/top-up',
    );

    expect(gradesIn(ended), ended.said).toEqual(['new redelivery: wallets, webhook_calls']);
  });
});

describe('a silent job in the server', withPostgres, () => {
  const keys = { restarts: true, promises: { within: '3s' } };
  const written = (becomes: object) => ({
    ...keys,
    traffic: undefined,
    operations: { make: { write: 'POST /exports', read: 'GET /exports/{make.id}', becomes } },
  });
  const titlesIn = ({ failures }: Ended) => failures.map(({ title }) => title);

  test('gets stuck when the server dies, and may end as failed', async () => {
    const ended = await application('calls', 'slowExport').run({ ...bug, keys });

    expect(titlesIn(ended), ended.said).toEqual([
      'POST /exports reports success, and its job gets stuck; state stays "running"',
    ]);
  });

  test('passes where a sweep ends it', async () => {
    const ended = await application('calls', 'slowExport').run({ ...twin, keys });

    expect(ended.status, ended.said).toBe(0);
    expect(ended.cases).toContainEqual(having(/^held .*killed before: \(its job\)/));
  });

  test.each([
    [{ state: 'ready' }, [having(/state stays "failed"/)]],
    [[{ state: 'ready' }, { state: 'failed' }], []],
  ])('has only the ends of "becomes": %j', async (becomes, titles) => {
    const ended = await application('calls', 'slowExport').run({ ...twin, keys: written(becomes) }, 'calls/make');

    expect([ended.status, titlesIn(ended)], ended.said).toEqual([titles.length, titles]);
  });
});

describe('races', withPostgres, () => {
  const all = () => application('races', 'renewal', 'twoSnapshots', 'sharedResult');

  test('find a job that overwrites the next request, a shared result, and a sum of two snapshots', async () => {
    const ended = await all().run(bug);

    expect(gradesIn(ended), ended.said).toEqual([
      'new foreign-read: GET /cards/*',
      'new no-serial-order: licences',
      'new torn-read: GET /sum',
      'warning unsorted-statement: pots',
    ]);
  });

  test('pass their twins', async () => {
    const ended = await all().run(twin);

    expect([ended.status, gradesIn(ended)], ended.said).toEqual([
      0,
      ['warning late-job: licences', 'warning unsorted-statement: pots'],
    ]);
    for (const name of [/^held .*read during/, /^held .*another item.*commit/])
      expect(ended.cases).toContainEqual(having(name));
  });
});
