import { expect, test } from 'vitest';
import { copyOf } from '../project.ts';
import { expectOnlyTheBug } from './only-the-bug.ts';
import type { PackageSet } from './packages.ts';
import { shop } from './shop.ts';

test.each<[number, PackageSet]>([
  [1, 'vitest1'],
  [2, 'vitest2'],
  [3, 'previous'],
  [4, 'newest'],
  [5, 'next'],
])(
  'Vitest %i keeps the projects, the runner, the environment and the setup files of its configuration',
  { timeout: 600_000 },
  async (_, packages) => {
    const project = await shop('vitest --root vitest', { node: 24, packages });

    expectOnlyTheBug(await copyOf(project).run('races'), [expect.stringMatching(/skips.* > a broken group$/)]);
  },
);
