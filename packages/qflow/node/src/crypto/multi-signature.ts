import { aggregateSignatures, fastAggregateVerify, type PublicKey, SecretKey, Signature } from '@chainsafe/blst';
import type { Crypto, GroupKey, NodeIndex, Share, Verifier } from '@qflow/ports';
import { isSigned } from './ed25519.ts';
import { provenKey, type SeatKey, sealOf } from './seat-key.ts';
import { sha256 } from './sha256.ts';
import { thresholds } from './thresholds.ts';

/** A validator signs for both groups with one key, so the first byte says for which. */
const groupBytes: Readonly<Record<GroupKey, number>> = { quorum: 1, result: 2 };

/** Which seats signed: the lowest bit is seat 0. */
const signersBytes = 2;
const signatureBytes = 96;

/**
 * Checks the sum of the signatures that enough validators gave, each with its own key. The proof names them (accountable-subgroup
 * multi-signatures: Boneh, Drijvers and Neven, *Compact Multi-Signatures for Smaller Blockchains*, 2018).
 * @throws RangeError when a seat does not prove its key, or has another's
 */
export const seatsVerifier = (seats: readonly SeatKey[]): Verifier => verifierOf(keysOf(seats));

/** Signs as validator `self` too. @throws RangeError when a seat does not prove its key, or the secret is another seat's */
export function seatsCrypto(seats: readonly SeatKey[], self: NodeIndex, secret: string): Crypto {
  const own = SecretKey.fromBytes(Buffer.from(secret, 'hex'));
  if (sealOf(secret) !== seats[self]?.seal) {
    throw new RangeError(`The secret key does not belong to seat ${self}`);
  }
  return {
    ...seatsWatcher(seats, self),
    sign: (group, message) => ({ index: self, signature: own.sign(statementFor(group, message)).toBytes() }),
  };
}

/** For a node without a seat: it checks and combines what others sign. @throws RangeError when a seat does not prove its key */
export function seatsWatcher(seats: readonly SeatKey[], self: NodeIndex): Crypto {
  const keys = keysOf(seats);
  const verifier = verifierOf(keys);
  const needed = thresholds(seats.length);

  const verifyShare = (group: GroupKey, message: Uint8Array, { index, signature }: Share): boolean => {
    const key = keys[index];
    return key !== undefined && holds(statementFor(group, message), [key], signature);
  };

  return {
    ...verifier,
    verifyShare,

    sign: () => ({ index: self, signature: new Uint8Array() }),

    combine(group, message, shares) {
      if (shares.length !== needed[group] || new Set(shares.map(({ index }) => index)).size !== shares.length) {
        throw new RangeError(
          `A ${group} proof needs ${needed[group]} shares of distinct validators, got ${shares.length}`,
        );
      }
      const proof = sumOf(shares);
      if (proof !== null && verifier.verify(group, message, proof)) {
        return { proof };
      }
      return { badShares: shares.filter((share) => !verifyShare(group, message, share)).map(({ index }) => index) };
    },
  };
}

/** The seats that a proof names, in order. */
export function signersOf(proof: Uint8Array): readonly NodeIndex[] {
  const signers = ((proof[0] ?? 0) << 8) | (proof[1] ?? 0);
  return Array.from({ length: 8 * signersBytes }, (_, seat) => seat).filter((seat) => (signers >> seat) & 1);
}

function keysOf(seats: readonly SeatKey[]): readonly PublicKey[] {
  return seats.map((seat, index) => {
    // Whoever copies another's key could hand in its signatures, and they would count twice.
    const first = seats.findIndex(({ seal }) => seal === seat.seal);
    if (first < index) {
      throw new RangeError(`Seat ${index} has the key of seat ${first}`);
    }
    const key = provenKey(seat);
    if (key === null) {
      throw new RangeError(`Seat ${index} does not prove that it has its key`);
    }
    return key;
  });
}

function verifierOf(keys: readonly PublicKey[]): Verifier {
  const needed = thresholds(keys.length);
  return {
    hash: sha256,
    verify(group, message, proof) {
      if (proof.length !== signersBytes + signatureBytes) {
        return false;
      }
      const signers = signersOf(proof).map((seat) => keys[seat]);
      return (
        signers.length === needed[group] &&
        signers.every((key) => key !== undefined) &&
        holds(statementFor(group, message), signers, proof.subarray(signersBytes))
      );
    },
    verifyClient: isSigned,
  };
}

/** Null when a share is no signature at all, or names no seat. */
function sumOf(shares: readonly Share[]): Uint8Array | null {
  try {
    const signers = shares.reduce((sum, { index }) => sum | (1 << index), 0);
    const sum = aggregateSignatures(shares.map(({ signature }) => Signature.fromBytes(signature)));
    return Uint8Array.of(signers >> 8, signers & 0xff, ...sum.toBytes());
  } catch {
    return null;
  }
}

function statementFor(group: GroupKey, message: Uint8Array): Uint8Array {
  const statement = new Uint8Array(1 + message.length);
  statement[0] = groupBytes[group];
  statement.set(message, 1);
  return statement;
}

function holds(statement: Uint8Array, keys: PublicKey[], signature: Uint8Array): boolean {
  try {
    // The keys were checked when they were read; the signature comes from outside, so its group is checked here.
    return fastAggregateVerify(statement, keys, Signature.fromBytes(signature), true);
  } catch {
    return false;
  }
}
