import type { Fact } from '../effects/facts.ts';
import { type Line, Masks } from '../effects/masks.ts';
import { type Noise, withNoiseMarked } from '../effects/noise.ts';
import type { Roles } from '../effects/roles.ts';
import { isError } from '../effects/status.ts';
import type { Call } from '../trace/call.ts';
import { isAwaited, isRecordedWrite, NotServed, type Reply, type Scenario } from './entry.ts';
import { Execution } from './execution.ts';
import type { Instruments } from './instruments.ts';
import { probeReads, probeSequences } from './mask-probes.ts';
import { readsOf } from './reads.ts';
import { firstSampleOf, mirrorOf, type Reference, type Sample } from './reference.ts';

/** A pool may still hold connections that an earlier case has broken. */
const TRIES = 3;

export type Sampling = Instruments & { readonly sampler: Sampler };

/** Takes the runs without a fault for one entry, and keeps their masks. A column that varies here may decide for another entry. */
export class Sampler {
  readonly masks: Masks;
  readonly #instruments: Instruments;
  readonly #noise: Noise | undefined;
  readonly #sparesReads: boolean;
  /** Those of the scenarios in which a case has had a difference to grade. */
  readonly #entriesWithReads = new Set<Scenario['entries']>();
  /** By their originals. */
  readonly #mirrors = new WeakMap<Reference, Reference>();
  #hasMaskedReads = false;
  #isOfQuery = false;

  /** @param sparesReads a scenario gets no read until one of its cases has a difference to grade */
  constructor(instruments: Instruments, sparesReads = false, noise?: Noise) {
    this.masks = new Masks(instruments.application.requests.ignore);
    this.#instruments = instruments;
    this.#noise = noise;
    this.#sparesReads = sparesReads;
  }

  sendsReads({ entries }: Scenario): boolean {
    return !this.#sparesReads || this.#entriesWithReads.has(entries);
  }

  /** The returned function tells whether a mask or a read has been added since. Either may excuse a difference that was seen before. */
  watch(): () => boolean {
    const { version } = this.masks;
    const { size } = this.#entriesWithReads;
    return () => this.masks.version > version || this.#entriesWithReads.size > size;
  }

