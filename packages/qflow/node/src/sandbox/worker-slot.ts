import { Worker } from 'node:worker_threads';
import type { AttestableOutcome, StepOrder, Unfinished } from '@qflow/ports';
import type { EngineImage } from '@qflow/sandbox';
import { newBoxMemory, OutcomeBox } from './outcome-box.ts';
import type { WorkerAnswer, WorkerOrder, WorkerStart } from './worker-message.ts';

export type StepAnswer = (outcome: AttestableOutcome | Unfinished) => void;

/** @param goesOn the next step of the row runs now; else none of the rest has begun */
type RowAnswer = (outcome: AttestableOutcome | Unfinished, goesOn: boolean) => void;

/** So long the outcome of a short step may wait behind a long one of its row. */
const collectsEveryMs = 20;

export interface SlotEvents {
  /** The worker waits for work, its first or the next one. */
  onIdle(): void;

  /** The worker is gone, and so is what it ran. `wasReady`: it had come so far that it could run steps. */
  onLost(reason: string, wasReady: boolean): void;
}

/**
 * One place for a worker thread, and the watchdog over it. JavaScript's heap is bounded by the thread's own limits, the
 * linear memories by the sandbox; the larger stack keeps the machine's stack out of the way of the sandbox's count.
 */
export class WorkerSlot {
  state: 'empty' | 'starting' | 'idle' | 'busy' | 'ending' = 'empty';
  private worker: Worker | undefined;
  /** The step that runs, and those that may follow it. */
  private row: readonly StepOrder[] = [];
  private answer: RowAnswer | undefined;
  private box: OutcomeBox | undefined;
  private watchdog: NodeJS.Timeout | undefined;
  private collecting: NodeJS.Timeout | undefined;
  private readonly file: string | URL;
  private readonly events: SlotEvents;

  constructor(file: string | URL, events: SlotEvents) {
    this.file = file;
    this.events = events;
  }

  open(image: EngineImage): void {
    const start: WorkerStart = { image, box: newBoxMemory() };
    this.box = new OutcomeBox(start.box);
    this.state = 'starting';
    const worker = new Worker(this.file, {
      workerData: start,
      env: {},
      execArgv: [],
      // Node.js 24 would set 512 MB aside for the code of each thread, and end the process where a limit of memory forbids that.
      resourceLimits: { maxOldGenerationSizeMb: 64, maxYoungGenerationSizeMb: 16, codeRangeSizeMb: 16, stackSizeMb: 4 },
    });
    let reason = 'the worker thread ended by itself';
    let wasReady = false;

    worker.on('message', (message: WorkerAnswer) => {
      this.collect();
      if (worker !== this.worker || this.state === 'ending') {
        return;
      }
      this.state = 'idle';
      wasReady = true;
      if (message.kind === 'outcome') {
        this.settle(message.outcome);
      }
      this.events.onIdle();
    });
    worker.on('error', (error: Error) => {
      reason = `the worker thread failed: ${error.message}`;
    });
    worker.on('exit', () => {
      this.collect();
      if (this.state === 'ending') {
        reason = 'the worker thread was ended';
      }
      this.state = 'empty';
      this.worker = undefined;
      this.settle({ outcome: 'host-error', message: reason });
      this.events.onLost(reason, wasReady);
    });
    this.worker = worker;
  }

  /** Only when idle. Answers once for each step that begins, the first at least: with its outcome, or with what ended it. */
  run(row: readonly StepOrder[], answer: RowAnswer): void {
    this.state = 'busy';
    this.answer = answer;
    this.row = row;
    this.box?.clear();
    this.watch();
    if (row.length > 1) {
      this.collecting = setInterval(() => this.collect(), collectsEveryMs);
    }
    const order: WorkerOrder = { runs: row.map(({ run }) => run) };
    this.worker?.postMessage(order);
  }

  async close(): Promise<void> {
    this.state = 'ending';
    await this.worker?.terminate();
  }

  /** Answers the steps that the thread has left behind. Whether there were any. */
  private collect(): boolean {
    const before = this.row;
    while (this.state === 'busy') {
      const outcome = this.box?.take();
      if (outcome === undefined) break;
      this.row = this.row.slice(1);
      this.answer?.(outcome, true);
    }
    if (this.row !== before) this.watch();
    return this.row !== before;
  }

  private watch(): void {
    const { deadlineMs } = this.row[0]!;
    clearTimeout(this.watchdog);
    // Steps are counted by fuel; the watchdog is for what the count did not foresee, so it leaves room.
    this.watchdog = setTimeout(() => this.collect() || this.end(deadlineMs), 2 * deadlineMs);
  }

  private end(deadlineMs: number): void {
    this.state = 'ending';
    this.settle({
      outcome: 'deadline',
      message: `the step was ended after ${2 * deadlineMs} ms, twice the time that it was given`,
    });
    void this.worker?.terminate();
  }

  private settle(outcome: AttestableOutcome | Unfinished): void {
    clearTimeout(this.watchdog);
    clearInterval(this.collecting);
    const answer = this.answer;
    this.answer = undefined;
    this.row = [];
    answer?.(outcome, false);
  }
}
