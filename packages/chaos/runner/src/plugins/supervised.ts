import { writeSync } from 'node:fs';
import { isMainThread, Worker } from 'node:worker_threads';
import { exitCodes } from '../terminal/exit-codes.ts';
import { PLUGIN_TIMEOUT_MS, withTimeout } from './timeout.ts';

/** Lets the main thread's own timer fire first, if it can. */
const GRACE_MS = 2_000;

/** No timer fires in a blocked thread. The inspector interrupts an endless loop; only a signal ends a blocked system call. */
const supervisor = `
import('node:worker_threads').then(({ workerData: { line, timeoutMs } }) => setTimeout(async () => {
  const { writeSync, closeSync } = await import('node:fs');
  writeSync(2, line);
  // Node.js would add a line about a debugger.
  closeSync(2);
  setTimeout(() => process.kill(process.pid, 'SIGKILL'), ${GRACE_MS});
  const session = new (await import('node:inspector')).Session();
  session.connectToMainThread();
  session.post('Runtime.evaluate', { expression: 'process.reallyExit(${exitCodes.misuse})' });
}, timeoutMs));`;

/**
 * Runs the code that loads a plugin, and rejects when that takes too long. Code that blocks the thread, exits, or throws in a
 * callback leaves nobody to catch an error: the process then ends as misuse, with one line that starts with `where`.
 */
export async function supervised<Value>(
  where: string,
  load: () => Promise<Value>,
  timeoutMs = PLUGIN_TIMEOUT_MS,
): Promise<Value> {
  // A thread loads only what the main thread has loaded before, and its run has a timeout.
  if (!isMainThread) return load();
  const late = `it did not load within ${timeoutMs / 1_000} s; move slow work out of its top level`;
  const workerData = { line: `qflow-chaos: ${where}: ${late}\n`, timeoutMs: timeoutMs + GRACE_MS };
  const thread = new Worker(supervisor, { eval: true, workerData, execArgv: [], trackUnmanagedFds: false });
  let cause = 'it ended the process while it was loaded';
  const onUncaught = (thrown: unknown): void => {
    cause = String(thrown).split('\n')[0]!;
    process.exit();
  };
  const onExit = (): void => {
    writeSync(2, `qflow-chaos: ${where}: ${cause}\n`);
    process.exitCode = exitCodes.misuse;
  };
  process.once('exit', onExit).prependListener('uncaughtException', onUncaught);
  try {
    return await withTimeout(load, late, timeoutMs);
  } finally {
    process.off('exit', onExit).off('uncaughtException', onUncaught);
    await thread.terminate();
  }
}
