import { join } from 'node:path';
import { type ExperimentResult, findingsOf } from '@qflow/core';
import { describe, expect, test, vi } from 'vitest';
import { project, withPostgres } from './run.ts';

vi.setConfig({ testTimeout: 600_000 });

const role = (name: string) => [process.execPath, join(import.meta.dirname, 'commands.mjs'), name];
const trafficTo = (...paths: string[]) => ({
  run: [
    process.execPath,
    '--input-type=module',
    '-e',
    `for (const path of process.argv.slice(1)) await fetch(process.env.AT + path, { method: 'POST' })`,
    ...paths,
  ],
  env: { AT: '{url}' },
});
const env = { PORT: '{port}', DB: '{db}' };
const invoices = (commands: string[], keys: object = {}) =>
  project({
    target: {
      start: role('server'),
      before: role('migrate'),
      services: { db: 'postgres' },
      env,
      outside: { 'bank.test': 'stub' },
      traffic: trafficTo('/invoices', '/invoices'),
      commands: Object.fromEntries(commands.map((name) => [name, role(name)])),
      ...keys,
    },
  });
const written = {
  traffic: undefined,
  operations: {
    invoice: { write: 'POST /invoices', read: 'GET /invoices/{invoice.id}' },
    cancel: { write: 'POST /invoices/{invoice.id}', refused: 409 },
  },
};

const findingsIn = (details: readonly ExperimentResult[]) =>
  details.flatMap(({ checks, warnings = [] }) => [...checks, ...warnings]).flatMap(findingsOf);
const rulesIn = (details: readonly ExperimentResult[]) =>
  [...new Set(findingsIn(details).map(({ cause }) => cause.split(':')[0]))].sort();

describe('a command', withPostgres, () => {
  test.each([
    ['calls', 'unlocked', 'failed', ['doubled']],
    ['calls', 'marks-first', 'failed', ['stuck-retry']],
    ['calls', 'flagged', 'failed', expect.arrayContaining(['stuck-retry'])],
    ['calls', 'forgetful', 'failed', ['doubled']],
    ['calls', 'leased', 'passed', expect.arrayContaining(['blocked-retry'])],
    ['calls', 'claims', 'failed', ['stuck-retry']],
    ['calls', 'gives-up', 'passed', ['minor-difference']],
    ['calls', 'goes-on', 'passed', []],
    ['calls', 'limited', 'passed', []],
    ['calls', 'logged', 'passed', []],
    ['races', 'unlocked', 'failed', ['no-serial-order']],
    ['races', 'refuses', 'passed', []],
    ['races', 'yields', 'passed', []],
  ])('in %s, "%s" has %s', async (suite, name, outcome, rules) => {
    const { endpoints, details, said } = await invoices([name]).run(suite, '--endpoint', name);

    expect([endpoints[`command ${name}`], rulesIn(details)], said).toEqual([outcome, rules]);
  });

  describe.each([
    ['traffic', { traffic: trafficTo('/invoices', '/invoices', '/invoices/1') }],
    ['commands', written],
  ])('meets a cancellation in races/%s', (source, keys) => {
    test.each([
      ['resumes', 1],
      ['skips', 0],
    ])('"%s" ends with %i', async (name, code) => {
      const { status, said } = await invoices([name], keys).run(`races/${source}`, '--endpoint', 'command *');

      expect(status, said).toBe(code);
    });
  });

  test.each([
    ['sweep', 0, ['repaired-by-command']],
    ['resumes', 1, ['half-done']],
  ])('"%s" after a half-done request ends with %i', async (name, code, rules) => {
    const { run } = invoices([name], { env: { ...env, IN_TWO_STEPS: 1 } });
    const { status, details, said } = await run('calls', '--endpoint', 'POST /invoices');

    expect([status, rulesIn(details)], said).toEqual([code, rules]);
  });

  test('is untested without work or success, and --try tells why', async () => {
    const { run } = invoices(['idle', 'broken']);
    const { status, endpoints, said } = await run('races', '--endpoint', 'command *');

    expect(status, said).not.toBe(0);
    expect(endpoints, said).toMatchObject({ 'command idle': 'no-work', 'command broken': 'command-fails' });
    expect((await run('races', '--try')).said).toMatch(
      /idle: untested.*due in invoices.*broken: untested.*exit code 1/s,
    );
  });

  test('runs only once if it calls no described service', async () => {
    const { endpoints, said } = await invoices([], { commands: { other: 'true' } }).run(
      'races',
      '--endpoint',
      'command *',
    );

    expect(endpoints['command other'], said).toBe('command-unseen');
  });

  test('keeps its finding under --case and in a baseline file', async () => {
    const { run } = invoices(['unlocked']);
    const [finding] = findingsIn((await run('races')).details);
    const again = await run('races', '--case', finding!.cases[0]!);
    expect(findingsIn(again.details)[0]?.id, again.said).toBe(finding!.id);

    await run('races', '--baseline', 'known.yaml', '--update-baseline');
    const { status, said } = await run('races', '--baseline', 'known.yaml');
    expect(status, said).toBe(0);
  });
});
