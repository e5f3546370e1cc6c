// Stands in for the worker of BullMQ, as `QUEUES` describes it. The tool repeats a call whose response says that it comes again.
import { HEADERS } from '../../contract.ts';
import { QUEUES, type Signal } from '../../queues.ts';
import { setImmediate } from '../hooks/originals.ts';
import type { Internal } from '../hooks/wrap.ts';
import { type Outcome, RETURNS } from './offer.ts';

export const meaningOf = (error: Internal): Signal['means'] | undefined =>
  QUEUES.bullmq.signals.find(({ type }) => type === error?.name)?.means;

export const comingAgain = (error: Internal): Outcome => ({
  status: 409,
  headers: [[HEADERS.comesAgain, '1']],
  body: String(error?.constructor?.name),
});

export const outlastsCrash = ({ opts }: Internal): boolean =>
  QUEUES.bullmq.afterCrash.options.some((option) => opts[option] !== 0);

const nothing = async (): Promise<void> => undefined;

/** One job through all its deliveries. Redis does not hold it, so this object keeps what the processor stores in it. */
export class Message {
  readonly #worker: Internal;
  readonly #newJob: (data: unknown) => Internal;
  /** As Redis would have them. */
  #stored: { readonly data: string; readonly progress: unknown };
  #attemptsMade = 0;
  #attemptsStarted = 0;

  constructor(worker: Internal, data: unknown, newJob: (data: unknown) => Internal) {
    this.#worker = worker;
    this.#newJob = newJob;
    this.#stored = { data: JSON.stringify(data ?? {}), progress: 0 };
  }

  /** Rejects with the error of the processor, unless the job comes again. */
  async deliver(): Promise<Outcome> {
    const job = this.#newJob(JSON.parse(this.#stored.data));
    let unsaved = this.#stored;
    const save = () => (this.#stored = unsaved);
    // A worker may die between its last call to a store and an update that follows. So that update counts only after further I/O.
    const update = (change: object) => {
      unsaved = { ...unsaved, ...change };
      setImmediate(save);
    };
    Object.assign(job, {
      progress: this.#stored.progress,
      attemptsMade: this.#attemptsMade,
      attemptsStarted: ++this.#attemptsStarted,
      token: job.id,
      async updateData(data: unknown) {
        job.data = data;
        update({ data: JSON.stringify(data) });
      },
      async updateProgress(progress: unknown) {
        job.progress = progress;
        update({ progress });
      },
      log: nothing,
      extendLock: nothing,
      moveToDelayed: nothing,
      moveToWait: nothing,
    });
    try {
      await this.#worker.processFn(job, job.token, new AbortController().signal);
      unsaved = this.#stored;
      return RETURNS;
    } catch (error) {
      save();
      if (this.#isRetried(error, job.opts.attempts)) return comingAgain(error);
      throw error;
    }
  }

  #isRetried(error: unknown, attempts: number): boolean {
    const meaning = meaningOf(error);
    return meaning === 'later' || (++this.#attemptsMade < attempts && meaning !== 'final');
  }
}
