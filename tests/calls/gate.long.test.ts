import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { application, bug, twin, unchanged } from './gate/project.ts';
import { withPostgres } from './run.ts';

vi.setConfig({ testTimeout: 600_000 });

const reversed = { ...bug, tests: 'reversed' } as const;
const short = { ...bug, tests: 'short' } as const;
const withDamage = (damage: object) =>
  expect.objectContaining({ damage: expect.arrayContaining([expect.objectContaining(damage)]) });

describe('the gate stays green', withPostgres, () => {
  describe.each([
    { order: 'reversed', before: bug, after: reversed },
    { order: 'restored', before: reversed, after: bug },
  ])('when the order is $order', ({ before, after }) => {
    test('of reads that show an orphan or hide it', async () => {
      const { update, gate } = application('calls', 'orphan', 'untagged');
      await update(before);
      const ended = await gate(after);

      expect(ended).toMatchObject(unchanged);
      for (const endpoint of ['POST /posts', 'POST /articles']) expect(ended.gradesAt(endpoint)).toContain('accepted');
    });

    test('of two requests on one path, and of the words in a slug', async () => {
      const { update, gate, file } = application('races', 'twoAmounts', 'slug');
      await update(before);
      const ended = await gate(after);

      expect(ended).toMatchObject(unchanged);
      expect(ended.pathsOf('POST /purses/*/spend')).toMatchObject([{ requests: 2 }]);
      expect(ended.gradesAt('POST /topics/*/replies/*/like')).toEqual(['accepted']);
      expect(readFileSync(file, 'utf8')).not.toContain('river');
    });
  });

  test('when openapi is added or removed', async () => {
    const { update, gate, cwd, file } = application('races', 'endsEarly');
    const openapi = join(cwd, 'openapi.json');
    const paths = { '/gifts': { post: {} }, '/gifts/{giftId}/spend': { post: {} } };
    writeFileSync(openapi, JSON.stringify({ openapi: '3.0.0', paths }));
    const described = { ...bug, traffic: { openapi } };
    const accepted = { ...unchanged, findings: [{ status: 'accepted' }] };

    await update(bug);
    expect(await gate(described)).toMatchObject(accepted);

    rmSync(file);
    await update(described);
    expect(await gate(bug)).toMatchObject(accepted);
  });

  test('with a finding that changes no data', async () => {
    const { update, gate, known } = application('races', 'undamaged');
    await update(twin);
    const ended = await gate(bug);

    expect(ended).toMatchObject(unchanged);
    expect(ended.gradesAt('POST /handles')).toEqual(['accepted']);
    for (const { damage } of known().findings) expect(damage.length).toBeGreaterThan(0);
  });
});

describe('the gate turns red beside a known finding', withPostgres, () => {
  test('when another endpoint begins to lose the same column', async () => {
    const { update, gate } = application('races', 'wholeRow');
    expect((await update(twin)).gradesAt('POST /earn')).toEqual(['accepted']);

    expect(await gate(bug)).toMatchObject({
      status: 1,
      failures: [withDamage({ endpoint: 'POST /rename', trigger: 'race', table: 'players', columns: ['points'] })],
    });
  });

  test('when a doubled row can also be orphaned, and when two successes begin to free a seat twice', async () => {
    const { update, gate } = application('races', 'watchers', 'leaveTwice');
    expect((await update(twin)).gradesAt('POST /leave')).toEqual(['accepted']);
    const { status, gradesAt, failuresAt } = await gate(bug);

    expect(status).toBe(1);
    expect(gradesAt('POST /issues/*/watch')).toEqual(['accepted', 'new']);
    expect(failuresAt('DELETE /issues/*')).toEqual([withDamage({ table: 'watchers' })]);
    expect(failuresAt('POST /leave')).toMatchObject([
      { consequence: 'data', whyNew: expect.stringContaining('clubs') },
    ]);
    expect(failuresAt('POST /leave')[0]?.whyNew).not.toContain('not tested before');
  });

  test('when it begins to double the rows of a table that is only named like one of sessions', async () => {
    const { update, gate } = application('races', 'namedSessions');
    await update(twin);

    expect(await gate(bug)).toMatchObject({ status: 1, failures: [withDamage({ table: 'sessions' })] });
  });

  test('when a half-done write begins to report success', async () => {
    const { update, gate } = application('calls', 'halfDone');
    expect((await update(twin)).findings).toContainEqual(withDamage({ trigger: 'fault', table: 'savings' }));
    const { status, failures } = await gate(bug);

    expect(status).toBe(1);
    expect(failures).toContainEqual(withDamage({ trigger: 'acknowledged fault', table: 'savings' }));
  });

  test('when a leftover that only warned begins to break a read', async () => {
    const { update, gate } = application('calls', 'hiddenOrphan');
    const { findings } = await update(twin);
    expect(findings).toContainEqual(withDamage({ table: 'posts' }));
    expect(findings.filter(({ onlyWarns }) => !onlyWarns)).toEqual([]);
    const { status, gradesAt } = await gate(bug);

    expect(status).toBe(1);
    expect(gradesAt('POST /posts')).toContain('new');
  });
});

describe('the baseline file remembers the tested paths', withPostgres, () => {
  test('a finding on a new path says so, outlives its path, and is fixed only by a fix', async () => {
    const { update, gate, known } = application('races', 'cart');
    await update(short);
    expect(known().tested).toMatchObject([{ endpoint: 'POST /cart/items', paths: expect.anything() }]);
    expect(await gate(bug)).toMatchObject({
      status: 1,
      failures: [{ whyNew: expect.stringContaining('not tested before') }],
    });
    expect((await update(bug)).said).toContain('1 added, 0 kept, 0 removed');

    expect(await gate(short)).toMatchObject(unchanged);
    expect((await update(short)).said).toContain('0 added, 1 kept, 0 removed');

    expect(await gate(twin)).toMatchObject({ status: 0, said: expect.stringContaining('is fixed') });
    expect((await update(twin)).said).toContain('0 added, 0 kept, 1 removed');
  });

  test('a run is inconclusive when its tests end before a tested endpoint', async () => {
    const { update, gate } = application('races', 'endsEarly');
    await update(twin);

    expect(await gate(short)).toMatchObject({ status: 3, endpoints: { 'POST /gifts/*/spend': 'gone' } });
  });

  test('the rest of a run with --for only warns in another such run, and fails in a full one', async () => {
    const { update, gate, known } = application('races', 'slowCounters');
    await update(bug, '--for', '6s');
    // An earlier one may have had some of its cases.
    const { endpoint, cause } = known().untested.at(-1);
    expect(cause).toBe('no-time');

    const again = await gate(reversed, '--for', '6s');
    expect(again).toMatchObject(unchanged);
    expect(again.findings.map(({ status }) => status)).toContain('accepted');

    const longer = await gate(bug, '--for', '5m');
    expect(longer).toMatchObject(unchanged);
    expect(longer.gradesAt(endpoint)).toEqual(['warning']);

    const full = await gate(bug);
    expect(full.status).toBe(1);
    expect(full.failuresAt(endpoint)).toHaveLength(1);
  });
});
