import { configDefaults, defineConfig } from 'vitest/config';
import { LongestFirst } from './scripts/tests/longest-first.ts';

/** Tests that start no process, and wait for no real time. */
const pure = [
  'packages/world/*/src/**/*.test.ts',
  'packages/qflow/engine/src/**/*.test.ts',
  'packages/chaos/core/src/**/*.test.ts',
  'packages/chaos/report/src/{*,!(browser)/**/*}.test.ts',
  'packages/chaos/checkers/src/!(command)/**/*.test.ts',
  'packages/experiments/catalogue/src/**/*.test.ts',
  'packages/experiments/testkit/src/{*,!(detection-on-processes)/**/*}.test.ts',
];

// A package is tested from its sources, on the compiled others, as `npm test` has built them: these load at once, and run a third
// faster than what Vitest transforms.
export default defineConfig({
  ssr: { resolve: { conditions: ['import', 'default'], externalConditions: ['import', 'default'] } },
  test: {
    server: { deps: { external: [/\/packages\/[^/]+\/[^/]+\/dist\//] } },
    pool: 'forks',
    // With a process for each file, most files spent their time on loading the same code again.
    isolate: false,
    maxWorkers: 2,
    // Clusters of real processes side by side, in files that say so.
    maxConcurrency: 2,
    testTimeout: 60_000,
    hookTimeout: 60_000,
    sequence: { sequencer: LongestFirst },
    setupFiles: ['scripts/tests/same-properties.ts'],
    projects: [
      {
        extends: true,
        test: {
          name: 'pure',
          include: pure,
          setupFiles: ['scripts/tests/give-way.ts'],
          // Simulated worlds leave much behind that lives briefly: with more room for it they take a fifth less time.
          execArgv: ['--max-semi-space-size=64'],
        },
      },
      {
        extends: true,
        test: {
          name: 'machine',
          include: ['packages/*/*/src/**/*.test.ts', 'scripts/**/*.test.ts'],
          exclude: [...configDefaults.exclude, ...pure],
        },
      },
    ],
  },
});
