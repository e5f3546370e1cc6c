// This folder tells which functions of the changed files run, for `--since`. If a commit changes `pay`, V8's counters show its call,
// the adapter appends its file and line to a log, and the tool chooses the requests that have reached it.
import processes from 'node:child_process';
import { Session } from 'node:inspector';
import { syncBuiltinESMExports } from 'node:module';
import { Server } from 'node:net';
import v8 from 'node:v8';
import vm from 'node:vm';
import { isMainThread, MessagePort } from 'node:worker_threads';
import { type Around, around, wrap } from '../hooks/wrap.ts';
import { blocking } from '../tool/blocking.ts';
import { isUnderTests } from '../tool/settings.ts';
import { removeAnswer } from './log.ts';
import { Recorder } from './recorder.ts';

/** @public main.ts requires it */
export function installCoverage(): void {
  if (startsOnlyTestFiles()) return;
  const recorder = new Recorder();
  flushBeforeEnds(recorder);
  flushBeforeBlocks(recorder);
  yieldToProfilers(recorder);
  if (isUnderTests)
    wrap(vm, 'createContext', (create, args) => {
      recorder.releaseOldScripts();
      return create(...args);
    });
  syncBuiltinESMExports();
}

/** The first process of `node --test` has no inspector, and would count as blind. */
const startsOnlyTestFiles = (): boolean =>
  process.execArgv.includes('--test') &&
  !process.env.NODE_TEST_CONTEXT &&
  !/test-(isolation.none|global-setup)/.test(process.execArgv.join());

function flushBeforeEnds(recorder: Recorder): void {
  const flushing: Around = (call, args) => {
    recorder.flush();
    return call(...args);
  };
  around(process, 'emit', (_, [event], proceed) => {
    try {
      return proceed();
    } finally {
      if (event === 'exit') recorder.flush();
    }
  });
  for (const name of ['reallyExit', 'kill']) wrap(process, name, flushing);
  if (!isUnderTests) wrap(Server.prototype, 'listen', flushing);
  process.on('worker', (worker) => {
    const { threadId } = worker;
    worker.once('exit', () => removeAnswer(threadId));
    // The tool may block this thread before that event.
    wrap(worker, 'terminate', (terminate, args) => {
      removeAnswer(threadId);
      return terminate(...args);
    });
  });

  // A parent may kill its worker after any result. The workers of test runners send many, and flush at the end of each test.
  const sending: Around = (call, args, self) => (blocking.hasTold ? call(...args) : flushing(call, args, self));
  if (process.send) wrap(process, 'send', sending);
  if (!isMainThread) wrap(MessagePort.prototype, 'postMessage', sending);
}

function flushBeforeBlocks(recorder: Recorder): void {
  const blocked: Around = (call, args) => recorder.whileBlocked(() => call(...args));
  blocking.around = (block) => recorder.whileBlocked(block);
  for (const name of ['spawnSync', 'execSync', 'execFileSync']) wrap(processes, name, blocked);
  if (!isMainThread) wrap(Atomics, 'wait', blocked);
}

/** V8 has one set of counters, and each reading resets it. A second reader would also fail the coverage thresholds of the tests. */
function yieldToProfilers(recorder: Recorder): void {
  const yielding: Around = (call, args) => {
    recorder.goBlind();
    return call(...args);
  };
  wrap(Session.prototype, 'post', (post, args, session) =>
    /^Profiler\.(\w+PreciseCoverage|disable)$/.test(args[0]) ? yielding(post, args, session) : post(...args),
  );
  // The end of any session stops the counters.
  wrap(Session.prototype, 'disconnect', yielding);
  if (!process.env.NODE_V8_COVERAGE) return;
  if (isUnderTests) recorder.goBlind();
  for (const name of ['takeCoverage', 'stopCoverage']) wrap(v8, name, yielding);
}
