import type { Fact } from '../effects/facts.ts';
import { type Call, commonTo } from '../trace/call.ts';
import type { Entry, Reply, Scenario } from './entry.ts';
import { withLanesSwapped } from './execution.ts';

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
  readonly samples: readonly Sample[];
  /** It takes no runs of its own, and always shows those of this reference in the other lanes. */
  readonly mirrors?: Reference;
}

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

/** The reference with the lanes swapped, for a request and its duplicate. */
export const mirrorOf = (original: Reference): Reference => ({
  scenario: original.scenario,
  order: original.order.map((lane) => 1 - lane),
  mirrors: original,
  get samples() {
    return original.samples.map((one) => mirrored(one, entryIn(original)));
  },
});
