import type { Crypto, Digest, Ports } from '@qflow/ports';

/**
 * Group keys as a broken genesis would deal them: as few shares certify as the caller combines. The shares are those
 * of the world; anybody could make the proofs, so no Byzantine node may be in the world.
 */
export function smallQuorumCrypto({ crypto }: Ports): Crypto {
  const proof = (message: Uint8Array): Digest => crypto.hash(Uint8Array.of(...message, 0xff));
  return {
    ...crypto,
    verify: (_key, message, claimed) => {
      const expected = proof(message);
      return claimed.length === expected.length && claimed.every((byte, index) => byte === expected[index]);
    },
    combine(key, message, shares) {
      const bad = shares.filter((share) => !crypto.verifyShare(key, message, share));
      return bad.length > 0 ? { badShares: bad.map(({ index }) => index) } : { proof: proof(message) };
    },
  };
}
