import type { NodeIndex, VoterKeys } from '@qflow/ports';
import type { NodeConfiguration } from '../configuration/configuration.ts';
import { isSigned, signerOf } from './ed25519.ts';
import { publicKeyOfPeerId, publicKeyOfSeed } from './identity.ts';

/**
 * Signs votes with the Ed25519 key by which the peers know this node. What libp2p signs with it begins with other words.
 * @param publicKeys of all validators, in order, 32 bytes each
 */
export function voterKeys(self: NodeIndex, seed: Uint8Array, publicKeys: readonly Uint8Array[]): VoterKeys {
  const own = signerOf(seed);
  return {
    sign: (message) => ({ index: self, signature: own.sign(message) }),
    verify(message, { index, signature }) {
      const key = publicKeys[index];
      return key !== undefined && isSigned(key, message, signature);
    },
  };
}

export function configuredVoterKeys({
  self,
  identitySeed,
  peers,
}: Pick<NodeConfiguration, 'self' | 'identitySeed' | 'peers'>): VoterKeys {
  const seed = Buffer.from(identitySeed, 'hex');
  const publicKeys: Uint8Array[] = [];
  publicKeys[self] = publicKeyOfSeed(seed);
  for (const { index, peerId } of peers) {
    publicKeys[index] = publicKeyOfPeerId(peerId);
  }
  return voterKeys(self, seed, publicKeys);
}
