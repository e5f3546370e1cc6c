import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test, vi } from 'vitest';
import { project, withPostgres } from './run.ts';

vi.setConfig({ testTimeout: 300_000 });

const script = (text: string, ...words: string[]) => [process.execPath, '-e', text, ...words];
const payments = script(
  `http.createServer((_, response) => response.end()).listen(process.argv[1], '127.0.0.1')`,
  '{port}',
);

function orders(path: string, services: object = {}, env: object = {}, then = '') {
  const target = {
    start: [process.execPath, join(import.meta.dirname, 'compared.mjs')],
    services: { db: 'postgres', ...services },
    env: { PORT: '{port}', DB: '{db}', ...env },
    traffic: { run: script(`fetch(process.env.AT + '${path}', { method: 'POST' }); ${then}`), env: { AT: '{url}' } },
  };
  return project({ target, experiments: ['races'] });
}

describe('a write that a proxy has seen', withPostgres, () => {
  test.each([
    ['at an HTTP service whose protocol shows late', '/charge', { payments }, { PAYMENTS_PORT: '{payments.port}' }],
    ['to MyISAM inside a transaction', '/receipt', { db: 'mysql' }, {}],
  ])('is compared %s: the bug fails, and its twin passes', async (_, path, services, env) => {
    const bug = await orders(path, services, { ...env, BUG: '1' }).run();
    const twin = await orders(path, services, env).run();

    expect([bug.status, twin.status], bug.said + twin.said).toEqual([1, 0]);
  });

  test('leaves its endpoint untested where no reader shows it', async () => {
    const { endpoints, said } = await orders('/scan', {}, { BUG: '1' }).run();

    expect([endpoints, said]).toEqual([{ 'POST /scan': 'unseen' }, expect.stringContaining('large objects')]);
  });

  test('gets a case as a single update, and no update of the baseline file accepts a broken recording', async () => {
    const { run, cwd } = orders('/count', {}, {}, 'process.exitCode = 1');
    const { details } = await run('--baseline', 'known.yaml', '--update-baseline');

    const cases = [
      { fault: 'with its duplicate', outcome: 'held' },
      { fault: 'with its duplicate on moved rows', outcome: 'skipped' },
    ];
    expect(details).toMatchObject([{ verdict: 'inconclusive', cases, warnings: [{ name: 'whole-traffic' }] }]);
    expect(readFileSync(join(cwd, 'known.yaml'), 'utf8')).not.toContain('whole-traffic');
  });
});
