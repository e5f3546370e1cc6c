import { parentPort, workerData } from 'node:worker_threads';
import { Misuse, TERMINATES } from '@qflow/core';
import { catalogues, oneRun, type RunOrder, type RunReport, type Sources, withPlugins } from '@qflow/runner';
import { type CodeCounter, countCode } from '../coverage/counter.ts';
import type { FromThread } from './messages.ts';
import { withModule } from './with-module.ts';

/** A thread's whole life: takes an order, runs it, answers, takes the next. Ended from outside. */
export async function serve(): Promise<void> {
  const port = parentPort!;
  const { config, module = null } = workerData as Sources;
  const io = { environment: process.env, workingDirectory: process.cwd() };
  const known = await withModule(await withPlugins(catalogues(), config, io), module);
  const answer = (message: FromThread): void => port.postMessage(message);

  let counter: CodeCounter | null = null;
  const run = async (order: RunOrder): Promise<RunReport> => {
    if (order.watched !== 'code') return oneRun(order, known);
    if (counter === null) {
      counter = await countCode();
      // What runs only once in a thread would make its first world look rare.
      const first = await oneRun(order, known);
      if (first.failure?.failed === TERMINATES) return first;
      await counter();
    }
    return { ...(await oneRun(order, known)), code: await counter() };
  };

  port.on('message', (order: RunOrder) => {
    run(order).then(
      (report) => answer({ report }),
      (thrown) => {
        // Anything else is a defect: it ends the thread, and the command says so.
        if (!(thrown instanceof Misuse)) throw thrown;
        answer({ refused: { where: thrown.where, why: thrown.message } });
      },
    );
  });
}
