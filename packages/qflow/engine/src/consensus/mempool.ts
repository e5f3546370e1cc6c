import type { Digest } from '@qflow/ports';
import type { Limits } from '../configuration.ts';
import { perHash, Recent } from '../recent.ts';
import type { HeldBlock } from './chain.ts';
import { hex } from './digest.ts';
import { blockRequestBytes } from './sealed-block.ts';

export interface PendingRequest {
  readonly bytes: Uint8Array;
  readonly key: string;
  /** Submitted at this node, which therefore sees to it that the others know it. */
  readonly own: boolean;
  /** Resend ticks that it has waited. */
  ticks: number;
  /** The tick at which the others are told of it again. */
  tellAt: number;
}

type MempoolLimits = Pick<Limits, 'pendingRequests' | 'pendingBytes'>;

/** Of what waits long the others are told so much again at a time: few were lost, and a cluster that is behind has no room for more. */
const toldBytes = 64 * 1024;

/** Ticks until the other nodes are told again, at first: later for a request of another node, which may be gone. */
const firstTelling = { own: 2, foreign: 4 };

/** Requests that wait for a place in a final block, oldest first, up to a number and a size. */
export class Mempool {
  readonly #pending = new Map<string, PendingRequest>();
  readonly #limits: MempoolLimits;
  #bytes = 0;

  constructor(limits: MempoolLimits) {
    this.#limits = limits;
  }

  get size(): number {
    return this.#pending.size;
  }

  /** How many blocks these requests fill to the brim, where each takes so many. */
  fullBlocks(requestsPerBlock: number): number {
    return Math.floor(Math.max(this.#pending.size / requestsPerBlock, this.#bytes / blockRequestBytes));
  }

  /** @param own one of a client of this node: the others may take half of the room, or one of them could take it all */
  isFullFor(own: boolean): boolean {
    const { pendingRequests, pendingBytes } = this.#limits;
    const share = own ? 1 : 0.5;
    return this.#pending.size >= pendingRequests * share || this.#bytes >= pendingBytes * share;
  }

  all(): readonly Uint8Array[] {
    return [...this.#pending.values()].map(({ bytes }) => bytes);
  }

  has(key: string): boolean {
    return this.#pending.has(key);
  }

  isOwn(key: string): boolean {
    return this.#pending.get(key)?.own ?? false;
  }

  get(key: string): Uint8Array | null {
    return this.#pending.get(key)?.bytes ?? null;
  }

  /** False when it waits already, or too many do. */
  add(key: string, bytes: Uint8Array, own: boolean): boolean {
    if (this.isFullFor(own) || this.#pending.has(key)) {
      return false;
    }
    this.#pending.set(key, { bytes, key, own, ticks: 0, tellAt: own ? firstTelling.own : firstTelling.foreign });
    this.#bytes += bytes.length;
    return true;
  }

  /** Gives back for how many resend ticks it has waited. */
  remove(key: string): number {
    const request = this.#pending.get(key);
    if (request === undefined) {
      return 0;
    }
    this.#bytes -= request.bytes.length;
    this.#pending.delete(key);
    return request.ticks;
  }

  keepOnly(isWanted: (request: PendingRequest) => boolean): void {
    for (const request of this.#pending.values()) {
      if (!isWanted(request)) {
        this.remove(request.key);
      }
    }
  }

  /** The oldest that fit into one block: at most `count`, and at most `blockRequestBytes` unless one alone is larger. */
  take(count: number, isWanted: (request: PendingRequest) => boolean): readonly Uint8Array[] {
    return this.#oldest(count, blockRequestBytes, isWanted).map(({ bytes }) => bytes);
  }

  #oldest(
    count: number,
    atMostBytes: number,
    isWanted: (request: PendingRequest) => boolean,
  ): readonly PendingRequest[] {
    const taken: PendingRequest[] = [];
    let size = 0;
    for (const request of this.#pending.values()) {
      if (taken.length >= count) {
        break;
      }
      if (!isWanted(request)) {
        continue;
      }
      size += request.bytes.length;
      if (taken.length > 0 && size > atMostBytes) {
        break;
      }
      taken.push(request);
    }
    return taken;
  }

  /** Own requests, oldest first, as many as go into one message. */
  own(): readonly Uint8Array[] {
    return this.take(1024, (request) => request.own);
  }

  /**
   * Requests that have waited long enough for the other nodes to be told again. Each telling doubles the wait for the
   * next, or an overloaded cluster would spend itself on repeating its backlog.
   */
  tick(): readonly Uint8Array[] {
    for (const request of this.#pending.values()) {
      request.ticks += 1;
    }
    const due = this.#oldest(1024, toldBytes, ({ ticks, tellAt }) => ticks >= tellAt);
    for (const request of due) {
      request.tellAt = 2 * request.ticks;
    }
    return due.map(({ bytes }) => bytes);
  }
}

type Hash = (bytes: Uint8Array) => Digest;

/**
 * The digests of requests lately seen: one is asked for when a request comes, when its block does (which holds a copy), and when that
 * is carried out.
 */
const seenBy = perHash(
  () => new Recent<{ readonly digest: Digest; readonly key: string }>(4_096, { knowsCopies: true }),
);

/** What tells requests apart. */
export const requestKey = (hash: Hash, request: Uint8Array): string => identify(hash, request).key;

export const requestDigest = (hash: Hash, request: Uint8Array): Digest => identify(hash, request).digest;

function identify(hash: Hash, request: Uint8Array): { readonly digest: Digest; readonly key: string } {
  const seen = seenBy(hash);
  const known = seen.get(request);
  if (known !== undefined) {
    return known;
  }
  const digest = hash(request);
  const identity = { digest, key: hex(digest) };
  seen.set(request, identity);
  return identity;
}

/** The keys of a block's requests, in order; hashed once. */
export function requestKeys<State>(hash: Hash, held: HeldBlock<State>): readonly string[] {
  held.keys ??= held.sealed.block.requests.map((request) => requestKey(hash, request));
  return held.keys;
}
