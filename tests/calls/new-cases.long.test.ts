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

const failuresIn = ([detail]: readonly ExperimentResult[]) => detail!.checks.flatMap(findingsOf);

describe('the kinds of case beyond one fault or race, under traffic', withPostgres, () => {
  test.each([
    ['series', 'no-recovery', 'requests in a row'],
    ['idle', 'crash', 'all idle connections'],
    ['logins', 'gave-up', 'refused the logins'],
    ['first-use', 'no-recovery', 'on a fresh deployment'],
  ])('fail the run for the bug "%s"', async (BUG, rule, event) => {
    const { status, details, endpoints, said } = await notes({ BUG }).run();

    expect([status, endpoints], said).toEqual([1, { 'POST /notes': 'failed' }]);
    expect(failuresIn(details), said).toContainEqual(
      expect.objectContaining({
        cause: expect.stringContaining(rule),
        summary: expect.stringContaining(event),
      }),
    );
  });

  test('fail a read that turns an error into a 404, and so does its case alone', async () => {
    const { run } = notes({ BUG: 'read' });
    const { status, details, said } = await run();
    const [finding] = failuresIn(details);
    expect([status, finding?.cause], said).toEqual([1, 'wrong-read: the read']);

    const again = await run('--case', finding!.cases[0]!);
    expect([again.status, failuresIn(again.details)[0]?.id], again.said).toEqual([1, finding!.id]);
  });

  test('find nothing in the twin', async () => {
    const { status, details, said } = await notes({}).run('--fail-on', 'warning');

    expect(status, said).toBe(0);
    expect(details[0]!.cases!.map(({ name }) => name).join()).toMatch(/its read.*21 errors.*idle.*refused.*first use/);
    expect(details[0]!.waitsMs).toHaveProperty('rewind');
  });

  test.each([
    ['idle', 3],
    ['none', 0],
  ])('leave a server open that crashes and cannot start twice, and pass its twin (bug: %s)', async (BUG, code) => {
    const { status, said } = await notes({ BUG, STARTS_ONCE: '1' }).run();

    expect(status, said).toBe(code);
  });

  test.each([
    ['first-race', ['failed-first-use']],
    ['none', []],
  ])('race two first uses (bug: %s)', async (BUG, rules) => {
    const { status, details, said } = await notes({ BUG }, {}, 'races').run('--all-cases');

    expect([status, failuresIn(details).map(({ cause }) => cause?.split(':')[0])], said).toEqual([rules.length, rules]);
    expect(details[0]!.cases!.map(({ name }) => name).join(), said).toContain('(first use)');
  });

  test('leave out the first uses of a server that starts slowly', async () => {
    const { status, details, said } = await notes({ START_MS: '4100' }).run();

    expect(status, said).toBe(0);
    expect(details[0]!.leftOut, said).toMatchObject([{ why: expect.stringContaining('a start takes') }]);
  });

  test('are as many as --try expects, and those that the file rules out are listed', async () => {
    const { run } = notes({}, { restarts: false });
    const [{ said }, { details }] = [await run('--try'), await run()];

    expect(said).toContain(`Expected: about ${details[0]!.cases!.length} cases`);
    expect(details[0]!.leftOut).toMatchObject([{ kind: 'first-use-faults', lacks: 'deployments' }]);
  });
});
