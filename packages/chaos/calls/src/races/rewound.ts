import { traitsOf } from '@qflow/protocols';
import type { Attempt, Case } from '../cases/case.ts';
import { areEqual } from '../effects/compare.ts';
import type { Execution } from '../harness/execution.ts';
import { callsOf, type Harness, type Reference } from '../harness/harness.ts';
import { Timeline } from '../rewind/timeline.ts';
import { hasData, isSame } from '../trace/point.ts';

export interface RaceCase extends Case {
  /** Runs it on this item, with one look and no wait for repairs. */
  passesOn(execution: Execution): Promise<boolean>;
}

/** The time for the timeline of one pair, until the first has been measured. */
const FIRST_OVERHEAD_MS = 300;

/**
 * Runs the races of a pair on one item, and rewinds the stores between them, where new items would take longer. A server may remember
 * the item. So only a pass counts here, and only if the serial orders end afterwards as they do on new items.
 */
export class RewoundRaces {
  readonly #harness: Harness;
  /** Infinite once a rewind has proved unsafe or impossible. */
  #overheadMs = FIRST_OVERHEAD_MS;

  constructor(harness: Harness) {
    this.#harness = harness;
  }

  /** The first attempt at any of these cases runs them all. Each that has not passed then gets new items, as usual. */
  of(cases: readonly RaceCase[], serial: readonly Reference[]): readonly Case[] {
    const { selection, withinMs } = this.#harness.run;
    // The most telling cases of all pairs have to come first.
    if (withinMs !== undefined || (selection !== undefined && selection !== 'all')) return cases;
    const due = cases.filter(({ isEquivalent }) => !isEquivalent || selection === 'all');
    let passed: ReadonlyMap<Case, Attempt> | undefined;
    return cases.map((one) => ({
      ...one,
      attempt: async () => {
        passed ??= this.#isSafe(serial) && this.#pays(due.length, serial) ? await this.#run(due, serial) : new Map();
        return passed.get(one) ?? one.attempt();
      },
    }));
  }

  /** No rewind reaches a job, another service, or the memory that an invariant may ask. */
  #isSafe(serial: readonly Reference[]): boolean {
    const calls = serial.flatMap(({ samples }) => samples.flatMap(({ traces }) => traces.flat()));
    return (
      this.#harness.isSilent &&
      this.#harness.application.invariant === undefined &&
      calls.every(({ protocol, kind }) => kind === 'read' || traitsOf(protocol).effect === 'stores')
    );
  }

  #pays(cases: number, serial: readonly Reference[]): boolean {
    const { prefixMs = 0, requestsMs = 0 } = serial.at(-1)!.samples.at(-1)!;
    return (cases - 1) * prefixMs > serial.length * requestsMs + this.#overheadMs;
  }

  async #run(cases: readonly RaceCase[], serial: readonly Reference[]): Promise<ReadonlyMap<Case, Attempt>> {
    const { application, run, recorder } = this.#harness;
    let timeline: Timeline | undefined;
    this.#overheadMs = 0;
    try {
      timeline = await this.#timed(() => Timeline.open(application, run.cluster));
      return await this.#runOn(timeline, cases, serial);
    } catch {
      // New items give the same verdicts, or meet the same error.
      run.signal.throwIfAborted();
      await recorder.tap.release('deliver');
      this.#overheadMs = Number.POSITIVE_INFINITY;
      return new Map();
    } finally {
      await this.#timed(async () => timeline?.close());
    }
  }

  /** @throws where no pass on a rewound item can be trusted */
  async #runOn(timeline: Timeline, cases: readonly RaceCase[], serial: readonly Reference[]) {
    const harness = this.#harness;
    const { recorder, processes } = harness;
    const { restarts } = processes;
    const beforeItem = await this.#timed(() => timeline.checkpoint());
    const first = await harness.begin(serial[0]!.scenario);
    const withItem = await this.#timed(() => timeline.checkpoint());
    const rewound = () =>
      this.#timed(async () => {
        if (processes.restarts > restarts) throw new Error('the control would miss the memory of the old process');
        // Such a row may be a block of ids that the server has taken, and later cases would fail without it.
        if (await timeline.hasChangedOlder(beforeItem, withItem)) throw new Error('a race has changed shared data');
        await timeline.rewind(withItem);
        return first.again();
      });

    const passed = new Map<Case, Attempt>();
    for (const one of cases) {
      const beganMs = recorder.nowMs;
      if (!(await one.passesOn(passed.size === 0 ? first : await rewound()))) break;
      passed.set(one, { event: '', alarms: [], lanes: [], steps: [], durationMs: recorder.nowMs - beganMs });
    }
    for (const reference of passed.size > 1 ? serial : [])
      if (!(await this.#endsAs(reference, await rewound()))) throw new Error('the server remembers the item');
    return passed;
  }

  async #endsAs(reference: Reference, execution: Execution): Promise<boolean> {
    const harness = this.#harness;
    const { order, samples } = reference;
    const usual = samples[0]!;
    for (const index of order) {
      await harness.recorder.begin();
      const { status } = await execution.send(index);
      await execution.rest([index]);
      const { trace } = harness.recorder;
      const hasCalls = callsOf(reference, index).every(
        (call) => !hasData(call) || trace.some((one) => isSame(one, call)),
      );
      if (!hasCalls || status !== usual.replies[index]!.status) return false;
    }
    return areEqual(harness.linesOf(usual.facts), harness.linesOf(await execution.observe()));
  }

  async #timed<Result>(work: () => Promise<Result>): Promise<Result> {
    const { recorder } = this.#harness;
    const beganMs = recorder.nowMs;
    const result = await work();
    this.#overheadMs += recorder.nowMs - beganMs;
    return result;
  }
}
