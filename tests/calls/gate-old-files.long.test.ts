import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { application, bug, twin, unchanged } from './gate/project.ts';
import { withPostgres } from './run.ts';

vi.setConfig({ testTimeout: 600_000 });

// Release 0.4.0 gave these ids, and wrote this file but for its `why` and `until`. Never make them anew with a later one.
const stored = join(import.meta.dirname, 'gate/baseline-0.4.0.yaml');
const vote = { endpoint: 'POST /poll vote', table: 'polls', finding: 'serial-order-2828ca92', id: '441f47dc-3acf9856' };
const star = { endpoint: 'POST /rpc', table: 'stars', finding: 'serial-order-958370a0', id: 'd7c0f1bd-bec02ee2' };
const losing = (table: string) => ({ title: expect.stringContaining(`${table}.total`) });

describe('the files of 0.4.0, with renamed endpoints', withPostgres, () => {
  test('a baseline file lets a new path only warn, and an update converts it', async () => {
    const { gate, update, known, file } = application('races', 'renamed', 'cart');
    copyFileSync(stored, file);

    const before = await gate(bug);
    expect(before).toMatchObject(unchanged);
    for (const { endpoint } of [vote, star]) expect(before.gradesAt(endpoint)).toEqual(['accepted']);
    expect(before.gradesAt('POST /cart/items')).toEqual(['warning']);

    expect((await update(bug)).said).toContain('1 added, 3 kept, 0 removed');
    const { findings, tested } = known();
    for (const { damage } of findings) expect(damage.length).toBeGreaterThan(0);
    expect(findings).toContainEqual(
      expect.objectContaining({ ...losing('polls'), why: 'votes are only a hint', until: '2999-12-31' }),
    );
    expect(tested).toContainEqual(expect.objectContaining({ endpoint: vote.endpoint }));

    const after = await gate(bug);
    expect(after).toMatchObject(unchanged);
    expect(after.gradesAt('POST /cart/items')).toEqual(['accepted']);
  });

  test('an id under accept covers its finding, and no other path of the endpoint', async () => {
    const accept = [vote, star].map(({ finding }) => ({ finding, why: 'only a hint' }));

    expect(await application('races', 'renamed').run({ ...bug, accept })).toMatchObject({
      status: 1,
      failures: [losing('forks')],
    });
  });

  test.each([vote, star])('an id after --case repeats its case of $endpoint', async ({ id, table }) => {
    const { status, failures, cases } = await application('races', 'renamed').run(bug, '--case', id);

    expect({ status, failures }).toMatchObject({ status: 1, failures: [losing(table)] });
    expect(cases.filter((one) => !one.startsWith('skipped'))).toEqual([expect.stringMatching(/^failed /)]);
  });

  test('a name under skip covers the same requests', async () => {
    const traffic = { skip: ['POST /poll', 'POST /rpc [stars]'] };
    const ended = await application('races', 'renamed').run({ ...bug, traffic });

    expect(ended).toMatchObject({ status: 1, failures: [losing('forks')] });
    expect(ended.endpoints['POST /poll pin']).not.toBe('passed');
  });
});

describe('the files of 0.5.0', withPostgres, () => {
  const scenarios = ['writingRead', 'namedTables', 'rememberingRead', 'renamedPath'];
  const hidden = ['POST /monitors/*/label', 'GET /page', 'POST /bookings', 'POST /draws'];

  /** That release wrote one file with the bugs, and one without. */
  function under(name: 'bug' | 'twin') {
    const project = application('races', ...scenarios);
    copyFileSync(join(import.meta.dirname, `gate/baseline-0.5.0-${name}.yaml`), project.file);
    return project;
  }

  test('without a file the bugs fail that 0.5.0 could not see, and their twins pass', async () => {
    const { run } = application('races', ...scenarios);
    const [broken, sound] = [await run(bug), await run(twin)];

    for (const endpoint of hidden) expect.soft(broken.gradesAt(endpoint), endpoint).toContain('new');
    expect(broken.said).toContain('GET /draws as a read');
    expect(sound).toMatchObject({ status: 0, findings: [] });
  });

  test('they only warn under its file, and an update converts the file', async () => {
    const { gate, update, known } = under('bug');

    const before = await gate(bug);
    expect(before).toMatchObject(unchanged);
    for (const endpoint of hidden) expect.soft(before.gradesAt(endpoint), endpoint).toEqual(['warning']);
    expect(before.gradesAt('POST /likes')).toEqual(['accepted']);

    expect((await update(twin)).said).toContain('0 added, 0 kept, 1 removed');
    expect(known()).toMatchObject({ revision: 4, findings: [] });
    const after = await gate(bug);
    for (const endpoint of hidden) expect.soft(after.gradesAt(endpoint), endpoint).toContain('new');
  });

  test('a bug that 0.5.0 would have seen fails under its file, although its path has another id', async () => {
    const { status, failures } = await under('twin').gate(bug);

    expect(status).toBe(1);
    expect(failures).toMatchObject([{ ...losing('likes'), whyNew: expect.not.stringContaining('not tested before') }]);
  });
});
