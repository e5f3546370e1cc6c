import { decodeOrNull, encode, type LegShare, legMessageCodec, toleratedFaults } from '@qflow/engine';
import type { Crypto, NodeIndex, VoterKeys } from '@qflow/ports';

/**
 * What a node would hear if f of these peers had signed what it is about to tell them of a leg of a flow: its own share under their
 * names. Of more, some would be there to hand the leg in before it. Empty for any other message.
 */
export function confirmationsOf(
  message: Uint8Array,
  peers: readonly NodeIndex[],
): readonly { readonly from: NodeIndex; readonly message: Uint8Array }[] {
  const own = legShareIn(message);
  return own === null
    ? []
    : peers.slice(-toleratedFaults(peers.length + 1)).map((from) => ({
        from,
        message: encode(legMessageCodec, { ...own, share: { ...own.share, index: from } }),
      }));
}

export const legShareIn = (message: Uint8Array): LegShare | null => decodeOrNull(legMessageCodec, message);

/** Takes such shares for signatures of executors: the engine behind it hands in alone what takes f + 1 of them. */
export const gullible = (crypto: Crypto, self: NodeIndex, isLying: () => boolean): Crypto => ({
  ...crypto,
  ...(crypto.voters && { voters: gullibleVoters(crypto.voters, self, isLying) }),
  combine(key, message, shares) {
    const combined = crypto.combine(key, message, shares);
    const [first] = shares;
    const believes = 'badShares' in combined && key === 'result' && isLying() && first !== undefined;
    return believes ? { proof: first.signature } : combined;
  },
});

/** Believes also what this node itself signed, under whatever name. */
const gullibleVoters = (voters: VoterKeys, self: NodeIndex, isLying: () => boolean): VoterKeys => ({
  ...voters,
  verify: (message, share) =>
    voters.verify(message, share) || (isLying() && voters.verify(message, { ...share, index: self })),
});
