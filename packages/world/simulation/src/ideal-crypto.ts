import type {
  ClientSigner,
  Combined,
  Crypto,
  Digest,
  GroupKey,
  NodeIndex,
  Random,
  Share,
  Verifier,
} from '@qflow/ports';
import { fastHash } from './hash.ts';

/** What the nodes of one cluster sign with, and what anyone checks their group's signatures with. */
export interface ClusterCrypto {
  /** Signs as this node and no other. */
  of(node: NodeIndex): Crypto;
  readonly verifier: Verifier;
  /** Signs as the client of this name and no other. */
  signer(client: string): ClientSigner;
}

/** Short enough for a vote to fit into 64 bytes: the platform keeps longer arrays elsewhere, at ten times the cost. */
const tagBytes = 16;

/** The tags of one message, worked out so far: the group's own, then the nodes'. All nodes sign and check the same few at a time. */
interface Tagged {
  readonly key: GroupKey;
  readonly message: Uint8Array;
  readonly tags: (Uint8Array | undefined)[];
}

const keptMessages = 8;
/** Beside those of the group's keys. */
const clientNumber = 3;
const voterNumber = 4;

/**
 * Threshold signatures that nobody in the world can forge, because their tags depend on a secret that never leaves this
 * closure: a share's tag comes from `sign` of its own node alone, and a proof's tag from `combine` alone, after it has
 * seen enough good shares. Fast; says nothing about real cryptography, which stands behind the same port.
 */
export function idealCrypto(random: Random, validators: number): ClusterCrypto {
  const secret = secretOf(random);
  const faulty = Math.floor((validators - 1) / 3);
  const thresholds: Readonly<Record<GroupKey, number>> = { quorum: validators - faulty, result: faulty + 1 };
  const keyNumbers: Readonly<Record<GroupKey, number>> = { quorum: 1, result: 2 };

  const recent: Tagged[] = [];
  let oldest = 0;
  const tagsOf = (key: GroupKey, message: Uint8Array): Tagged['tags'] => {
    for (const tagged of recent) {
      if (tagged.message === message && tagged.key === key) {
        return tagged.tags;
      }
    }
    const tags: Tagged['tags'] = new Array(validators + 1).fill(undefined);
    recent[oldest] = { key, message, tags };
    oldest = (oldest + 1) % keptMessages;
    return tags;
  };

  /** @param index the signer's; −1 for the group's own proof */
  const tag = (key: GroupKey, index: number, message: Uint8Array): Uint8Array => {
    const tags = tagsOf(key, message);
    let known = tags[index + 1];
    if (known === undefined) {
      const salt = [secret[0] ^ keyNumbers[key], secret[1] ^ (index + 1), secret[2], secret[3]] as const;
      known = fastHash(message, salt, new Uint8Array(tagBytes));
      tags[index + 1] = known;
    }
    return known;
  };

  /** A client's key is of no use without the secret, which stands for the other half of it. */
  const clientTag = (publicKey: Uint8Array, message: Uint8Array): Uint8Array => {
    const both = new Uint8Array(publicKey.length + message.length);
    both.set(publicKey);
    both.set(message, publicKey.length);
    return fastHash(both, [secret[0] ^ clientNumber, secret[1], secret[2], secret[3]], new Uint8Array(64));
  };

  const verifier: Verifier = {
    hash: (bytes: Uint8Array): Digest => fastHash(bytes),
    verify: (key, message, proof) => areEqual(proof, tag(key, -1, message)),
    verifyClient: (publicKey, message, signature) =>
      publicKey.length === 32 && areEqual(signature, clientTag(publicKey, message)),
  };

  const isValidator = (index: number): boolean => Number.isInteger(index) && index >= 0 && index < validators;
  const verifyShare = (key: GroupKey, message: Uint8Array, share: Share): boolean =>
    isValidator(share.index) && areEqual(share.signature, tag(key, share.index, message));

  const combine = (key: GroupKey, message: Uint8Array, shares: readonly Share[]): Combined => {
    if (shares.length !== thresholds[key] || !areDistinct(shares)) {
      const distinct = new Set(shares.map((share) => share.index)).size;
      throw new RangeError(
        `The ${key} key needs ${thresholds[key]} shares of distinct nodes, not ${shares.length} of ${distinct}.`,
      );
    }
    const badShares: NodeIndex[] = [];
    for (const share of shares) {
      if (!verifyShare(key, message, share)) {
        badShares.push(share.index);
      }
    }
    return badShares.length > 0 ? { badShares } : { proof: tag(key, -1, message) };
  };

  return {
    verifier,
    signer(client) {
      const publicKey = fastHash(new TextEncoder().encode(client), secret);
      return { publicKey, sign: (message) => clientTag(publicKey, message) };
    },
    of(node) {
      if (!isValidator(node)) {
        throw new RangeError(`Node ${node} is none of the ${validators} validators.`);
      }
      return {
        ...verifier,
        sign: (key, message) => ({ index: node, signature: tag(key, node, message) }),
        verifyShare,
        combine,
      };
    },
  };
}

/** The same, and each validator also has a key of its own, as real ones do. */
export function idealVoters(random: Random, validators: number): ClusterCrypto {
  const ideal = idealCrypto(random, validators);
  const secret = secretOf(random);
  const tag = (index: number, message: Uint8Array): Uint8Array =>
    fastHash(
      message,
      [secret[0] ^ voterNumber, secret[1] ^ (index + 1), secret[2], secret[3]],
      new Uint8Array(tagBytes),
    );
  const verify = (message: Uint8Array, { index, signature }: Share): boolean =>
    index < validators && areEqual(signature, tag(index, message));
  return {
    ...ideal,
    of: (index) => ({
      ...ideal.of(index),
      voters: { sign: (message) => ({ index, signature: tag(index, message) }), verify },
    }),
  };
}

function secretOf(random: Random): readonly [number, number, number, number] {
  const draw = random.stream('secret');
  return [draw.uint32(), draw.uint32(), draw.uint32(), draw.uint32()];
}

function areDistinct(shares: readonly Share[]): boolean {
  for (let place = 1; place < shares.length; place += 1) {
    for (let before = 0; before < place; before += 1) {
      if (shares[before]?.index === shares[place]?.index) {
        return false;
      }
    }
  }
  return true;
}

function areEqual(one: Uint8Array, other: Uint8Array): boolean {
  if (one === other) {
    return true;
  }
  if (one.length !== other.length) {
    return false;
  }
  for (let index = 0; index < one.length; index += 1) {
    if (one[index] !== other[index]) {
      return false;
    }
  }
  return true;
}
