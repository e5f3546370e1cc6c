import { onLoad } from '../hooks/commonjs.ts';
import type { Around, Internal } from '../hooks/wrap.ts';
import { begin, end, isChosen, nameOf, noteSelection, position } from './progress.ts';
import { lostMs } from './timeouts.ts';
import { takeTurn } from './turns.ts';

export const isMocha = /\/_?mocha(\.js)?$/.test(process.argv[1] ?? '');

const name = (node: Internal): string => (node.file ? nameOf(node.file, node.titlePath()) : 'root hooks');

/** All files load, since any may hold root hooks. Mocha skips the hooks of a suite without tests. */
function choose(suite: Internal): void {
  suite.tests = suite.tests.filter((test: Internal) => isChosen(name(test)));
  suite.suites.forEach(choose);
}

const follow: Around = (run, args, runner) => {
  let current: Internal;
  let error: unknown;
  // The event `test end` comes before the hooks of `afterEach`.
  function finish() {
    if (current) end(name(current), error ? 'failed' : current.state === 'passed' ? 'passed' : 'skipped', error);
    current = undefined;
    error = undefined;
  }
  runner.on('test', (test: Internal) => {
    finish();
    current = test;
    begin(name(test));
  });
  runner.on('hook', (hook: Internal) => {
    if (hook.parent._afterAll.includes(hook)) finish();
    position.group = name(hook.parent);
  });
  runner.on('fail', (node: Internal, thrown: unknown) => {
    if (current) error ??= thrown;
    else end(name(node.type === 'hook' ? node.parent : node), 'failed', thrown);
  });
  for (const event of ['suite', 'suite end', 'end']) runner.on(event, finish);
  noteSelection('Mocha');
  choose(runner.suite);
  return run(...args);
};

/** Beside its timer, Mocha compares the duration with the timeout. */
const subtractPauses: Around = (run, args, runnable) => {
  const beforeMs = lostMs();
  let durationMs: number | undefined;
  Object.defineProperty(runnable, 'duration', {
    configurable: true,
    enumerable: true,
    get: () => durationMs,
    set(measuredMs) {
      durationMs = Math.max(0, Math.round(measuredMs - lostMs() + beforeMs));
    },
  });
  return run(...args);
};

const reportLoading: Around = (load, args, mocha) => {
  mocha.suite.on('pre-require', (_: unknown, file: string) => (position.group = nameOf(file)));
  return load(...args).catch((error: unknown) => {
    if (position.group !== undefined) end(position.group, 'failed', error);
    throw error;
  });
};

export function hookMocha(): void {
  onLoad(/^mocha\/lib\/mocha\.c?js$/, (module, { wrap }) => {
    const { Runner, Runnable, prototype } = module.exports;
    wrap(Runner?.prototype, 'run', follow);
    wrap(Runnable?.prototype, 'run', subtractPauses);
    if (prototype.loadFilesAsync) wrap(prototype, 'loadFilesAsync', reportLoading);
    if (prototype.parallelMode) wrap(prototype, 'parallelMode', (choose) => choose(false));
  });
  onLoad(/^mocha\/lib\/cli\/run-helpers\.c?js$/, (module, { wrap }) =>
    wrap(module.exports, 'runMocha', (run, [mocha, options, ...rest]) => {
      takeTurn();
      return run(mocha, { ...options, watch: false, parallel: false, exit: true }, ...rest);
    }),
  );
}
