#!/usr/bin/env node
import { isMainThread } from 'node:worker_threads';
import type { EndingSignal, Io } from '@qflow/runner/terminal';
import { exitCodes, stopEndlessRuns, watchNpmParent } from '@qflow/runner/terminal';
import { main } from './command.ts';

// Whoever reads the output may go away (`| head`): the run, and above all its healing, goes on.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);

const endingSignals: readonly EndingSignal[] = ['SIGINT', 'SIGTERM', 'SIGHUP'];
const { stdout, stderr, env } = process;

const io: Io = {
  environment: env,
  workingDirectory: process.cwd(),
  colors: stdout.isTTY && env.TERM !== 'dumb' && (env.NO_COLOR ?? '') === '',
  out: (text) => void stdout.write(text),
  error: (text) => void stderr.write(text),
  // A serial console, or a terminal that nobody gave a size, reports 0 columns.
  columns: () => (stdout.isTTY ? stdout.columns || 80 : undefined),
  threadProgram: new URL(import.meta.url),
  ...(env.NODE_V8_COVERAGE === undefined ? {} : { runsInPlace: true }),
  onSignal(heard) {
    for (const signal of endingSignals) process.on(signal, heard);
    const stopWatching = watchNpmParent(env, () => heard('SIGTERM'));
    return () => {
      stopWatching();
      for (const signal of endingSignals) process.off(signal, heard);
    };
  },
};

// Something threw where nobody waited: no verdict can be trusted, and the watchdog ends the nodes.
process.on('uncaughtException', (thrown) => {
  stderr.write(`qflow-chaos broke down: ${thrown.stack ?? thrown.message}\n`);
  process.exit(exitCodes.brokenTool);
});

stopEndlessRuns();

if (isMainThread) {
  // The code is set, not forced, so that what was written drains; what else holds the process open is not waited for.
  process.exitCode = await main(process.argv.slice(2), io);
  setTimeout(() => process.exit(), 1_000).unref();
} else {
  await import('./thread.ts');
}
