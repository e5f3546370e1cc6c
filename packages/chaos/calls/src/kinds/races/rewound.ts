import { traitsOf } from '@qflow/protocols';
import { type Attempt, NOTHING } from '../../cases/case.ts';
import type { Execution } from '../../instruments/harness/execution.ts';
import { unlessInternal } from '../../instruments/harness/internal-error.ts';
import type { Reference } from '../../instruments/harness/reference.ts';
import type { Sampling } from '../../instruments/harness/sampler.ts';
import { Timeline } from '../../instruments/rewind/timeline.ts';
import { repeatAfterRewind } from '../../instruments/visibility/rewinds.ts';

/** Runs one race on this item, and resolves with whether it has passed. */
type Race = (execution: Execution) => Promise<boolean>;

/** The time for the timeline of one pair, until the first has been measured. */
const FIRST_OVERHEAD_MS = 300;

/**
 * Runs the races of a pair on one item, and rewinds the stores between them, where new items would take longer. A server may remember
 * the item. So only a pass counts here, and only if the serial orders end afterwards as they do on new items.
 */
export class RewoundRaces {
  readonly #context: Sampling;
  readonly #due = new Map<readonly Reference[], readonly Race[]>();
  readonly #passed = new Map<Race, Attempt>();
  /** Infinite once a rewind has proved unsafe or impossible. */
  #overheadMs = FIRST_OVERHEAD_MS;

  constructor(context: Sampling) {
    this.#context = context;
  }

  /** Gives the function that resolves with the pass of this race. Its first call runs all races of the pair. */
  add(serial: readonly Reference[], race: Race): () => Promise<Attempt | undefined> {
    const { selection = 'all', withinMs } = this.#context.run;
    const { makesItem, isFresh } = serial[0]!.scenario.origin;
    // With little time, the most telling cases of all pairs have to come first.
    if (makesItem && !isFresh && withinMs === undefined && selection === 'all')
      this.#due.set(serial, [...(this.#due.get(serial) ?? []), race]);
    return async () => {
      const due = this.#due.get(serial) ?? [];
      if (this.#due.delete(serial) && this.#isSafe(serial) && this.#pays(due.length, serial))
        await this.#run(due, serial);
      return this.#passed.get(race);
    };
  }

  /** No rewind reaches a job, another service, or the memory that an invariant may ask. */
  #isSafe(serial: readonly Reference[]): boolean {
    const calls = serial.flatMap(({ samples }) => samples.flatMap(({ traces }) => traces.flat()));
    return (
      this.#context.requester.isSilent &&
      this.#context.application.invariant === undefined &&
      calls.every(({ protocol, kind }) => kind === 'read' || traitsOf(protocol).effect === 'stores')
    );
  }

  #pays(cases: number, serial: readonly Reference[]): boolean {
    const { originMs = 0, requestsMs = 0 } = serial.at(-1)!.samples.at(-1)!;
    return (cases - 1) * originMs > serial.length * requestsMs + this.#overheadMs;
  }

  async #run(cases: readonly Race[], serial: readonly Reference[]): Promise<void> {
    const { application, run, recorder } = this.#context;
    let timeline: Timeline | undefined;
    this.#overheadMs = 0;
    try {
      timeline = await this.#timed(() => Timeline.open(application, run.cluster));
      for (const [race, pass] of await this.#runOn(timeline, cases, serial)) this.#passed.set(race, pass);
    } catch (thrown) {
      // New items give the same verdicts, or meet the same error.
      run.signal.throwIfAborted();
      unlessInternal(thrown);
      await recorder.tap.release('deliver');
      this.#overheadMs = Number.POSITIVE_INFINITY;
    } finally {
      await this.#timed(async () => timeline?.close());
    }
  }

  /** @throws where no pass on a rewound item can be trusted */
  async #runOn(timeline: Timeline, cases: readonly Race[], serial: readonly Reference[]) {
    const { recorder, processes, sampler, waits } = this.#context;
    const { restarts } = processes;
    const beforeItem = await this.#timed(() => timeline.checkpoint());
    const first = await sampler.begin(serial[0]!.scenario);
    const withItem = await this.#timed(() => timeline.checkpoint());
    const rewound = () =>
      this.#timed(async () => {
        if (processes.restarts > restarts) throw new Error('the control would miss the memory of the old process');
        // Such a row may be a block of ids that the server has taken, and later cases would fail without it.
        if (await timeline.hasChangedOlder(beforeItem, withItem)) throw new Error('a race has changed shared data');
        await waits.during('rewind', () => timeline.rewind(withItem));
        return first.again();
      });

    const passed = new Map<Race, Attempt>();
    for (const one of cases) {
      const beganMs = recorder.nowMs;
      if (!(await one(passed.size === 0 ? first : await rewound()))) break;
      passed.set(one, { ...NOTHING, durationMs: recorder.nowMs - beganMs });
    }
    for (const reference of passed.size > 1 ? serial : [])
      if (!(await repeatAfterRewind(sampler, reference, await rewound())).isExact)
        throw new Error('the server remembers the item');
    return passed;
  }

  async #timed<Result>(work: () => Promise<Result>): Promise<Result> {
    const { recorder } = this.#context;
    const beganMs = recorder.nowMs;
    const result = await work();
    this.#overheadMs += recorder.nowMs - beganMs;
    return result;
  }
}
