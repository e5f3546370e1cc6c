import { type PrepareRequest, quoteOutput } from '@qflow/core';
import { describeExit, startsWithinHint } from '@qflow/host';
import type { Isolation } from './egress/isolation.ts';
import type { Runtime } from './runtime.ts';
import type { SafetyNet } from './safety-net.ts';

/** Runs one-off commands, such as migrations, under the same watchdog as the nodes. */
export const jobRunner =
  (
    runtime: Runtime,
    isolation: Isolation,
    { logs, journal }: SafetyNet,
    ofRun?: AbortSignal,
  ): NonNullable<PrepareRequest['run']> =>
  async ({ name, command, withinMs, actsAs = -1, signal = ofRun, onOutput = () => undefined, onExit, startsUntil }) => {
    signal?.throwIfAborted();
    const output = logs.follow(name);
    const node = { name, index: actsAs };
    const endStart = startsUntil && (await isolation.policyOf(command.egress)?.beginStart());
    if (startsUntil !== 'exit') startsUntil?.then(endStart, endStart);
    const job = await isolation
      .wrap(command)
      .then((program) =>
        runtime.start({ node, command: { ...command, ...program }, output: logs.open(name), isJob: true, onOutput }),
      )
      .catch(async (error: Error) => {
        await endStart?.();
        throw new Error(`"${name}" failed: ${error.message}`);
      });
    const kill = (): void => void job.signal('SIGKILL');
    const timer = setTimeout(kill, withinMs);
    signal?.addEventListener('abort', kill);
    try {
      if (signal?.aborted) kill();
      await journal.register(job.undo);
      const exit = await job.exited;
      onExit?.(exit.exitCode);
      signal?.throwIfAborted();
      if (exit.exitCode === 0) return;
      throw new Error(
        job.isEndRequested()
          ? `"${name}" did not end within ${withinMs} ms${quoteOutput(output())}; ${startsWithinHint}`
          : `"${name}" failed: ${describeExit(exit)}${quoteOutput(output())}`,
      );
    } finally {
      clearTimeout(timer);
      signal?.removeEventListener('abort', kill);
      await endStart?.();
    }
  };
