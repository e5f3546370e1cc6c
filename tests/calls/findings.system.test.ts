import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { findingsIn } from '@qflow/core';
import { describe, expect, test, vi } from 'vitest';
import { project, withPostgres } from './run.ts';

vi.setConfig({ testTimeout: 300_000 });

const billsWith = (operations: object, BUG = '0') => ({
  target: {
    start: [process.execPath, join(import.meta.dirname, 'bills.mjs')],
    services: { db: 'postgres' },
    env: { BUG, PORT: '{port}', DATABASE_URL: '{db}' },
    operations: { bill: { write: 'POST /bills', read: 'GET /bills/{bill.id}' }, ...operations },
  },
});

describe('on PostgreSQL', withPostgres, () => {
  test('an accepted lagging count hides no double payment, and each names its function', async () => {
    const pay = { write: 'POST /bills/{bill.id}/pay {"reference": {value}}', refused: 409 };
    const sound = project(billsWith({ pay }));
    const baseline = join(sound.cwd, 'known.yaml');
    const first = await sound.run('races/pay', '--baseline', baseline, '--update-baseline');
    const { status, said, details } = await project({
      ...billsWith({ pay }, '1'),
      baseline,
      experiments: ['races/pay'],
    }).run('--quick');

    expect([first.status, status], first.said + said).toEqual([0, 1]);
    expect(
      findingsIn(details).map((one) => [one.status, one.consequence, one.places[0]?.function]),
      said,
    ).toEqual([
      ['new', 'data', 'book'],
      ['accepted', 'data', 'recount'],
    ]);
  });

  test('a deadlock is named with both statements, at the line that their comment gives', async () => {
    const { run, cwd } = project(
      billsWith({ move: 'POST /bills/{bill.id}/move', return: 'POST /bills/{bill.id}/return' }),
    );
    writeFileSync(join(cwd, 'transfers.js'), '');
    const { said } = await run(
      'races/move',
      '--case',
      'with return: server → db: update bills set cents = cents - ? where id = ?',
    );

    expect(said).toMatch(
      /deadlock of "update (\w+) set cents = cents \+ .*" and "update (?!\1)\w+ set cents = cents \+/,
    );
    expect(said).toContain('transfers.js:7');
  });
});
