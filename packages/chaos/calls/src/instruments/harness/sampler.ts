import { type Fact, STEP } from '../effects/facts.ts';
import { type Line, Masks } from '../effects/masks.ts';
import { columnName } from '../effects/names.ts';
import { type Noise, withNoiseMarked } from '../effects/noise.ts';
import type { Roles } from '../effects/roles.ts';
import { isError } from '../effects/status.ts';
import { type Call, commonTo } from '../trace/call.ts';
import { type Entry, isAwaited, isRecordedWrite, NotServed, type Reply, type Scenario } from './entry.ts';
import { Execution, withLanesSwapped } from './execution.ts';
import type { Instruments } from './instruments.ts';
import { readsOf } from './reads.ts';

/** A run without a fault, in which each request has ended before the next. */
export interface Sample {
  readonly facts: readonly Fact[];
  readonly lacksReads?: boolean;
  readonly responses: readonly Fact[];
  readonly replies: readonly (Reply | undefined)[];
  /** The calls of each request. */
  readonly traces: readonly (readonly Call[])[];
  /** The time that its origin took, and that of its requests with the reading of their effect. */
  readonly originMs?: number;
  readonly requestsMs?: number;
}

/** The runs of one order. Every further one may teach the masks more. */
export interface Reference {
  readonly scenario: Scenario;
  /** Indices of requests. */
  readonly order: readonly number[];
  readonly samples: Sample[];
  /** It takes no runs of its own, since this reference has the same ones in the other lanes. */
  readonly mirrors?: Reference;
}

/** A pool may still hold connections that an earlier case has broken. */
const TRIES = 3;

/** `Sampler.reference` takes at least one run, so these three never lack their result. */
export const firstSampleOf = ({ samples }: Pick<Reference, 'samples'>): Sample => samples[0]!;
export const replyIn = (reference: Reference, lane = 0): Reply => firstSampleOf(reference).replies[lane]!;
export const traceIn = ({ traces }: Sample, lane = 0): readonly Call[] => traces[lane]!;

export const entryIn = ({ scenario }: Reference): Entry => scenario.entries[0];

export const callsOf = ({ samples }: Reference, request = 0): readonly Call[] =>
  // How often a worker wakes up depends on chance.
  commonTo(samples.map((sample) => traceIn(sample, request))).filter(
    ({ isBlocking, occurrence }) => !isBlocking || occurrence === 1,
  );

const mirrored = ({ replies, traces, responses, ...sample }: Sample, entry: Entry): Sample => ({
  ...sample,
  replies: [replies[1], replies[0]],
  traces: [traces[1] ?? [], traces[0] ?? []],
  responses: withLanesSwapped(responses, entry),
});

export type Sampling = Instruments & { readonly sampler: Sampler };

/** Takes the runs without a fault for one entry, and keeps their masks. A column that varies here may decide for another entry. */
export class Sampler {
  readonly masks: Masks;
  readonly #instruments: Instruments;
  readonly #noise: Noise | undefined;
  readonly #sparesReads: boolean;
  /** Those of the scenarios in which a case has had a difference to grade. */
  readonly #entriesWithReads = new Set<Scenario['entries']>();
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

  /** Learns the calls and the effect of one entry. @param plain has its runs so far @throws NotServed */
  async learn(scenario: Scenario, plain: Reference = { scenario, order: [0], samples: [] }): Promise<Reference> {
    const [entry] = scenario.entries;
    this.#isOfQuery = isRecordedWrite(entry) && entry.isQuery;
    if (!this.#sparesReads) await this.#maskEffectsOfReads(scenario);
    await this.#add(plain, (this.#instruments.sandbox?.forks ? 2 : 3) - plain.samples.length);
    await this.#maskSequences(plain);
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

  /** The reference with the lanes swapped, for a request and its duplicate. It has to be extended after its original. */
  async mirror(original: Reference): Promise<Reference> {
    const reference = { ...original, order: original.order.map((lane) => 1 - lane), samples: [], mirrors: original };
    await this.extend(reference, 0);
    return reference;
  }

  async extend(reference: Reference, times: number): Promise<void> {
    const { scenario, order, samples, mirrors } = reference;
    if (mirrors !== undefined) {
      samples.splice(0, samples.length, ...mirrors.samples.map((one) => mirrored(one, entryIn(mirrors))));
      return this.masks.learn(samples.map(({ facts, responses }) => [...facts, ...responses]));
    }
    const replaced = samples[0]?.lacksReads ? samples.length : 0;
    if (replaced > 0) await this.#beginReads(scenario);
    const isCostly = scenario.origin.isFresh && (samples.length > 0 || order.length === 0);
    await this.#add(reference, Math.max(isCostly ? 1 : times, replaced));
    samples.splice(0, replaced);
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

  /** Names the data in which a mask may hide a finding. */
  listMasks(): void {
    const { log } = this.#instruments;
    const isData = ({ expires, isOfQueueLibrary }: Fact): boolean => !expires && !isOfQueueLibrary;
    for (const { kind, subject } of this.masks.unsteady.filter(isData))
      log.leaveOut(`the ${kind} rows of ${subject}`, 'they also come and go without a fault, so they are not compared');
    for (const { like, path } of this.masks.blindSpots.filter((mask) => isData(mask.like)))
      log.leaveOut(
        `the column ${like.subject}.${columnName(path) || 'value'}`,
        'reads change it, or it varies without a fault, so it is not compared',
      );
  }

  async #add(reference: Reference, times: number): Promise<void> {
    const { samples } = reference;
    for (let time = 0; time < times; time++) samples.push(await this.#sample(reference));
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
    // The reads may excuse the difference, as a new mask would.
    this.masks.version += 1;
  }

  /** A case reads more often than a reference, so the changes of reads that `readsOf` does not know, such as stamps, are masked. */
  async #maskEffectsOfReads(scenario: Scenario): Promise<void> {
    const execution = await this.begin(scenario);
    const reply = await execution.complete(0, true);
    if (reply.outcome !== 'accepted') throw new NotServed(reply);
    await this.#instruments.deferral.finish();
    if (isAwaited(reply.entry)) await reply.untilShown?.();
    await this.#instruments.stores.mark();
    this.masks.learn([await execution.observe(), await execution.observe()]);
  }

  /** A stamp from a sequence looks like a counter, until a request on another item comes between. Its gaps mean nothing. */
  async #maskSequences(plain: Reference): Promise<void> {
    const { scenario } = plain;
    const counters = (facts: readonly Fact[]) =>
      facts.filter(({ fields }) => [...fields.keys()].some((path) => path.endsWith(STEP)));
    const usual = counters(firstSampleOf(plain).facts);
    if (!scenario.origin.makesItem || this.#instruments.requester.gateBefore(entryIn(plain)) || usual.length === 0)
      return;
    const late = await this.begin(scenario);
    const between = await this.begin(scenario);
    for (const execution of [between, late]) {
      await execution.fromNow();
      if ((await execution.complete(0, true)).outcome !== 'accepted') return;
    }
    const found = counters(await late.observe());
    if (usual.length === found.length) this.masks.learn([usual, found]);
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
