// Follows the tests through Vitest's option `runner`, by a subclass of the project's runner or of the default one.
import { dirname, join } from 'node:path';
import { claimsFolderOf } from '../../contract.ts';
import { files } from '../hooks/originals.ts';
import type { Internal } from '../hooks/wrap.ts';
import { settings } from '../tool/settings.ts';
import { begin, end, isChosen, nameOf, noteSelection, type Outcome, position } from './progress.ts';

const KEY = 'qflow-chaos.vitest-runner';
const OUTCOMES: Readonly<Record<string, Outcome>> = { pass: 'passed', fail: 'failed' };

/** A project may inherit such a file from the root. */
const written = new Set<string>();
let isFollowing = false;

export const hasFollowingRunner = (): boolean => isFollowing;

const titlesOf = (task: Internal): string[] => (!task || task.filepath ? [] : [...titlesOf(task.suite), task.name]);
const name = (task: Internal) => nameOf((task.file ?? task).filepath, titlesOf(task));

/** Returns whether the task holds a chosen test. */
function choose(task: Internal): boolean {
  const isKept = task.tasks?.length ? task.tasks.map(choose).includes(true) : isChosen(name(task));
  Object.assign(task, { concurrent: false }, isKept ? {} : { mode: 'skip' });
  return isKept;
}

function endTest(test: Internal): void {
  if (position.test === name(test))
    end(name(test), OUTCOMES[test.result?.state] ?? 'skipped', test.result?.errors?.[0]);
}

function beginTest(test: Internal): void {
  if (!isChosen(name(test))) return;
  begin(name(test));
  // Vitest calls `onAfterRunTask` neither for a test that does not start, nor for one that skips itself.
  if (!/^(run|queued)$/.test(test.mode) || test.result?.state === 'fail') endTest(test);
  else test.context?.onTestFinished?.(() => void ((test.pending || test.result?.pending) && endTest(test)));
}

function endSuite(suite: Internal): void {
  if (suite.result?.errors?.length) end(name(suite), 'failed', suite.result.errors[0]);
  position.group = suite.filepath ? undefined : name(suite.suite ?? suite.file);
}

function beginSuite(suite: Internal): void {
  if (suite.filepath) {
    noteSelection('Vitest');
    choose(suite);
  }
  position.group = name(suite);
  // Vitest calls `onAfterRunSuite` neither for a file that does not load, nor for a skipped suite.
  if (/^(skip|todo)$/.test(suite.mode) || suite.result?.state === 'fail') endSuite(suite);
}

/** A project's runner may define its hooks as fields, which would hide the methods of a subclass. */
function follow(runner: Internal): void {
  const listeners = {
    onBeforeRunSuite: beginSuite,
    onBeforeRunTask: beginTest,
    onAfterRunTask: endTest,
    onAfterRunSuite: endSuite,
  };
  for (const [hook, listener] of Object.entries(listeners)) {
    const own = runner[hook]?.bind(runner);
    runner[hook] = async (task: Internal) => {
      await own?.(task);
      listener(task);
    };
  }
  isFollowing = true;
}

export function offerRunner(): void {
  Object.defineProperty(globalThis, Symbol.for(KEY), { value: follow });
}

/** Since version 4.1 the default runner is an export of `vitest`, and version 5 has no other path for it. */
const DEFAULT_RUNNER = `const olderPath = 'vitest/runners';
const Runner = (await import('vitest')).TestRunner ?? (await import(/* @vite-ignore */ olderPath)).VitestTestRunner;`;

/** Returns the path of a module that Vitest loads like the project's own code. @param own the path of the project's runner */
export function writeRunner(own: string | undefined): string {
  if (own !== undefined && written.has(own)) return own;
  const folder = join(claimsFolderOf(settings), `vitest-${process.pid}-${written.size}`);
  files.mkdirSync(join(folder, 'node_modules'), { recursive: true });
  // The project's configuration may leave this module to Node.js, which resolves its import of Vitest from here.
  files.symlinkSync(dirname(files.realpathSync(process.argv[1]!)), join(folder, 'node_modules/vitest'));
  const path = join(files.realpathSync(folder), 'runner.js');
  const source = `${own === undefined ? DEFAULT_RUNNER : `import Runner from ${JSON.stringify(own)};`}
export default class extends Runner {
  constructor(config) {
    super(config);
    globalThis[Symbol.for('${KEY}')]?.(this);
  }
}
`;
  files.writeFileSync(path, source);
  written.add(path);
  return path;
}
