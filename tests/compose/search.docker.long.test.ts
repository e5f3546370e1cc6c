import { expect, test } from 'vitest';
import { shop, withSidecar, workspace } from './workspace.ts';

test('a search on a sound Compose project raises no alarm, and leaves nothing', async () => {
  const { write, tool, inventory } = workspace('shop');
  const before = inventory();
  write('chaos.json', { target: shop });
  const { code, output } = await tool(
    ...'explore --config chaos.json --strategy bandit --runs 2 --seed 1 --no-shrink'.split(' '),
    ...withSidecar,
  );

  expect([0, 3], output).toContain(code);
  expect(output).toMatch(/^run \d: pass/m);
  expect(inventory()).toEqual(before);
}, 600_000);
