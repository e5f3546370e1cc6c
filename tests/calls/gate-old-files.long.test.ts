import { copyFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { application, bug, unchanged } from './gate/project.ts';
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
    expect(await application('races', 'renamed').run(bug, '--case', id)).toMatchObject({
      status: 1,
      said: expect.stringContaining('1 case, 1 failed'),
      failures: [losing(table)],
    });
  });

  test('a name under skip covers the same requests', async () => {
    const traffic = { skip: ['POST /poll', 'POST /rpc [stars]'] };
    const ended = await application('races', 'renamed').run({ ...bug, traffic });

    expect(ended).toMatchObject({ status: 1, failures: [losing('forks')] });
    expect(ended.endpoints['POST /poll pin']).not.toBe('passed');
  });
});
