import type { Crypto, Digest, NodeIndex, Random } from '@qflow/ports';
import { encode } from '../codec/codec.ts';
import { list, struct } from '../codec/composites.ts';
import { fixedBytes } from '../codec/scalars.ts';
import type { DocumentSettings, EngineConfiguration } from '../configuration.ts';
import { hex } from '../consensus/digest.ts';
import { drawClientNumber } from '../gossip/client-number.ts';
import type { GossipCore, GossipEffect, GossipInput } from '../gossip/gossip.ts';
import { getOrMake } from '../recent.ts';
import type { DocumentRules } from '../rules.ts';
import type { DocumentAnswer, DocumentChange } from './document.ts';
import { type DocumentMessage, type Listed, nameCodec } from './message.ts';
import type { DocumentRecord } from './record.ts';
import { Replica } from './replica.ts';

/** An update that waits for its turn to be written. */
export interface Waiting {
  readonly document: string;
  readonly changes: readonly DocumentChange[];
  readonly bytes: number;
  /** By the calendar of this node. */
  readonly askedAtMs: number;
  readonly ticket: number;
}

/** A document on its way from a peer. */
export interface Fetching {
  readonly document: string;
  /** Whether what comes is merged with what is here, or (never in a sound engine) takes its place. */
  readonly takes: 'merge' | 'replace';
  /** Name and size of the transfer, once the first piece is here. */
  transfer: Digest | null;
  size: number;
  readonly pieces: Uint8Array[];
  have: number;
}

/** What this node is about to take in from one peer. */
export interface Pull {
  /** Names up to here were listed; null: all of them. */
  listedUpTo: string | null;
  readonly queue: Listed[];
  fetching: Fetching | null;
  /** Documents of which something new came. */
  merged: number;
  /** Turns without an answer. */
  silentTurns: number;
}

/** What this node and one peer are about. */
export interface Exchange {
  /** What the peer has, as it said last; in hex. */
  theirRoot: string | null;
  pull: Pull | null;
  /** Pulls that were given up for its silence since the last one that came to its end. */
  givenUp: number;
  /** A transfer that broke off with the link: it goes on where it was. */
  broken: Fetching | null;
  /** What the peer is given, kept for the pieces that it has yet to ask for. */
  giving: { readonly document: string; readonly transfer: Digest; readonly content: Uint8Array } | null;
}

export type DocumentRequest = { readonly type: 'update' } & Waiting;
export type DocumentInput = DocumentRequest | GossipInput<DocumentMessage>;
export type DocumentEffect = GossipEffect<DocumentRecord, DocumentMessage, DocumentAnswer>;

/** Names all changes of all documents that a node has. */
export interface Root {
  readonly digest: Digest;
  /** The same in hex. */
  readonly text: string;
}

/** All that a node knows of documents. */
export interface DocumentCore extends GossipCore {
  readonly configuration: EngineConfiguration;
  readonly settings: DocumentSettings;
  readonly rules: DocumentRules;
  readonly hash: Crypto['hash'];
  /** Of client numbers. */
  readonly random: Random;
  /** The number of this life. */
  client: number;
  readonly replicas: Map<string, Replica>;
  readonly exchanges: Map<NodeIndex, Exchange>;
  readonly waiting: Waiting[];
  /** Replicas that have not been told of since they changed. */
  readonly untold: Set<string>;
  /** What all documents come to; null: to be found out anew. */
  root: Root | null;
  /** Bytes of updates in the log since it was last made shorter, and what it took then. */
  logBytes: number;
  compactedBytes: number;
  /** Whether the log has its first record. */
  isBegun: boolean;
  /** Whether a pull has come to its end since the node started. */
  hasPulled: boolean;
}

export interface DocumentCoreParts
  extends Pick<DocumentCore, 'configuration' | 'settings' | 'rules' | 'hash' | 'random'> {
  /** What the log holds. */
  readonly records: readonly DocumentRecord[];
}

/** The state after a restart: whatever the log holds, under a new number. */
export function createDocumentCore({ records, ...parts }: DocumentCoreParts): DocumentCore {
  const core: DocumentCore = {
    ...parts,
    client: 0,
    replicas: new Map(),
    connected: new Set(),
    exchanges: new Map(),
    waiting: [],
    timers: new Set(),
    untold: new Set(),
    root: null,
    logBytes: 0,
    compactedBytes: 0,
    isBegun: records.length > 0,
    hasPulled: false,
  };
  for (const record of records) {
    if (record.type === 'cluster') {
      continue;
    }
    if (record.type === 'state') {
      core.replicas.set(record.document, new Replica(record.document, 0));
    }
    replicaOf(core, record.document).merge(record.update);
    core.logBytes += record.update.length;
    core.untold.add(record.document);
  }
  takeNewClient(core);
  return core;
}

/** The replica of that name, a new one where there is none. */
export function replicaOf(core: DocumentCore, name: string): Replica {
  let replica = core.replicas.get(name);
  if (replica === undefined) {
    replica = new Replica(name, core.client);
    core.replicas.set(name, replica);
    core.root = null;
  }
  return replica;
}

/** For a new life, and for what goes on after a replica was replaced. */
export function takeNewClient(core: DocumentCore): void {
  const isTaken = (client: number) => [...core.replicas.values()].some((replica) => replica.clockOf(client) > 0);
  core.client = drawClientNumber(core.random, core.configuration.self, isTaken);
  for (const replica of core.replicas.values()) {
    replica.client = core.client;
  }
}

export function exchangeWith(core: DocumentCore, peer: NodeIndex): Exchange {
  return getOrMake(core.exchanges, peer, () => ({
    theirRoot: null,
    pull: null,
    givenUp: 0,
    broken: null,
    giving: null,
  }));
}

/** A replica is another than before. */
export function noteChange(core: DocumentCore, name: string): void {
  core.root = null;
  core.untold.add(name);
}

/** In the order of their names, so that all nodes have the same. */
export const namesInOrder = (core: DocumentCore): string[] => [...core.replicas.keys()].sort();

const rootCodec = list(struct({ name: nameCodec, delivered: fixedBytes(32) }), { atMost: 2 ** 31 });

export function rootOf(core: DocumentCore): Root {
  if (core.root === null) {
    const listed = namesInOrder(core).map((name) => ({ name, delivered: replicaOf(core, name).delivered(core.hash) }));
    const digest = core.hash(encode(rootCodec, listed));
    core.root = { digest, text: hex(digest) };
  }
  return core.root;
}
