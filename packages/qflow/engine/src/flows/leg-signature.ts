import type { Combined, Crypto, NodeIndex, Share, VoterKeys } from '@qflow/ports';
import { decodeOrNull, encode } from '../codec/codec.ts';
import { greatestValidators, sharesCodec } from '../consensus/vote-codec.ts';
import { toleratedFaults } from '../rules.ts';

/**
 * How an executor signs what a leg came to. `leg-signature`: with the key by which its peers know it. `leg-share`: with its share of the
 * group's `result` key, which takes ten times as long.
 */
export type LegSigning = 'leg-share' | 'leg-signature';

type Keys = Pick<Crypto, 'voters' | 'verifyShare'>;

export const signLeg = (crypto: Crypto, signing: LegSigning, statement: Uint8Array): Share =>
  signing === 'leg-signature' && crypto.voters !== undefined
    ? crypto.voters.sign(statement)
    : crypto.sign('result', statement);

export const legShareHolds = (
  { voters, verifyShare }: Keys,
  signing: LegSigning,
  statement: Uint8Array,
  share: Share,
): boolean =>
  signing === 'leg-signature' ? (voters?.verify(statement, share) ?? false) : verifyShare('result', statement, share);

/** Whether the executor said it, however it signed. */
export const isSaidBy = (keys: Keys, statement: Uint8Array, share: Share): boolean =>
  legShareHolds(keys, 'leg-signature', statement, share) || legShareHolds(keys, 'leg-share', statement, share);

/**
 * What f + 1 executors sign is certified: by the group's signature, or by theirs side by side. Never by some of each.
 */
export function certifyLeg(
  crypto: Crypto,
  signing: LegSigning,
  statement: Uint8Array,
  shares: readonly Share[],
  self: NodeIndex,
): Combined {
  if (signing === 'leg-share') {
    return crypto.combine('result', statement, shares);
  }
  const badShares = shares
    .filter((share) => share.index !== self && !legShareHolds(crypto, signing, statement, share))
    .map(({ index }) => index);
  return badShares.length > 0 ? { badShares } : { proof: encode(sharesCodec, shares) };
}

/** More than f + 1 signatures side by side take. */
export const greatestLegProofBytes = (toleratedFaults(greatestValidators) + 1) * 68;

/** Whether a proof holds such signatures of so many executors. */
export function areSignaturesOf(
  voters: VoterKeys | undefined,
  statement: Uint8Array,
  proof: Uint8Array,
  executors: number,
): boolean {
  if (voters === undefined) {
    return false;
  }
  const shares = sharesIn(proof);
  return (
    shares.length === executors &&
    new Set(shares.map(({ index }) => index)).size === executors &&
    shares.every((share) => voters.verify(statement, share))
  );
}

/** None in a signature of the group. */
const sharesIn = (proof: Uint8Array): readonly Share[] => decodeOrNull(sharesCodec, proof) ?? [];
