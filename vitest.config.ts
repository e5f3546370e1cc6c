import { configDefaults, defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { SkipReporter } from './tests/support/skip-reporter.ts';

/** The file name decides the tier: see "Tests" in CONTRIBUTING.md. */
const named = (ending: string): string[] => [`packages/*/*/src/**/*${ending}`, `tests/**/*${ending}`];

/** These tests exist only where a variable names an engine or a cluster for them, as .ci/beds/test does. */
const withoutBed = [
  ...(process.env.QFLOW_TEST_DOCKER_HOST ? [] : named('.docker.*.test.ts')),
  ...(process.env.QFLOW_TEST_KUBECONFIG ? [] : named('.kubernetes.*.test.ts')),
];

/** System tests that need no quiet machine, since they expect no verdict in real time. They run two at a time, slowest first. */
const sideBySide = [
  'packages/qflow/testkit/src/every-experiment',
  'tests/plugins/plugins',
  'packages/chaos/command/src/commands/seeds',
  'packages/chaos/command/src/released-data',
  'packages/qflow/testkit/src/broken-nodes/broken-nodes',
  'packages/chaos/checkers/src/command/hard-history',
  'tests/repository/borders',
  'tests/repository/documented-commands',
  'packages/qflow/testkit/src/crash-points',
  'packages/chaos/report/src/browser/page',
  'tests/search/search',
  'tests/shards/shards',
].map((name) => `${name}.system.test.ts`);

/** In a fresh clone Vitest starts with the largest file, so a short and slow one would run last, beside an idle core. */
class SlowestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const placeOf = ({ moduleId }: TestSpecification) => sideBySide.findIndex((file) => moduleId.endsWith(file));
    return (await super.sort(files)).sort((one, other) => placeOf(one) - placeOf(other));
  }
}

/** A real cluster misses its deadlines beside other work, so these tiers run last, one file at a time. */
const alone = (name: string, groupOrder: number) => ({
  extends: true as const,
  test: {
    name,
    include: named(`.${name}.test.ts`),
    exclude: [...configDefaults.exclude, ...withoutBed, ...sideBySide],
    maxWorkers: 1,
    sequence: { groupOrder },
  },
});

const report = process.env.TEST_REPORT;

// A package is tested from its sources, on the compiled others, as `npm test` has built them: these load at once, and run a third
// faster than what Vitest transforms.
export default defineConfig({
  ssr: { resolve: { conditions: ['default'], externalConditions: ['import', 'default'] } },
  test: {
    server: { deps: { external: [/\/packages\/[^/]+\/[^/]+\/dist\//] } },
    // A halt that a test starts must not reach the other runs of this machine.
    env: { QFLOW_CHAOS_HALT_SCOPE: 'state' },
    pool: 'forks',
    // With a process for each file, most files spent their time on loading the same code again.
    isolate: false,
    maxWorkers: 2,
    sequence: { sequencer: SlowestFirst },
    // Simulated runs allocate many short-lived objects: with more room for them they take a fifth less time.
    execArgv: ['--max-semi-space-size=64'],
    // These timeouts only end a test that hangs. A busy machine must not reach them.
    testTimeout: 120_000,
    hookTimeout: 120_000,
    expect: { poll: { timeout: 30_000 } },
    setupFiles: ['tests/support/same-properties.ts'],
    reporters: ['default', new SkipReporter(), ...(report === undefined ? [] : ['json'])],
    ...(report === undefined ? {} : { outputFile: { json: report } }),
    projects: [
      {
        extends: true,
        test: {
          name: 'unit',
          include: named('.test.ts'),
          exclude: [...configDefaults.exclude, ...named('.{system,long}.test.ts')],
        },
      },
      { extends: true, test: { name: 'system-parallel', include: sideBySide, sequence: { groupOrder: 1 } } },
      alone('system', 2),
      alone('long', 3),
    ],
  },
});
