import { describe, expect, test, vi } from 'vitest';
import { application, bug, twin } from './gate/project.ts';
import { withPostgres } from './run.ts';

vi.setConfig({ testTimeout: 600_000 });

describe('the grade of a finding', withPostgres, () => {
  test('two deletions that leave right data are a note, under any method', async () => {
    const { status, endpoints, gradesAt, said } = await application('races', 'leaveTwice', 'deleteTwice', 'ticket').run(
      twin,
    );

    expect([status, said]).toEqual([0, expect.stringContaining('the data is right')]);
    expect(gradesAt('POST /leave')).toEqual(['warning']);
    expect(gradesAt('DELETE /booking')).toEqual(['warning']);
    expect(endpoints['POST /admit']).toBe('passed');
  });

  test('a ticket that admits twice fails, and so does a DELETE that frees a seat twice', async () => {
    const { status, failuresAt } = await application('races', 'deleteTwice', 'ticket').run(bug);

    expect(status).toBe(1);
    expect(failuresAt('POST /admit')).toHaveLength(1);
    expect(failuresAt('DELETE /booking')).toMatchObject([
      { consequence: 'data', title: expect.not.stringContaining('the data is right') },
    ]);
  });

  test('a leftover fails if any recorded read then responds with 500', async () => {
    const { run } = application('calls', 'orphan');
    const broken = await run(bug);

    expect(broken).toMatchObject({ status: 1, endpoints: { 'POST /posts': 'failed' } });
    for (const { excuse = '' } of broken.failures) expect(excuse).not.toContain('ignore');
    expect(await run(twin)).toMatchObject({ status: 0, endpoints: { 'POST /posts': 'passed' } });
  });

  test('a lost message only warns, and a lost audit line fails with the line for ignore', async () => {
    const keys = { messages: ['mail'] };
    const { gradesAt, failuresAt, findings } = await application('calls', 'mail', 'audit').run({ ...twin, keys });

    expect(gradesAt('POST /forgot')).toEqual(['warning']);
    expect(failuresAt('POST /notes')).not.toEqual([]);
    for (const { excuse } of failuresAt('POST /notes')) expect(excuse).toContain('ignore: [audit_log]');
    for (const { cure = '' } of findings.filter(({ endpoints }) => endpoints?.includes('POST /forgot')))
      expect(cure).not.toContain('one transaction');
  });

  test('a mailed code that was never stored fails, and so does lost work', async () => {
    expect(await application('calls', 'mail', 'runJobs', 'fallbackJob').run(bug)).toMatchObject({
      status: 1,
      endpoints: { 'POST /forgot': 'failed', 'POST /run-jobs': 'failed', 'POST /pages': 'failed' },
    });
  });

  test('a job that stays claimed comes with the line for ignore, and a queued repair is shown', async () => {
    const { endpoints, failuresAt, findings } = await application('calls', 'runJobs', 'fallbackJob').run(twin);

    expect(endpoints['POST /run-jobs']).toMatch(/passed|failed/);
    for (const { excuse } of failuresAt('POST /run-jobs')) expect(excuse).toMatch(/ignore.*job/);
    const acknowledged = findings.find(({ damage }) =>
      damage?.some(({ trigger, table }) => trigger === 'acknowledged fault' && table === 'page_links'),
    );
    expect(JSON.stringify([acknowledged?.summary, acknowledged?.differences])).toContain('repair_job');
  });

  test('the findings of one lazily made row share a group, and another cause stays outside', async () => {
    const { failuresAt } = await application('races', 'lazyRow', 'ticket').run(bug);
    const group = failuresAt('POST /photos')[0]?.group;

    expect(group).toBeDefined();
    for (const endpoint of ['POST /songs', 'POST /videos']) expect(failuresAt(endpoint)).toMatchObject([{ group }]);
    expect(failuresAt('POST /admit')).toEqual([expect.not.objectContaining({ group })]);
  });
});
