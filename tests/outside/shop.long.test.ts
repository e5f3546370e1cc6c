import { execFileSync } from 'node:child_process';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeAll, describe, expect, test, vi } from 'vitest';
import { parse } from 'yaml';
import { API_KEY, PAY, runShop, startShop, withShop } from './shop.ts';

const ONE_CHARGE = ['POST /v1/charges'];
const DOUBLED = 'doubled: POST pay.test/v1/charges';
const REFUNDED = 'stuck-retry: POST pay.test/v1/charges';
const options = { ...withShop, timeout: 600_000 };
const causesOf = (findings: readonly { cause: string }[]) => [...new Set(findings.map(({ cause }) => cause))];

describe("with Stripe's SDK", options, () => {
  let directory: string;
  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), 'shop-'));
    cpSync(join(import.meta.dirname, 'shop'), directory, { recursive: true });
    const run = (program: string, ...words: string[]) => execFileSync(program, words, { cwd: directory });
    run('npm', 'install', '--no-audit', '--no-fund', '--ignore-scripts');
    run('python3', '-m', 'venv', '.venv');
    run('.venv/bin/pip', 'install', '--quiet', '--no-compile', '--requirement', 'requirements.txt');
    return () => rmSync(directory, { recursive: true, force: true });
  }, 600_000);

  describe.each([
    ['Node.js', 'node shop.mjs', 'node --test e2e.mjs'],
    ['Python', '.venv/bin/python shop.py', '.venv/bin/python -m unittest test_shop'],
  ])('in %s', (_, start, run) => {
    test.each([
      ['random-key', DOUBLED, true],
      ['no-key', DOUBLED, false],
      ['changing-parameter', expect.stringMatching(/^stuck-retry/), false],
    ])('the bug %s fails', async (variant, cause, hasNamespaces) => {
      const shop = startShop({ variant, directory, hasNamespaces, keys: { start } });

      const { status, said, calls, failures } = await shop.end();

      expect([status, calls, causesOf(failures)], said).toEqual([1, ONE_CHARGE, [cause]]);
      expect(failures[0]!.steps.filter(({ to, matters }) => to === 'outside' && matters)).toHaveLength(2);
      expect(shop.filesWith(API_KEY)).toEqual([]);
    });

    test.each([true, false])('the twin passes (namespaces: %s)', async (hasNamespaces) => {
      const { status, said, calls, endpoints } = await runShop({ directory, hasNamespaces, keys: { start } });

      expect([status, calls, endpoints[PAY]], said).toEqual([0, ONE_CHARGE, 'passed']);
      expect(said).not.toContain('outside-named');
    });

    test.each([
      ['random-key', 1, [DOUBLED]],
      ['sound', 0, []],
    ])('its own tests judge the variant %s', async (variant, code, causes) => {
      const keys = {
        start: undefined,
        traffic: undefined,
        env: { VARIANT: variant },
        tests: { run, skip: ['POST /orders'] },
      };

      const { status, said, calls, failures, tests } = await runShop({ directory, keys });

      expect([status, calls, causesOf(failures), tests?.passed], said).toEqual([code, ONE_CHARGE, causes, 1]);
    });
  });

  test('a search after a write accuses nobody', async () => {
    const { status, said, calls, endpoints } = await runShop({ variant: 'searches', directory });

    expect([status, endpoints[PAY], calls], said).toEqual([3, 'outside', ['GET /v1/charges/search', ...ONE_CHARGE]]);
    expect(said).toContain('GET /v1/charges/search at pay.test follows a write');
  });
});

test('a webhook that follows the response gets its faults', options, async () => {
  const keys = { outside: { '*.test': 'stub' }, restarts: false, messages: ['POST alerts.test/events'] };

  const { said, warnings } = await runShop({ variant: 'announces', keys, words: ['calls'] });

  expect(causesOf(warnings), said).toContain('repeated-message: POST alerts.test/events');
});

test.each([
  ['key-in-metadata', 1, [DOUBLED]],
  ['key-in-field', 0, []],
  ['refunds', 1, [REFUNDED]],
  ['refunds-and-renews', 0, []],
])('a stub judges the variant %s', options, async (variant, code, causes) => {
  const keys = { outside: { 'pay.test': 'stub' }, restarts: false };

  const { status, said, failures } = await runShop({ variant, keys, words: ['calls'] });

  expect([status, causesOf(failures)], said).toEqual([code, causes]);
});

