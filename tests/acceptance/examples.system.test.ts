import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { modulesOf } from '../adapters/node/packages.ts';
import { copyOf } from '../adapters/project.ts';
import { pythonOf } from '../adapters/python/environments.ts';
import { published } from '../workspaces.ts';

const examples = {
  pytest: async () => ({ command: [await pythonOf('quick'), '-m', 'pytest'] }),
  supertest: async () => ({ command: ['npm', 'test'], modules: await modulesOf('quick') }),
};

const [, shown = ''] = /-- pytest\n(.*?)```/s.exec(readFileSync(join(published, 'README.md'), 'utf8'))!;
/** The README shows a terminal of 80 columns, which breaks long lines and cuts the source. */
const linesOfReadme = shown.split('\n').map((line) => line.replace(/…$/, '').trim());

test.for(Object.entries(examples))(
  'the example for %s needs no flag, fails at its line, and passes when it is fixed',
  { timeout: 600_000 },
  async ([name, install]) => {
    const project = { folder: join(published, 'examples', name), ...(await install()) };

    const buggy = await copyOf(project).run();
    const fixed = await copyOf({ ...project, variables: { FIXED: '1' } }).run();

    expect(buggy, buggy.said).toMatchObject({ status: 1, endpoints: { 'POST /cards/{id}/spend': 'failed' } });
    expect(buggy.said).toMatch(/cards\.(py|js):\d+.*\n.*select cents/);
    if (name === 'pytest') expect(linesOfReadme.filter((line) => !buggy.said.includes(line))).toEqual([]);
    expect(fixed, fixed.said).toMatchObject({ status: 0, tests: { passed: 1 } });
    expect(fixed.said).not.toMatch(/experiment|node/);
  },
);
