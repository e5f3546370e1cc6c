import { decodeOrNull, encode, messageCodec, signVote, statementBytes, type Vote } from '@qflow/engine';
import type { Crypto } from '@qflow/ports';
import type { Tampered } from './tampering.ts';

/** What its signatures are for: those of this cluster in this generation. */
export interface Place {
  readonly cluster: string;
  readonly epoch: number;
}

/**
 * A vote, or a proposal with its leader's vote, whose share no group's signature can be made of. The vote says what it said.
 * @param drawn a whole number that decides what the share is
 * @returns null for messages without a vote of this node
 */
export function spoiled(crypto: Crypto, place: Place, bytes: Uint8Array, drawn: number): Tampered | null {
  const codec = messageCodec(crypto.hash);
  const message = decodeOrNull(codec, bytes);
  if (message?.type !== 'vote' && message?.type !== 'propose') {
    return null;
  }
  const vote = badVote(crypto, place, message.vote, drawn);
  return { bytes: encode(codec, { ...message, vote }), type: message.type, how: 'signature', shows: 'when-combined' };
}

/** With bytes that nobody signed, what it signed of another view, or a share that it made with its other key. */
function badVote(crypto: Crypto, place: Place, { share, signedBy, ...said }: Vote, drawn: number): Vote {
  switch (drawn % 3) {
    case 0:
      return { ...said, ...signed(signedBy), share: { ...share, signature: share.signature.toReversed() } };
    case 1: {
      const statement = statementBytes(place, { ...said, view: said.view + 1 });
      return { ...said, ...signVote(crypto, statement, said.kind, signedBy === 'voters') };
    }
    default:
      return { ...said, share: crypto.sign('result', statementBytes(place, said)) };
  }
}

const signed = (signedBy: Vote['signedBy']): Pick<Vote, 'signedBy'> => (signedBy === undefined ? {} : { signedBy });