describe('the provider', options, () => {
  test('gets no refund, and the printed line for its stub shows that a retry gets the refunded charge back', async () => {
    const first = await runShop({ variant: 'refunds' });
    expect([first.status, first.endpoints[PAY], first.calls], first.said).toEqual([3, 'outside', ONE_CHARGE]);
    const outside = parse(/Add under "outside": (.*)/.exec(first.said)![1]!);

    const { status, said, calls, failures } = await runShop({ variant: 'refunds', keys: { outside } });

    expect([status, causesOf(failures), calls], said).toEqual([1, [REFUNDED], ONE_CHARGE]);
    expect(said).toContain('POST pay.test/v1/refunds has taken this call back');
  });

  test.each([
    [{}, 3],
    [{ 'alerts.test': 'refuse' }, 0],
  ])('gets nothing from a stub, or from an error path (%j)', async (more, code) => {
    const { status, said, calls } = await runShop({
      variant: 'alerts',
      keys: { outside: { 'pay.test': 'stub', ...more } },
    });

    expect([status, calls], said).toEqual([code, []]);
    expect(said.includes('Add under "outside": "alerts.test: stub"')).toBe(code === 3);
  });

  test('gets nothing with a certificate that the tool does not trust', async () => {
    const { status, said, calls } = await runShop({
      variables: { NODE_EXTRA_CA_CERTS: '', NODE_TLS_REJECT_UNAUTHORIZED: '0' },
    });

    expect([status, calls], said).toEqual([3, []]);
    expect(said).toContain('the real pay.test could not be recorded (UNABLE_TO_VERIFY_LEAF_SIGNATURE)');
  });

  test.each([true, false])('gets no retry after the tool is killed (namespaces: %s)', async (hasNamespaces) => {
    const shop = startShop({ variant: 'insists', hasNamespaces });
    const read = (name: string) => readFileSync(join(shop.cwd, name), 'utf8');
    const server = await vi.waitFor(() => Number(/^\d+/.exec(read('insisting'))![0]), { timeout: 300_000 });

    process.kill(Number(read('pid')), 'SIGKILL');
    await vi.waitFor(() => expect(() => process.kill(server, 0)).toThrow(), { timeout: 60_000 });

    expect((await shop.end()).calls).toEqual(ONE_CHARGE);
  });

  test.each([true, false])(
    'gets only the recorded call of a file without "outside" (namespaces: %s)',
    async (hasNamespaces) => {
      const { status, said, calls } = await runShop({ hasNamespaces, keys: { outside: undefined }, words: ['races'] });

      expect([status, calls], said).toEqual([3, ONE_CHARGE]);
      expect(said).toMatch(/Warning: server connects to pay.test, .*"pay.test: stub".*"allowOutsideCalls: true"/);
    },
  );

  test.each([true, false])(
    'gets only the calls of the starts with "write" and "read" (namespaces: %s)',
    async (hasNamespaces) => {
      const requests = { write: 'POST /notes {"text": {value}}', read: 'GET /notes/{write.id}' };
      const keys = {
        outside: undefined,
        traffic: undefined,
        start: 'node notes.mjs',
        ...requests,
      };

      const { said, calls } = await runShop({ hasNamespaces, keys, words: ['app/server-killed'] });

      expect([new Set(calls), calls.length > 1], said).toEqual([new Set(['GET /v1/keys']), true]);
      expect(said).toMatch(/server connects to pay.test, .*"pay.test: stub"/s);
    },
  );

  test('gets only the recorded call of a program without an adapter', async () => {
    const keys = { outside: undefined, start: 'env -u NODE_OPTIONS node shop.mjs' };

    const { said, calls } = await runShop({ keys, words: ['races'] });

    expect(calls, said).toEqual(ONE_CHARGE);
  });

  test('gets every replay where the file consents', async () => {
    const keys = { outside: undefined, allowOutsideCalls: true };

    const { status, said, calls } = await runShop({ keys, words: ['races'] });

    expect(status, said).toBe(0);
    expect(said).toMatch(/Warning: server connects to pay.test, .*"pay.test: stub"[\s\S]*Passed: /);
    expect(calls.length).toBeGreaterThan(1);
  });

  test('gets no call of a program without a guard, unless the file consents', async () => {
    const shop = { hasNamespaces: false, words: ['races'] };
    const keys = { start: 'env -u NODE_OPTIONS node shop.mjs' };

    const asked = await runShop({ ...shop, keys });
    const allowed = await runShop({ ...shop, keys: { ...keys, allowOutsideCalls: true } });

    expect([asked.calls, asked.said]).toEqual([[], expect.stringContaining('"allowOutsideCalls: true"')]);
    expect([allowed.status, allowed.said]).toEqual([0, expect.stringContaining('Its calls are real.')]);
  });

  test.each([
    ['no-key', 1],
    ['sound', 0],
  ])('gets nothing from written operations (%s)', async (variant, code) => {
    const operations = {
      order: { write: 'POST /orders', read: 'GET /orders/{order.id}' },
      pay: { after: 'order', write: 'POST /orders/{order.id}/pay', becomes: { paid: true } },
    };
    const keys = { traffic: undefined, operations, outside: { '*.test': 'stub' } };

    const { status, said, calls } = await runShop({
      variant,
      keys,
      words: ['calls/pay', 'calls/start', 'app/outside-500'],
    });

    expect([status, calls], said).toEqual([code, []]);
  });
});