  /** Learns the calls and the effect of one entry. @param plain has its runs so far @throws NotServed */
  async learn(scenario: Scenario, plain: Reference = { scenario, order: [0], samples: [] }): Promise<Reference> {
    const [entry] = scenario.entries;
    this.#isOfQuery = isRecordedWrite(entry) && entry.isQuery;
    if (!this.#sparesReads) await this.#maskEffectsOfReads(scenario);
    await this.#add(plain, (this.#instruments.sandbox?.forks ? 2 : 3) - plain.samples.length);
    const ofSequences = await probeSequences(this.#instruments, plain, () => this.begin(scenario));
    if (ofSequences !== undefined) this.masks.learn(ofSequences);
    return plain;
  }

  /** @throws NotServed */
  begin(scenario: Scenario): Promise<Execution> {
    return Execution.begin(this.#instruments, scenario, () => this.sendsReads(scenario));
  }

  /** As far as the runs have shown them by now. */
  get roles(): Roles {
    const { recorder, stores, application } = this.#instruments;
    const { compare = [], messages = [] } = application.requests;
    return {
      compared: compare,
      messages,
      hasDatabase: stores.hasDatabase,
      isOfQuery: this.#isOfQuery,
      writes: recorder.durableCalls.filter((call) => !call.isOfJob || call.http !== undefined),
    };
  }

  async reference(scenario: Scenario, order: readonly number[], times: number): Promise<Reference> {
    const reference = { scenario, order, samples: [] };
    await this.extend(reference, times);
    return reference;
  }

  /** The masks learn from the mirror too, now and with each further run of its original. */
  mirror(original: Reference): Reference {
    const mirror = mirrorOf(original);
    this.#mirrors.set(original, mirror);
    this.#learnMasks(mirror.samples);
    return mirror;
  }

  async extend(reference: Reference, times: number): Promise<void> {
    const { scenario, order, samples, mirrors } = reference;
    if (mirrors !== undefined) return;
    const replaced = samples[0]?.lacksReads ? samples.length : 0;
    if (replaced > 0) await this.#beginReads(scenario);
    const isCostly = scenario.origin.isFresh && (samples.length > 0 || order.length === 0);
    await this.#add(reference, Math.max(isCostly ? 1 : times, replaced), replaced);
  }

  /** Runs the order of a reference once more, and learns nothing from it. */
  async repeat({ scenario: { entries }, order }: Reference, execution: Execution) {
    const { recorder, deferral } = this.#instruments;
    const traces: (readonly Call[])[] = [];
    let first: Reply | undefined;
    for (const lane of order) {
      await recorder.begin();
      const reply = await execution.complete(lane, first === undefined);
      traces[lane] ??= [...recorder.trace];
      const waits = first === undefined && reply.outcome === 'accepted' && isAwaited(reply.entry);
      if (waits && entries.length === 1 && (order.length === 1 || !deferral.isActive)) await reply.untilShown?.();
      if (reply.entry.effect !== 'read') first ??= reply;
    }
    return { first, ...(await this.sampleOf(execution, traces)) };
  }

  async sampleOf(execution: Execution, traces: Sample['traces']): Promise<Sample> {
    const facts = await execution.observe();
    const { replies } = execution;
    return { facts, traces, replies, responses: execution.responses(), lacksReads: !execution.hasReads() };
  }

  /** The facts under the present masks. */
  linesOf(facts: readonly Fact[]): readonly Line[] {
    const lines = this.masks.linesOf(facts);
    const noise = this.#noise;
    const { compare = [] } = this.#instruments.application.requests;
    return noise === undefined ? lines : lines.map((line) => withNoiseMarked(line, noise, compare));
  }

  readonly effectOf = (reference: Reference): readonly Line[] => this.linesOf(firstSampleOf(reference).facts);

  /** The only change of a reference. It gets a new list once all runs have ended. @param replaced the number of old runs that go */
  async #add(reference: Reference, times: number, replaced = 0): Promise<void> {
    const samples = [...reference.samples];
    for (let time = 0; time < times; time++) samples.push(await this.#sample(reference));
    this.#learnMasks(samples);
    Object.assign(reference, { samples: samples.slice(replaced) });
    const mirror = this.#mirrors.get(reference);
    if (mirror !== undefined) this.#learnMasks(mirror.samples);
  }

  #learnMasks(samples: readonly Sample[]): void {
    this.masks.learn(samples.map(({ facts, responses }) => [...facts, ...responses]));
  }

  async #beginReads(scenario: Scenario): Promise<void> {
    if (this.sendsReads(scenario)) return;
    this.#entriesWithReads.add(scenario.entries);
    // In a fork nothing but a read changes the stores between two looks.
    const isStill = this.#instruments.sandbox?.hasToldIdle && readsOf(scenario).sent.length === 0;
    if (!this.#hasMaskedReads && !isStill) {
      this.#hasMaskedReads = true;
      await this.#maskEffectsOfReads(scenario);
    }
  }

  async #maskEffectsOfReads(scenario: Scenario): Promise<void> {
    this.masks.learn(await probeReads(this.#instruments, await this.begin(scenario)));
  }

  async #sample(reference: Reference, triesLeft = TRIES): Promise<Sample> {
    const { processes, recorder } = this.#instruments;
    await processes.revive();
    const beganMs = recorder.nowMs;
    const execution = await this.begin(reference.scenario);
    const sentMs = recorder.nowMs;
    const { first, ...sample } = await this.repeat(reference, execution);
    if (triesLeft > 1 && [first, ...sample.facts.map(({ status }) => status)].some(isError))
      return this.#sample(reference, triesLeft - 1);
    if (reference.scenario.entries.length === 1 && first && first.outcome !== 'accepted') throw new NotServed(first);
    return { originMs: sentMs - beganMs, requestsMs: recorder.nowMs - sentMs, ...sample };
  }
}
