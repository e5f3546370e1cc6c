// The entry of a worker thread: runs one step after another, each in an engine of its own.
import { parentPort, workerData } from 'node:worker_threads';
import { createSandbox } from '@qflow/sandbox';
import { stepBackForSteps } from '../process/step-back.ts';
import { isBlank } from './is-blank.ts';
import { OutcomeBox } from './outcome-box.ts';
import type { WorkerAnswer, WorkerOrder, WorkerStart } from './worker-message.ts';

stepBackForSteps();

/** Some milliseconds. Then the pool chooses anew: other owners may wait, or the rest of the row may be aborted. */
const rowFuel = 30_000_000;

const port = parentPort!;
const start = workerData as WorkerStart;
const sandbox = createSandbox(start.image, isBlank);
const box = new OutcomeBox(start.box);
const answer = (message: WorkerAnswer): void => port.postMessage(message);

port.on('message', ({ runs }: WorkerOrder) => {
  let fuel = 0;
  for (const [place, run] of runs.entries()) {
    const outcome = sandbox.run(run);
    fuel += outcome.outcome === 'completed' ? outcome.used.fuel : 0;
    const goesOn = outcome.outcome === 'completed' && place + 1 < runs.length && fuel < rowFuel && box.put(outcome);
    if (!goesOn) {
      answer({ kind: 'outcome', outcome });
      return;
    }
  }
});
answer({ kind: 'ready' });
