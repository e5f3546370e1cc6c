import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { causesOf, project, withPostgres } from './run.ts';

async function race(env: object) {
  const target = {
    start: [process.execPath, join(import.meta.dirname, 'slow-items.mjs')],
    services: { db: 'postgres' },
    env: { PORT: '{port}', DATABASE_URL: '{db}', ...env },
    operations: { card: 'POST /cards', spend: { write: 'POST /cards/{card.id}/spend', refused: 402 } },
  };
  const ended = await project({ target }).run('races/spend', '--fail-on=warning');
  const history = readFileSync(join(ended.out, 'races/spend/history.jsonl'), 'utf8');
  const payments = history.match(/\/cards\/\d+\/spend","response":"20/g)!;
  const mostOfOneCard = Math.max(...payments.map((one) => payments.filter((other) => other === one).length));
  // A lost race pays twice.
  return { ...ended, history, hasRewound: mostOfOneCard > 2 };
}

describe('races on items that take long to make', withPostgres, () => {
  test('the twin passes on rewound items', async () => {
    const { status, said, hasRewound } = await race({});

    expect([status, hasRewound], said).toEqual([0, true]);
  });

  test.each(['', 'refusals'])('the bug fails on a server that keeps "%s"', async (KEEPS) => {
    const { details, said, hasRewound } = await race({ BUG: '1', KEEPS });

    expect([causesOf(details), hasRewound], said).toEqual([['both-accepted: cards'], true]);
  });

  test('a row that all items share is never rewound', async () => {
    const { status, said, hasRewound, history } = await race({ KEEPS: 'receipts' });

    expect([status, hasRewound, history.includes('"exitCode":1')], said).toEqual([0, false, false]);
  });
});
