import type { NodeIndex, Random } from '@qflow/ports';
import type { BroadcastSettings, EngineConfiguration } from '../configuration.ts';
import { drawClientNumber } from '../gossip/client-number.ts';
import type { GossipCore, GossipEffect, GossipInput } from '../gossip/gossip.ts';
import { getOrMake } from '../recent.ts';
import type { BroadcastRules } from '../rules.ts';
import { type Clock, type Counts, clockOf, countIn, raise } from './clock.ts';
import { type BroadcastEvent, isAmong, numberOf, type PublishAnswer } from './event.ts';
import type { BroadcastMessage } from './message.ts';
import type { BroadcastRecord } from './record.ts';

/** A text that waits to be published. */
export interface Waiting {
  readonly payload: string;
  readonly ticket: number;
}

/** What this node is about to take from one peer. */
export interface Pull {
  /** The answer, until the next write. */
  page: Omit<Extract<BroadcastMessage, { type: 'events-given' }>, 'type'> | null;
  /** Events that came so. */
  delivered: number;
  /** Turns without an answer. */
  silentTurns: number;
}

/** What this node and one peer are about. */
export interface Exchange {
  /** What the peer has delivered, as it said last. */
  theirClock: Clock | null;
  pull: Pull | null;
  /** Events of the peer that wait for what came before them. */
  early: BroadcastEvent[];
  /** It gave what cannot be, and is asked for no more over this link. */
  isDistrusted: boolean;
}

export type BroadcastRequest = { readonly type: 'publish' } & Waiting;
export type BroadcastInput = BroadcastRequest | GossipInput<BroadcastMessage>;
export type BroadcastEffect = GossipEffect<BroadcastRecord, BroadcastMessage, PublishAnswer>;

/** All that a node knows of events. */
export interface BroadcastCore extends GossipCore {
  readonly configuration: EngineConfiguration;
  readonly settings: BroadcastSettings;
  readonly rules: BroadcastRules;
  /** The number under which this node writes, as long as it has its log. */
  writer: number;
  /** The node's vector clock: what it has delivered, its own events among them. */
  readonly counts: Counts;
  /** So many of its own events some peer is known to have. */
  spread: number;
  /** The last events, in the order of their delivery. */
  readonly events: BroadcastEvent[];
  /** What cannot be given to peers any more, */
  readonly forgotten: Counts;
  /** and the place of the last event before `events`. */
  forgottenPlace: number;
  /** Events in the log that are forgotten. */
  staleRecords: number;
  readonly exchanges: Map<NodeIndex, Exchange>;
  readonly waiting: Waiting[];
  /** Whether the log has its first record. */
  isBegun: boolean;
  /** Whether a pull has come to its end since the node started. */
  hasPulled: boolean;
}

export interface BroadcastCoreParts extends Pick<BroadcastCore, 'configuration' | 'settings' | 'rules'> {
  /** What the log holds. */
  readonly records: readonly BroadcastRecord[];
  /** Of the number under which a node writes. */
  readonly random: Random;
}

/** The state after a restart: whatever the log holds. */
export function createBroadcastCore({ records, random, ...parts }: BroadcastCoreParts): BroadcastCore {
  const core: BroadcastCore = {
    ...parts,
    writer: 0,
    counts: new Map(),
    spread: 0,
    events: [],
    forgotten: new Map(),
    forgottenPlace: 0,
    staleRecords: 0,
    connected: new Set(),
    exchanges: new Map(),
    waiting: [],
    timers: new Set(),
    isBegun: records.length > 0,
    hasPulled: false,
  };
  // Of a log that was lost nobody knows how far its events had spread: what comes now must not be taken for one of them.
  core.writer = drawClientNumber(random, core.configuration.self, () => false);
  const read: Counts = new Map();
  for (const record of records) {
    if (record.type === 'cluster') {
      core.writer = record.writer;
    } else if (record.type === 'forgotten') {
      raise(core.counts, record.clock);
      raise(core.forgotten, record.clock);
      core.forgottenPlace = record.place - core.events.length;
    } else if (!isAmong(read, record.event)) {
      // A disk that refused it in the middle may have it twice.
      read.set(record.event.writer, numberOf(record.event));
      raise(core.counts, [{ writer: record.event.writer, count: numberOf(record.event) }]);
      core.events.push(record.event);
    }
  }
  forgetOldest(core);
  if (!core.rules.clockSurvives) {
    core.counts.clear();
  }
  return core;
}

/** Keeps as many events as there is room for. Own ones that no peer is known to have may take as much again. */
export function forgetOldest(core: BroadcastCore): void {
  const { events, settings, writer, spread } = core;
  const isFull = events.length > 2 * settings.keptEvents;
  const tooMany = events.findIndex((event, index) => {
    const isKept = index >= events.length - settings.keptEvents;
    return isKept || (!isFull && event.writer === writer && numberOf(event) > spread);
  });
  if (tooMany > 0) {
    for (const event of core.events.splice(0, tooMany)) {
      raise(core.forgotten, [{ writer: event.writer, count: numberOf(event) }]);
    }
    core.forgottenPlace += tooMany;
    core.staleRecords += tooMany;
  }
}

export function exchangeWith(core: BroadcastCore, peer: NodeIndex): Exchange {
  return getOrMake(core.exchanges, peer, () => ({ theirClock: null, pull: null, early: [], isDistrusted: false }));
}

/** A peer said what it has delivered. */
export function noteClock(core: BroadcastCore, peer: NodeIndex, clock: Clock): void {
  exchangeWith(core, peer).theirClock = clock;
  core.spread = Math.max(core.spread, countIn(clock, core.writer));
}

/** The place of the event that was delivered last, from 1 on. */
export const lastPlace = ({ forgottenPlace, events }: BroadcastCore): number => forgottenPlace + events.length;

/** Peers that this node tells what is new, and compares with, in order. */
export const partnersOf = ({ connected, rules, configuration }: BroadcastCore): readonly NodeIndex[] =>
  rules.tells(
    [...connected].sort((one, other) => one - other),
    configuration.self,
  );

export const ownClock = ({ counts }: BroadcastCore): Clock => clockOf(counts);
