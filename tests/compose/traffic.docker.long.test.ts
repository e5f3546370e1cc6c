import { join } from 'node:path';
import { expect, test } from 'vitest';
import { root } from '../workspaces.ts';
import { onPostgres } from './calls.ts';

const traffic = { run: [process.execPath, join(root, 'examples/traffic/e2e.js')], env: { BASE_URL: '{url}' } };

test.each([
  [false, 'fail', '1 wrong data'],
  [true, 'pass', 'no findings'],
])(
  'recorded traffic tests a Compose project; with the fix %s it is a %s',
  async (isFixed, verdict, counts) => {
    const { run, results, target, inventory } = onPostgres('cards.js', isFixed);
    const before = inventory();
    const { output } = await run({ target: { ...target, operations: undefined, traffic } });

    expect(results(), output).toMatchObject([{ verdict }]);
    expect(output).toContain(`${counts} · 2 of 2 endpoints tested`);
    expect(inventory()).toEqual(before);
  },
  600_000,
);
