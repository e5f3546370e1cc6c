import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { shop } from '../node/shop.ts';
import { copyOf } from '../project.ts';
import { decoy } from '../python/decoy.ts';
import { project } from '../python/environments.ts';

test.for([
  ['Node.js', () => shop('node --test traps/outside.spec.js', {})],
  ['Python', () => project('guards', 'newest', 'pytest test_outside.py', 'postgres')],
] as const)('cases in %s reach a stub, and no unnamed port', { timeout: 900_000 }, async ([, projectOf]) => {
  const [stubbed, unnamed] = await Promise.all([decoy(), decoy()]);
  const { command, stores: _stores, ...rest } = await projectOf();
  const { cwd, run } = copyOf({ ...rest, command: [] });
  const target = {
    services: { db: 'postgres' },
    outside: { [`localhost:${stubbed.port}`]: 'stub' },
    env: { STUBBED_PORT: stubbed.port, UNNAMED_PORT: unnamed.port },
    tests: { run: command.join(' ') },
  };
  writeFileSync(join(cwd, 'chaos.json'), JSON.stringify({ target }));

  const { said, endpoints, tests } = await run('races', '--config', 'chaos.json');

  const [, outcome] = Object.entries(endpoints).find(([name]) => name.endsWith('/stubbed')) ?? [];
  expect([outcome, tests?.passed], said).toEqual(['passed', 2]);
  expect(said).toContain(`"localhost:${unnamed.port}: stub"`);
  expect([stubbed.seen.connections, unnamed.seen.connections]).toEqual([0, 0]);
});
