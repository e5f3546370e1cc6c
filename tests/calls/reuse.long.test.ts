import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { ordersWith, project, withPostgres } from './run.ts';

test('"reuse" repeats only the failing case, and keeps the others', withPostgres, async () => {
  const { said, details, out } = await project(ordersWith('race', { reuse: true })).run('races');
  const fresh = readFileSync(join(out, 'races/order/fresh/history.jsonl'), 'utf8');

  expect(details[1], said).toMatchObject({ verdict: 'fail', reuse: { fresh: { verdict: 'fail' } } });
  expect(details[1]!.cases!.length).toBeGreaterThan(1);
  expect(fresh.match(/"outcome":"(held|failed|warned)"/g)).toEqual(['"outcome":"failed"']);
});
