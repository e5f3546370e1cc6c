import { join } from 'node:path';
import { type ExperimentResult, findingsOf } from '@qflow/core';
import { describe, expect, test, vi } from 'vitest';
import { project, withPostgres } from './run.ts';

vi.setConfig({ testTimeout: 300_000 });

const client = `fetch(process.env.AT + '/notes', { method: 'POST' }).then(() => fetch(process.env.AT + '/notes/1'))`;
const notes = (env: object, keys: object = {}, suite = 'calls') =>
  project({
    target: {
      start: [process.execPath, join(import.meta.dirname, 'new-cases.mjs')],
      services: { db: 'postgres' },
      env: { PORT: '{port}', DB: '{db}', ...env },
      traffic: { run: [process.execPath, '-e', client], env: { AT: '{url}' } },
      promises: { within: '1s' },
      ...keys,
    },
    experiments: [suite],
  });

const warningsIn = ([detail]: readonly ExperimentResult[]) => (detail!.warnings ?? []).flatMap(findingsOf);

describe('the kinds of case that traffic of 0.4.0 lacked', withPostgres, () => {
  test.each([
    ['series', 'no-recovery', 'requests in a row'],
    ['idle', 'crash', 'all idle connections'],
    ['logins', 'gave-up', 'refused the logins'],
    ['first-use', 'no-recovery', 'on a fresh deployment'],
  ])('warn of the bug "%s", and fail no run', async (BUG, rule, event) => {
    const { status, details, endpoints, said } = await notes({ BUG }).run();

    expect([status, endpoints], said).toEqual([0, { 'POST /notes': 'passed' }]);
    expect(warningsIn(details), said).toContainEqual(
      expect.objectContaining({
        id: expect.stringMatching(/^new-cases-/),
        cause: expect.stringContaining(rule),
        summary: expect.stringContaining(event),
      }),
    );
  });

  test('warn of a read that turns an error into a 404, and its case alone fails with --fail-on warning', async () => {
    const { run } = notes({ BUG: 'read' });
    const { status, details, said } = await run();
    const [finding] = warningsIn(details);
    expect([status, finding?.cause], said).toEqual([0, 'wrong-read: the read']);

    const again = await run('--case', finding!.cases[0]!, '--fail-on', 'warning');
    expect([again.status, warningsIn(again.details)[0]?.id], again.said).toEqual([1, finding!.id]);
  });

  test('find nothing in the twin', async () => {
    const { status, details, said } = await notes({}).run('--fail-on', 'warning');

    expect(status, said).toBe(0);
    expect(details[0]!.cases!.map(({ name }) => name).join()).toMatch(/its read.*21 errors.*idle.*refused.*first use/);
    expect(details[0]!.waitsMs).toHaveProperty('rewind');
  });

  test.each(['idle', 'none'])('leave the verdict of a server that cannot start twice (bug: %s)', async (BUG) => {
    const { status, details, said } = await notes({ BUG, STARTS_ONCE: '1' }).run();

    expect(status, said).toBe(0);
    expect(details[0]!.leftOut).toContainEqual(expect.objectContaining({ check: 'new-cases' }));
  });

  test.each([
    ['first-race', ['failed-first-use']],
    ['none', []],
  ])('race two first uses (bug: %s)', async (BUG, rules) => {
    const { status, details, said } = await notes({ BUG }, {}, 'races').run('--all-cases');

    expect([status, warningsIn(details).map(({ cause }) => cause?.split(':')[0])], said).toEqual([0, rules]);
    expect(details[0]!.cases!.map(({ name }) => name).join(), said).toContain('(first use)');
  });

  test('leave out the first uses of a server that starts slowly', async () => {
    const { status, details, said } = await notes({ START_MS: '4100' }).run();

    expect(status, said).toBe(0);
    expect(details[0]!.leftOut, said).toMatchObject([
      { why: expect.stringContaining('a start takes'), check: 'new-cases' },
    ]);
  });

  test('are as many as --try expects, and those that the file rules out are listed', async () => {
    const { run } = notes({}, { restarts: false });
    const [{ said }, { details }] = [await run('--try'), await run()];

    expect(said).toContain(`Expected: about ${details[0]!.cases!.length} cases`);
    expect(details[0]!.leftOut).toMatchObject([{ kind: 'first-use-faults', lacks: 'deployments' }]);
  });
});
