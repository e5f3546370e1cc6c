import { AsyncResource } from 'node:async_hooks';
import { isMainThread } from 'node:worker_threads';
import { libraryNamed } from '../hooks/library.ts';
import { clearTimeout, exit } from '../hooks/originals.ts';
import type { Internal } from '../hooks/wrap.ts';
import { hookNodeMocks } from '../mocks/node-test.ts';
import { followTool } from '../tool/channel.ts';
import { TEST_FILE_VARIABLE } from '../tool/variables.ts';
import { begin, end, isChosen, mayHoldChosen, nameOf, noteSelection, position } from './progress.ts';
import { setTestTimeout } from './timeouts.ts';
import { takeTurn, waitInQueue } from './turns.ts';

/** `node --test` has started this process. */
export const isTestFile = isMainThread && 'NODE_TEST_CONTEXT' in process.env && !process.env[TEST_FILE_VARIABLE];

const library = libraryNamed('node:test', () => process.versions.node);
const { wrap } = library;
const [, script = ''] = process.argv;
let hasMocks = false;
let hasReportedFailure = false;

const titlesOf = ({ parent, name }: Internal): string[] => (parent ? [...titlesOf(parent), name] : []);
const name = (test: Internal) => nameOf(isTestFile ? script : (test.loc?.file ?? script), titlesOf(test));
const isSubtest = ({ parent }: Internal): boolean =>
  Boolean(parent.parent) && (parent.constructor.name === 'Test' || isSubtest(parent));
const hasFailed = (test: Internal): boolean => !test.isTodo && (!test.passed || test.subtests.some(hasFailed));

/** The runner wraps the error of a test in one of its own. */
function fail(test: string, error?: Error): void {
  hasReportedFailure = true;
  end(test, 'failed', error?.cause ?? error);
}

function followTest(test: Internal): void {
  wrap(test, 'run', (run, args) => {
    if (!isChosen(name(test))) Object.assign(test, { fn() {}, skipped: true, expectedAssertions: undefined });
    else if (!test.filtered) begin(name(test));
    return run(...args);
  });
  // The next test starts inside of `postRun`.
  wrap(test, 'postRun', (postRun, args) => {
    if (position.test === name(test)) {
      if (hasFailed(test)) fail(name(test), test.error);
      else end(name(test), test.skipped || test.isTodo ? 'skipped' : 'passed');
    }
    return postRun(...args);
  });
}

function followSuite(suite: Internal): void {
  wrap(suite, 'runHook', (runHook, args) => {
    position.group = name(suite);
    return runHook(...args);
  });
  wrap(suite, 'postRun', (postRun, args) => {
    if (suite.error) fail(name(suite), suite.error);
    return postRun(...args);
  });
}

/** In the parent process, whose runner has taken its timers before the adapter was loaded. */
function followFile(file: Internal): void {
  followTool();
  wrap(file, 'run', (run, args) => {
    const timer = file.timeout ? setTestTimeout(() => file.abortController.abort(), file.timeout) : undefined;
    file.timeout = null;
    return run(...args).finally(() => clearTimeout(timer));
  });
}

function hookMocks(): void {
  if (!hasMocks) hookNodeMocks(library);
  hasMocks = true;
}

/** A subtest cannot run alone, so it counts as a part of its test. */
function follow(test: Internal): void {
  Object.defineProperty(test, 'concurrency', { get: () => 1, set() {} });
  if (!test.parent || isSubtest(test)) return;
  hookMocks();
  const followers: Internal = { Test: followTest, Suite: followSuite, FileTest: followFile };
  library.need(followers[test.constructor.name], `class ${test.constructor.name}`)(test);
}

export function hookNodeTest(): void {
  // The class of tests is private. It extends AsyncResource, and its constructor assigns this property.
  Object.defineProperty(AsyncResource.prototype, 'activeSubtests', {
    configurable: true,
    set(value) {
      Object.defineProperty(this, 'activeSubtests', { value, writable: true, enumerable: true });
      follow(this);
    },
  });
  if (!isTestFile) return;
  if (!mayHoldChosen(script)) exit(0);
  process.env[TEST_FILE_VARIABLE] = '1';
  noteSelection('node --test');
  position.group = nameOf(script);
  // Newer versions load no adapter into the parent process, so the files queue up by themselves.
  waitInQueue(String(process.ppid));
  takeTurn();
  hookMocks();
  process.on('exit', (code) => code && !hasReportedFailure && fail(position.test ?? nameOf(script)));
}
