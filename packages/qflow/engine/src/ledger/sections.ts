import type { Digest } from '@qflow/ports';
import { type Pin, pinSection } from '../blocks/pin.ts';
import { type Codec, encode } from '../codec/codec.ts';
import { struct, union } from '../codec/composites.ts';
import { fixedBytes, uint } from '../codec/scalars.ts';
import {
  definitionSection,
  type ExecutionEntry,
  executionSection,
  type FlowEntry,
  flowSection,
  type Subscription,
  subscriptionSection,
} from '../flows/entries.ts';
import type { Flow } from '../flows/flow.ts';
import type { Hash } from '../merkle/domain.ts';
import type { EncodeValue, MerkleMap } from '../merkle/map.ts';
import { type SeatEntry, seatSection } from '../seats/entry.ts';
import { type Lock, lockSection } from './lock.ts';
import type { Result } from './request.ts';
import { clientCodec, keyCodec, resultVariants, valueCodec } from './request-codec.ts';
import { type Revision, revisionSection } from './revision.ts';
import type { Section } from './section.ts';

/** A key that was written at least once. */
export interface Register {
  readonly key: string;
  readonly value: string | null;
  readonly version: number;
}

/** What is remembered of a result; `was-read`: something that need not be kept for that. */
export type RememberedResult = Result | { readonly kind: 'was-read' };

/** What a request that may still be repeated came to. */
export interface Remembered {
  readonly client: string;
  readonly sequence: number;
  readonly expiresAfterView: number;
  /** Of the request that was carried out: a later one of the same name may ask for something else. */
  readonly request: Digest;
  readonly result: RememberedResult;
}

/** What the maps of the state hold, by section. Another map joins by one line here and one in `sections`. */
export interface Entries {
  readonly registers: Register;
  readonly answers: Remembered;
  /** The versions of all flows. */
  readonly definitions: Flow;
  readonly flows: FlowEntry;
  readonly executions: ExecutionEntry;
  readonly subscriptions: Subscription;
  readonly locks: Lock;
  readonly pins: Pin;
  readonly seats: SeatEntry;
  readonly revisions: Revision;
}

export type SectionName = keyof Entries;
/** The maps of a state, by section. */
export type Maps = { readonly [Name in SectionName]: MerkleMap<Entries[Name]> };

const requestNameCodec = struct({ client: clientCodec, sequence: uint() });

export const registerPath = (hash: Hash, key: string): Digest => hash(encode(keyCodec, key));
export const requestPath = (hash: Hash, name: { readonly client: string; readonly sequence: number }): Digest =>
  hash(encode(requestNameCodec, name));

const registerCodec: Codec<Register> = struct({ key: keyCodec, value: valueCodec, version: uint() });
const rememberedCodec: Codec<Remembered> = struct({
  client: clientCodec,
  sequence: uint(),
  expiresAfterView: uint(),
  request: fixedBytes(32),
  result: union('kind', { ...resultVariants, 'was-read': [18, struct({})] }),
});

/** Their order is part of the state root and of every encoding. New ones go to the end: see `rootOfSections`. */
export const sections: { readonly [Name in SectionName]: Section<Entries[Name]> } = {
  registers: { codec: registerCodec, pathOf: (hash, { key }) => registerPath(hash, key) },
  answers: { codec: rememberedCodec, pathOf: requestPath },
  definitions: definitionSection,
  flows: flowSection,
  executions: executionSection,
  subscriptions: subscriptionSection,
  locks: lockSection,
  pins: pinSection,
  seats: seatSection,
  revisions: revisionSection,
};

/** The number of sections that every state root covers, also where they are empty. */
export const firstSections = 7;

/** A section without the type of its entries: for what treats all maps alike. */
export interface AnySection extends Section<unknown> {
  readonly name: SectionName;
  readonly encodeEntry: EncodeValue<unknown>;
}

export const sectionList: readonly AnySection[] = Object.entries(sections).map(([name, section]) => {
  const { codec, pathOf } = section as Section<unknown>;
  return { name: name as SectionName, codec, pathOf, encodeEntry: (entry) => encode(codec, entry) };
});

/** A map for each section. The maker has to give each section a map of its own entries. */
export const mapsOf = (make: (section: AnySection) => MerkleMap<unknown>): Maps =>
  Object.fromEntries(sectionList.map((section) => [section.name, make(section)])) as unknown as Maps;

export const emptyMaps: Maps = mapsOf(() => null);
