import { decodeOrNull, encode, encodeRequest, messageCodec, type Vote } from '@qflow/engine';
import type { Digest } from '@qflow/ports';
import type { Tampered } from './tampering.ts';

/** Accusations of honest nodes, made of what they have really signed. */
export interface Framing {
  hear(bytes: Uint8Array): void;
  /** The latest view in which anybody has voted. */
  view(): number;
  /** @param draw whole numbers that decide which votes it puts together. Null: it has heard none */
  accusation(draw: () => number): Tampered | null;
}

const greatestKept = 24;
/** Soon over, so that a node which has relented is rid of what it made up. */
export const madeUpViews = 12;

export function framing(hash: (bytes: Uint8Array) => Digest): Framing {
  const codec = messageCodec(hash);
  let votes: readonly Vote[] = [];
  const view = (): number => Math.max(0, ...votes.map((vote) => vote.view));
  return {
    view,
    hear(bytes) {
      const message = decodeOrNull(codec, bytes);
      if (message?.type === 'vote') votes = [...votes.slice(1 - greatestKept), message.vote];
    },
    accusation(draw) {
      const [one, second] = [votes[draw() % votes.length], votes[draw() % votes.length]];
      if (one === undefined || second === undefined) return null;
      // As it was signed, or with what it would take to contradict the first.
      const others = [
        second,
        { ...second, view: one.view },
        { ...second, view: one.view, share: { ...second.share, index: one.share.index } },
      ];
      const operation = { kind: 'accuse', evidence: { kind: 'votes', one, other: others[draw() % 3]! } } as const;
      const request = { client: 'accuser', sequence: 0, expiresAfterView: view() + madeUpViews, operation };
      const bytes = encode(codec, { type: 'submit', requests: [encodeRequest(request)] });
      return { bytes, type: 'submit', how: 'accusation', shows: 'perhaps' };
    },
  };
}
