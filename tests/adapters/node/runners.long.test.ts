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
  '%s runs serially, keeps one-shot mocks, and times out only a test that hangs',
  { timeout: 600_000 },
  async (name, command, choice) => {
    // Mocha runs nothing once a file has not loaded.
    const broken = name.startsWith('Mocha') ? [] : ['runners/broken.spec.js'];
    const words = [command, 'runners/one.spec.js', 'runners/other.spec.js', ...broken];

    const { said, endpoints, tests, leftOut } = await copyOf(await shop(words.join(' '), choice)).run('races');

    expect(endpoints, said).toEqual({ [endpoint('spend')]: 'failed', [endpoint('redeem')]: 'passed' });
    expect(tests?.failed.toSorted(), said).toEqual([...broken, expect.stringMatching(/^runners\/.* > mocks > hangs$/)]);
    expect(tests?.passed, said).toBe(6);
    expect(leftOut, said).toContain('quote in runners/mocks.js');
  },
);
