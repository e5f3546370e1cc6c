import { isMainThread } from 'node:worker_threads';
import { onImport } from '../hooks/esm.ts';
import { libraryAt } from '../hooks/library.ts';
import { type Around, type Internal, wrapped } from '../hooks/wrap.ts';
import { hasVitestMocks, VITEST_FILES as url } from '../mocks/vitest.ts';
import { followTool } from '../tool/channel.ts';
import { installedFile } from '../tool/settings.ts';
import { hasChoice, mayHoldChosen, noteSelection } from './progress.ts';
import { testClockMs } from './timeouts.ts';
import { takeTurn } from './turns.ts';
import { hasFollowingRunner, offerRunner, writeRunner } from './vitest-runner.ts';

/** The command, or one of its workers. */
export const isVitest = isMainThread
  ? /\/node_modules\/(\.bin\/vitest$|vitest\/|tinypool\/)/.test(process.argv[1] ?? '')
  : 'VITEST' in process.env;

/** The VM pools load modules past all hooks. */
const POOLS: Readonly<Record<string, string>> = { vmThreads: 'threads', vmForks: 'forks' };

/** Extends the project's sequencer. Up to version 1, a file is a pair of its project and its path. */
const choosing = (Sequencer: Internal) =>
  class extends Sequencer {
    sort(files: Internal[]) {
      return super.sort(files.filter((file) => mayHoldChosen(file.moduleId ?? file[1])));
    }
  };

/** Sets only documented options, in the configuration of the root and of each project. */
const configure: Around = (resolve, [first, options, viteConfig, ...rest]) => {
  followTool();
  takeTurn();
  const config = resolve(first, { ...options, watch: false, fileParallelism: false }, viteConfig, ...rest);
  for (const pool of Object.values<object>(config.poolOptions ?? {})) {
    Object.assign(pool, { minThreads: 1, maxThreads: 1, minForks: 1, maxForks: 1 });
  }
  // Cases would count as coverage, and one test alone would miss the thresholds.
  config.coverage.enabled = false;
  // The cache orders files by their last durations and outcomes, so two runs would pause different tests.
  config.cache = false;
  config.runner = writeRunner(config.runner);
  // In an environment such as jsdom, Vite loads no other file from outside the project.
  viteConfig.server?.fs?.allow?.push(config.runner);
  if (hasChoice) {
    config.sequence.sequencer = choosing(config.sequence.sequencer);
    // The chosen tests may all belong to another package.
    config.passWithNoTests = true;
  }
  return Object.assign(config, { maxWorkers: 1, pool: POOLS[config.pool] ?? config.pool });
};

/** A patch that finds nothing in its source would stay silent. */
export function checkVitest(): void {
  if (!('__vitest_worker__' in globalThis) || (hasFollowingRunner() && hasVitestMocks())) return;
  const { need } = libraryAt(installedFile('vitest/package.json') ?? process.argv[1]!);
  need(undefined, hasFollowingRunner() ? 'createMock' : 'resolveConfig');
}

export function hookVitest(): void {
  offerRunner();
  // No flag or variable of Vitest adds a plugin, a runner or a sequencer to the project's configuration.
  onImport(
    { url, find: /^function (resolve(?:Test)?Config[$\d]*)\(\w+, options, viteConfig/m, put: '$1 = HOOK($1); $&' },
    (_, resolve) => wrapped(resolve, configure),
  );
  onImport({ url, find: /^\s*(?:async )?printNoTestFound\(\w*\) \{/m, put: '$& HOOK();' }, () =>
    noteSelection('Vitest'),
  );
  // Beside its timer, Vitest compares the duration with the timeout, by the last clock that it declares before.
  onImport(
    {
      url,
      find: /^const (now[$\d]*) = .*;$(?=(?:\n(?!const now).*)*\nfunction withTimeout\()/m,
      put: 'const $1 = HOOK;',
    },
    testClockMs,
  );
}
