import { expect, test } from 'vitest';
import { copyOf } from '../project.ts';
import { type Choice, endpoint, shop } from './shop.ts';

const JEST = 'jest --maxWorkers 3 --watchAll runners/jest.spec.js';
const VITEST = 'vitest --globals --watch --maxWorkers 3 runners/vitest.spec.mjs';
const NODE = 'node --test --test-concurrency 3 runners/node.spec.mjs';

test.each<[string, string, Choice]>([
  ['Jest 30', JEST, { node: 20, packages: 'next' }],
  ['Jest 29', JEST, { node: 24, packages: 'previous' }],
  ['Jest 26', JEST, { node: 20, packages: 'oldest' }],
  ['Vitest 5', VITEST, { node: 24, packages: 'next' }],
  ['Vitest 4 with threads', `${VITEST} --pool threads`, { node: 20 }],
  ['Vitest 3', VITEST, { node: 24, packages: 'previous' }],
  ['Mocha with sinon', 'mocha --parallel --jobs 3 --watch runners/mocha.spec.mjs', { node: 20 }],
  ['node:test 20', NODE, { node: 20 }],
  ['node:test 24', NODE, { node: 24 }],
])(
  '%s runs serially, keeps one-shot mocks, and counts no pause as a timeout',
  { timeout: 600_000 },
  async (_, command, choice) => {
    const project = await shop(`${command} runners/one.spec.js runners/other.spec.js`, choice);

    const { failedInWorkers, said, endpoints, failures, tests, leftOut } = await copyOf(project).run('races');

    expect(tests, said).toEqual({ passed: 6, failed: [], runs: 1 });
    expect(failedInWorkers, said).toEqual([]);
    expect(endpoints, said).toEqual({
      [endpoint('spend')]: 'failed',
      [endpoint('redeem')]: expect.stringMatching(/passed|failed/),
    });
    // The twin may only fail as the partner of the bug.
    for (const one of failures) expect(one.endpoints, said).toContain(endpoint('spend'));
    expect(leftOut, said).toContain('quote in runners/mocks.js');
  },
);

test.each(['jest', 'vitest --globals', 'mocha', 'node --test'])(
  '%s still fails a test that hangs, and a file that does not load',
  { timeout: 600_000 },
  async (runner) => {
    // Mocha runs nothing once a file has not loaded.
    const broken = runner === 'mocha' ? [] : ['runners/broken.spec.js'];

    const { said, tests } = await copyOf(
      await shop([runner, 'runners/slow.spec.js', ...broken].join(' '), { stores: 'redis' }),
    ).run('races');

    expect(tests?.failed.toSorted(), said).toEqual([...broken, 'runners/slow.spec.js > hangs']);
  },
);

test.each([
  ['Jest', 'jest runners/one.spec.js -t nothing'],
  ['Jest', 'jest nothing'],
  ['Vitest', 'vitest --globals runners/one.spec.js -t nothing'],
  ['Vitest', 'vitest nothing'],
  ['Mocha', 'mocha runners/one.spec.js --grep nothing'],
  ['node --test', 'node --test --test-name-pattern nothing runners/one.spec.js'],
])('a filter of %s that matches no test is named: %s', { timeout: 600_000 }, async (runner, command) => {
  const { said } = await copyOf(await shop(command, { stores: 'redis', node: 24 })).run('--try');

  expect(said).toContain(`${runner} ran no test, since none matches the filter`);
});
