import { isMainThread } from 'node:worker_threads';
import { onImport } from '../hooks/esm.ts';
import { type Library, libraryAt } from '../hooks/library.ts';
import { type Around, type Internal, wrapped } from '../hooks/wrap.ts';
import { hasVitestMocks, VITEST_FILES as url } from '../mocks/vitest.ts';
import { followTool } from '../tool/channel.ts';
import { installedFile } from '../tool/settings.ts';
import { begin, end, isChosen, mayHoldChosen, nameOf, type Outcome, position } from './progress.ts';
import { testClockMs } from './timeouts.ts';

/** The command, or one of its workers. */
export const isVitest = isMainThread
  ? /\/node_modules\/(\.bin\/vitest$|vitest\/|tinypool\/)/.test(process.argv[1] ?? '')
  : 'VITEST' in process.env;

const OUTCOMES: Readonly<Record<string, Outcome>> = { pass: 'passed', fail: 'failed' };
/** The VM pools load modules past all hooks. */
const POOLS: Readonly<Record<string, string>> = { vmThreads: 'threads', vmForks: 'forks' };

let isFollowing = false;

const titlesOf = (task: Internal): string[] => (!task || task.filepath ? [] : [...titlesOf(task.suite), task.name]);
const name = (task: Internal) => nameOf((task.file ?? task).filepath, titlesOf(task));

/** Returns whether the task holds a chosen test. */
function choose(task: Internal): boolean {
  const isKept = task.tasks?.length ? task.tasks.map(choose).includes(true) : isChosen(name(task));
  Object.assign(task, { concurrent: false }, isKept ? {} : { mode: 'skip' });
  return isKept;
}

const serialConfig: Around = (resolve, [first, options, ...rest]) => {
  followTool();
  const config = resolve(first, { ...options, watch: false, fileParallelism: false }, ...rest);
  for (const pool of Object.values<object>(config.poolOptions ?? {})) {
    Object.assign(pool, { minThreads: 1, maxThreads: 1, minForks: 1, maxForks: 1 });
  }
  // Cases would count as coverage, and one test alone would miss the thresholds.
  config.coverage.enabled = false;
  // The cache orders files by their last durations and outcomes, so two runs would pause different tests.
  config.cache = false;
  return Object.assign(config, { maxWorkers: 1, pool: POOLS[config.pool] ?? config.pool });
};

const followSuite: Around = async (run, args) => {
  const [suite] = args;
  const outer = position.group;
  if (suite.filepath) choose(suite);
  position.group = name(suite);
  await run(...args);
  if (suite.result?.errors?.length) end(name(suite), 'failed', suite.result.errors[0]);
  position.group = outer;
};

const followTest: Around = async (run, args) => {
  const [test] = args;
  if (!isChosen(name(test))) return run(...args);
  begin(name(test));
  await run(...args);
  end(name(test), OUTCOMES[test.result?.state] ?? 'skipped', test.result?.errors?.[0]);
};

function followRunner({ need }: Library, runSuite: unknown, runTest: unknown) {
  isFollowing = true;
  return [wrapped(need(runSuite, 'runSuite'), followSuite), wrapped(need(runTest, 'runTest'), followTest)];
}

/** A patch that finds nothing in its source would stay silent. */
export function checkVitest(): void {
  if (!('__vitest_worker__' in globalThis) || (isFollowing && hasVitestMocks())) return;
  const { need } = libraryAt(installedFile('vitest/package.json') ?? process.argv[1]!);
  need(undefined, isFollowing ? 'createMock' : 'startTests');
}

const declared = (variable: string) => `typeof ${variable} === 'undefined' ? undefined : ${variable}`;

export function hookVitest(): void {
  onImport(
    { url, find: /^function (resolve(?:Test)?Config[$\d]*)\(\w+, options, viteConfig/m, put: '$1 = HOOK($1); $&' },
    (_, resolve) => wrapped(resolve, serialConfig),
  );
  onImport(
    { url, find: /\bfilter(Test)?Files\(testFiles, filters\b[^)]*\) \{/, put: '$& testFiles = HOOK(testFiles);' },
    (_, all) => all.filter(mayHoldChosen),
  );
  const put = `[runSuite, runTest] = HOOK(${declared('runSuite')}, ${declared('runTest')}); $&`;
  onImport({ url, find: /^async function startTests\(/m, put }, followRunner);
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
