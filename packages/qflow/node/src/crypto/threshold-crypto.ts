import { aggregateSignatures, PublicKey, SecretKey, Signature, verify } from '@chainsafe/blst';
import type { Crypto, GroupKey, NodeIndex, Share, Verifier } from '@qflow/ports';
import type { DealtClusterKeys, SecretShares } from './deal-keys.ts';
import { isSigned } from './ed25519.ts';
import { lagrangeCoefficients } from './lagrange.ts';
import { sha256 } from './sha256.ts';

/**
 * Checks what a group signed whose keys were dealt: BLS12-381, public keys in G1
 * (draft-irtf-cfrg-bls-signature, proof of possession).
 */
export function dealtVerifier(keys: DealtClusterKeys): Verifier {
  const group = { quorum: pointOf(keys.quorum.group), result: pointOf(keys.result.group) };
  return {
    hash: sha256,
    verify: (key, message, proof) => holds(message, group[key], proof),
    verifyClient: isSigned,
  };
}

/** Signs as validator `self` too. Throws when a key is no point of its group. */
export function thresholdCrypto(keys: DealtClusterKeys, self: NodeIndex, secrets: SecretShares): Crypto {
  const secret = { quorum: secretOf(secrets.quorum), result: secretOf(secrets.result) };
  return {
    ...dealtWatcher(keys, self),
    sign: (key, message) => ({ index: self, signature: secret[key].sign(message).toBytes() }),
  };
}

/** For a node without a share: it checks and combines those of others. Throws when a key is no point of its group. */
export function dealtWatcher(keys: DealtClusterKeys, self: NodeIndex): Crypto {
  const verifier = dealtVerifier(keys);
  const validators = keys.quorum.shares.length;
  const shareKeys = { quorum: keys.quorum.shares.map(pointOf), result: keys.result.shares.map(pointOf) };

  const verifyShare = (key: GroupKey, message: Uint8Array, share: Share): boolean => {
    const publicKey = shareKeys[key][share.index];
    return publicKey !== undefined && holds(message, publicKey, share.signature);
  };

  return {
    ...verifier,
    verifyShare,

    sign: () => ({ index: self, signature: new Uint8Array() }),

    combine(key, message, shares) {
      const needed = keys[key].threshold;
      if (shares.length !== needed || new Set(shares.map((share) => share.index)).size !== needed) {
        throw new RangeError(
          `Combining for the ${key} key needs ${needed} shares of distinct validators, got ${shares.length}`,
        );
      }
      const proof = sumOf(
        shares,
        lagrangeCoefficients(
          validators,
          shares.map((share) => share.index + 1),
        ),
      );
      if (proof !== undefined && verifier.verify(key, message, proof)) {
        return { proof };
      }
      return { badShares: shares.filter((share) => !verifyShare(key, message, share)).map((share) => share.index) };
    },
  };
}

/** The sum of coefficient · share, or undefined when a share is no point at all. */
function sumOf(shares: readonly Share[], coefficients: readonly bigint[]): Uint8Array | undefined {
  try {
    const terms = shares.map((share, index) => {
      const coefficient = coefficients[index]!;
      return {
        point: Signature.fromBytes(coefficient < 0n ? negated(share.signature) : share.signature),
        bits: (coefficient < 0n ? -coefficient : coefficient).toString(2),
      };
    });
    // All terms share their doublings (Straus): one pass from the highest bit down.
    const length = Math.max(...terms.map((term) => term.bits.length));
    let sum: Signature | undefined;
    for (let bit = length; bit > 0; bit--) {
      const parts = terms.filter((term) => term.bits.at(-bit) === '1').map((term) => term.point);
      if (sum !== undefined) {
        parts.push(sum, sum);
      }
      if (parts.length > 0) {
        sum = aggregateSignatures(parts);
      }
    }
    return sum?.toBytes();
  } catch {
    return undefined;
  }
}

/** A compressed point's sign is one bit of its first byte. */
function negated(signature: Uint8Array): Uint8Array {
  const copy = new Uint8Array(signature);
  copy[0]! ^= 0x20;
  return copy;
}

function holds(message: Uint8Array, publicKey: PublicKey, signature: Uint8Array): boolean {
  try {
    // The public keys were checked when they were read; the signature comes from outside, so its group is checked here.
    return verify(message, publicKey, Signature.fromBytes(signature), false, true);
  } catch {
    return false;
  }
}

const pointOf = (hex: string): PublicKey => PublicKey.fromHex(hex, true);
const secretOf = (hex: string): SecretKey => SecretKey.fromBytes(Buffer.from(hex, 'hex'));
