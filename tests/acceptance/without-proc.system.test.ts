import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { copyOf, type Project } from '../adapters/project.ts';
import { pythonOf } from '../adapters/python/environments.ts';
import { published } from '../workspaces.ts';

const timeout = 600_000;

const exampleWith = (command: readonly string[], variables: Project['variables'] = {}) =>
  copyOf({
    folder: join(published, 'examples/pytest'),
    command,
    variables: { NODE_OPTIONS: `--require ${join(import.meta.dirname, '../support/without-proc.cjs')}`, ...variables },
  });

test.for([
  ['fails', '', 1],
  ['passes when it is fixed', '1', 0],
] as const)(
  'without /proc, the example %s, and no scan of the processes blocks',
  { timeout },
  async ([, FIXED, status]) => {
    const { cwd, run } = exampleWith([await pythonOf('quick'), '-m', 'pytest'], { FIXED, BLOCKING_SCANS: '../scans' });
    writeFileSync(join(cwd, '../scans'), '');

    const ran = await run('races');

    expect(ran.status, ran.said).toBe(status);
    expect(readFileSync(join(cwd, '../scans'), 'utf8')).toBe('');
  },
);

test('without /proc, the tool notices a script that drops the adapter', { timeout }, async () => {
  const { cwd, run } = exampleWith(['sh', '-c', `PYTHONPATH=. ${await pythonOf('quick')} -m pytest`]);
  writeFileSync(join(cwd, 'conftest.py'), 'import signal\nsignal.pause()\n');

  const { said } = await run();

  expect(said).toContain('pytest has started without the adapter, since its script replaces PYTHONPATH');
});
