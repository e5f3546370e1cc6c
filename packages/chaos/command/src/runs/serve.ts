import { parentPort, workerData } from 'node:worker_threads';
import { Misuse } from '@qflow/chaos-core';
import { catalogues, type TargetModule } from '../catalogues.ts';
import type { FromThread, ToThread } from './messages.ts';
import { oneRun } from './one-run.ts';
import { withModule } from './with-module.ts';

/** A thread's whole life: takes an order, runs it, answers, takes the next. Ended from outside. */
export async function serve(): Promise<void> {
  const port = parentPort!;
  const known = await withModule(await catalogues(), workerData as TargetModule | null);
  const answer = (message: FromThread): void => port.postMessage(message);

  port.on('message', (order: ToThread) => {
    oneRun(order, known).then(
      (report) => answer({ report }),
      (thrown) => {
        // Anything else is a defect: it ends the thread, and the command says so.
        if (!(thrown instanceof Misuse)) throw thrown;
        answer({ refused: { where: thrown.where, why: thrown.message } });
      },
    );
  });
}
