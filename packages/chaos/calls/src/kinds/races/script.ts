import { callSteps, requestStep, responseStep, type Step } from '../../cases/steps.ts';
import type { Reply } from '../../instruments/harness/entry.ts';
import type { Instruments } from '../../instruments/harness/instruments.ts';
import type { Words } from '../../instruments/harness/words.ts';
import type { Call } from '../../instruments/trace/call.ts';

type Lane = Step['lane'];

/** Collects the steps of a race in which one actor runs at a time. */
export class Script {
  readonly #context: Instruments;
  readonly #words: Words;
  readonly #parts: (Step | Promise<Step>)[] = [];
  #drawn = 0;

  constructor(context: Instruments, words: Words) {
    this.#context = context;
    this.#words = words;
  }

  get steps(): Promise<readonly Step[]> {
    return Promise.all(this.#parts);
  }

  request(lane: Lane, reply: Reply | Promise<Reply>): this {
    const step = Promise.resolve(reply).then((one) => requestStep(lane, one, this.#words));
    step.catch(() => undefined);
    this.#parts.push(step);
    return this;
  }

  response(lane: Lane, reply: Reply): this {
    this.#parts.push(responseStep(lane, reply, this.#words));
    return this;
  }

  /** Adds the calls since the last ones. @param ofJobs the lane of those in the background */
  calls(lane: Lane, ofJobs = lane): this {
    const { trace, trapped } = this.#context.recorder;
    const tells = (call: Call): boolean => call === trapped || call.kind === 'write';
    this.#parts.push(...callSteps(trace.slice(this.#drawn), ({ isOfJob }) => (isOfJob ? ofJobs : lane), tells));
    this.#drawn = trace.length;
    return this;
  }

  /** Keeps the trapped call held until the other actor has ended, or waits for it. */
  async hold(lane: Lane, isOver: () => unknown, withinMs: number, what: string): Promise<void> {
    const { recorder, stores } = this.#context;
    this.#parts.push({ lane, kind: 'fault', text: 'held' });
    const waits = async () =>
      recorder.reading.isQueuedBehind ||
      (recorder.reading.open.some(({ isBlocking }) => !isBlocking) && stores.hasLockWait());
    await recorder.until('hold', async () => (await isOver()) || waits(), withinMs, what);
  }

  async release(lane: Lane): Promise<void> {
    const { recorder } = this.#context;
    this.#parts.push({ lane, kind: 'fault', text: 'released' });
    await recorder.tap.release('deliver');
    recorder.touch();
  }
}
