import {
  createLedger,
  decodeOrNull,
  encode,
  type Message,
  messageCodec,
  type SealedBlock,
  seal,
  signVote,
  statementBytes,
  type Vote,
} from '@qflow/engine';
import type { Crypto, Digest, NodeIndex } from '@qflow/ports';
import { drawsOf, unit } from './draws.ts';
import type { Place } from './spoiling.ts';
import type { Tampered } from './tampering.ts';

/** Two ways of speaking of one view, each signed well. */
export interface Equivocation {
  /** What came from others: another block has to stand on what they proposed. */
  hear(bytes: Uint8Array): void;
  /**
   * What this peer hears instead of the message, or beside it; null when it hears the message alone.
   * It begins with a proposal.
   * @param lies which share of the views it speaks of in two ways, and what decides them
   */
  contrary(
    to: NodeIndex,
    bytes: Uint8Array,
    lies: { readonly equivocate: number; readonly seed: number },
  ): Contrary | null;

  /**
   * What backs a peer in what it has just voted, whatever this node said to others; null for all else. Byzantine nodes that do so can make more
   * than f of them the majority of each of two sides.
   */
  backing(from: NodeIndex, bytes: Uint8Array, lies: { readonly seed: number }): Tampered | null;
}

export interface Contrary extends Tampered {
  /** Whether the peer hears the message, too. */
  readonly beside: boolean;
}

/** Blocks of which the state root is known: parents are among the last. */
const greatestKnown = 64;

export function equivocation(crypto: Crypto, place: Place): Equivocation {
  const { hash } = crypto;
  const codec = messageCodec(hash);
  const known = new Map<string, Digest>();
  /** The first view in which it proposed two blocks since it was told to lie so. Votes alone would give it away before it leads. */
  let begun = { seed: -1, view: Number.POSITIVE_INFINITY };
  const backed = new Map<string, true>();
  /** What it proposes beside its own blocks, by their digests. */
  const others = new Map<string, SealedBlock | null>();

  /** In the way in which it signs now. */
  const signed = ({ signedBy }: Vote, kind: Vote['kind'], view: number, digest: Digest): Vote => {
    const statement = statementBytes(place, { kind, view, digest });
    return { kind, view, digest, ...signVote(crypto, statement, kind, signedBy === 'voters') };
  };

  function learn({ key, header }: SealedBlock): void {
    remember(known, key, header.stateRoot);
  }

  /** A block without requests leaves the state as it is, so that the others take it for a sound one. */
  function otherBlock({ header, key, parentKey, block }: SealedBlock): SealedBlock | null {
    const made = others.get(key);
    if (made !== undefined) {
      return made;
    }
    const stateRoot = known.get(parentKey);
    const other =
      stateRoot === undefined || block.requests.length === 0
        ? null
        : seal(hash, { ...header, stateRoot, resultsRoot: rootOfNothing(hash) }, []);
    remember(others, key, other);
    return other;
  }

  function contraryTo(message: Message): Message | null {
    if (message.type === 'propose') {
      const block = otherBlock(message.block);
      return block === null
        ? null
        : { ...message, block, vote: signed(message.vote, 'notarize', block.header.view, block.digest) };
    }
    if (message.type === 'ahead') {
      const block = otherBlock(message.block);
      return block === null ? null : { ...message, block };
    }
    if (message.type !== 'vote') {
      return null;
    }
    const { kind, view, digest } = message.vote;
    switch (kind) {
      case 'notarize':
        // Of its own blocks these peers have heard of another one.
        return {
          type: 'vote',
          vote: signed(message.vote, kind, view, others.get(hexOf(digest))?.digest ?? hash(digest)),
        };
      case 'finalize':
        return { type: 'vote', vote: signed(message.vote, 'nullify', view, new Uint8Array(32)) };
      case 'nullify':
        return { type: 'vote', vote: signed(message.vote, 'finalize', view, hash(digest)) };
    }
  }

  return {
    hear(bytes) {
      const message = decodeOrNull(codec, bytes);
      if (message?.type === 'propose' || message?.type === 'ahead') {
        learn(message.block);
      }
    },

    backing(from, bytes, { seed }) {
      const message = decodeOrNull(codec, bytes);
      if (message?.type !== 'vote' && message?.type !== 'propose') {
        return null;
      }
      const { kind, view, digest } = message.vote;
      const name = `${from} ${kind} ${view} ${hexOf(digest)}`;
      // Two Byzantine nodes would back each other for ever.
      if (seed !== begun.seed || view < begun.view || backed.has(name)) {
        return null;
      }
      remember(backed, name, true);
      const vote = signed(message.vote, kind, view, digest);
      return { bytes: encode(codec, { type: 'vote', vote }), type: 'vote', how: 'contrary', shows: 'to-others' };
    },

    contrary(to, bytes, { equivocate, seed }) {
      const message = decodeOrNull(codec, bytes);
      if (message?.type !== 'propose' && message?.type !== 'ahead' && message?.type !== 'vote') {
        return null;
      }
      if (message.type !== 'vote') {
        learn(message.block);
      }
      const { view, self } = placeOf(message);
      const draw = drawsOf(hash, `${seed} view ${view}`);
      const isTold = unit(draw()) < equivocate;
      // By their rank, so that of three peers each hears something else.
      const part = (draw() + (to > self ? to - 1 : to)) % 3;
      if (begun.seed !== seed) {
        begun = { seed, view: Number.POSITIVE_INFINITY };
      }
      const mayLie = message.type !== 'vote' || view >= begun.view;
      const said = isTold && mayLie && part > 0 ? contraryTo(message) : null;
      if (said === null) {
        return null;
      }
      begun = { seed, view: Math.min(view, begun.view) };
      const beside = part === 2;
      // Nobody signs a block that leaves ahead: the votes for it show what was said.
      const shows = beside && said.type !== 'ahead' ? 'when-compared' : 'to-others';
      return { bytes: encode(codec, said), type: said.type, how: 'contrary', shows, beside };
    },
  };
}

/** The view that it speaks of, and the node that does. */
function placeOf(message: Extract<Message, { type: 'propose' | 'ahead' | 'vote' }>): { view: number; self: NodeIndex } {
  if (message.type === 'ahead') {
    const { view, proposer } = message.block.header;
    return { view, self: proposer };
  }
  return { view: message.vote.view, self: message.vote.share.index };
}

const hexOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');

/** What the results of a block without requests come to. */
function rootOfNothing(hash: Crypto['hash']): Digest {
  const ledger = createLedger(hash);
  return ledger.execute(ledger.genesis(), { view: 1, parentView: 0, height: 1, proposer: 0 }, []).resultsRoot;
}

function remember<Value>(values: Map<string, Value>, key: string, value: Value): void {
  values.set(key, value);
  for (const oldest of values.keys()) {
    if (values.size <= greatestKnown) {
      break;
    }
    values.delete(oldest);
  }
}
