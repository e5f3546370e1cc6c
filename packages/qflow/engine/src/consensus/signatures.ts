import type { Combined, Crypto, NodeIndex, Share } from '@qflow/ports';
import { type Codec, decodeOrNull, encode } from '../codec/codec.ts';
import { struct } from '../codec/composites.ts';
import { bytes } from '../codec/scalars.ts';
import type { Certificate, Signed, VoteKind } from './certificate.ts';
import type { Vote } from './vote.ts';
import { sharesCodec } from './vote-codec.ts';

/**
 * What a voter signs with its own key. The seal is its share of the group's signature, under which a client finds that a block is
 * final. Only votes to finalize have one. It is covered by the signature, so nobody else can put a bad one in its place.
 */
interface OwnSignature {
  /** Empty in a vote that is signed with a share alone, which then is the seal. */
  readonly signature: Uint8Array;
  readonly seal: Uint8Array;
}

const ownSignature: Codec<OwnSignature> = struct({ signature: bytes({ atMost: 126 }), seal: bytes({ atMost: 126 }) });
const none = new Uint8Array(0);

/** Signs a statement as this node. @param asVoter with its own key, if it has one; else with its share of the group's key */
export function signVote(
  crypto: Crypto,
  statement: Uint8Array,
  kind: VoteKind,
  asVoter = true,
): Signed & Pick<Vote, 'share'> {
  const { voters } = crypto;
  if (voters === undefined || !asVoter) {
    return { share: crypto.sign('quorum', statement) };
  }
  const seal = kind === 'finalize' ? crypto.sign('quorum', statement).signature : none;
  const { index, signature } = voters.sign(withSeal(statement, seal));
  return { signedBy: 'voters', share: { index, signature: encode(ownSignature, { signature, seal }) } };
}

/** Whether the voter said it. Its seal is another matter: see `proofOf`. */
export const voteHolds = (crypto: Crypto, statement: Uint8Array, { signedBy, share }: Signed & Pick<Vote, 'share'>) =>
  signedBy === undefined ? crypto.verifyShare('quorum', statement, share) : ownHolds(crypto, statement, share);

/**
 * Whether a vote shows who cast it, whoever passes it on. Where one dealer made the group's key, its shares do not: from three of
 * them anyone works out the fourth.
 */
export const saysWho = ({ voters }: Crypto, { signedBy, share }: Vote): boolean =>
  voters === undefined ||
  (signedBy === 'voters' && (decodeOrNull(ownSignature, share.signature)?.signature.length ?? 0) > 0);

function ownHolds(crypto: Crypto, statement: Uint8Array, { index, signature: both }: Share): boolean {
  const own = decodeOrNull(ownSignature, both);
  if (own === null) {
    return false;
  }
  const { signature, seal } = own;
  return signature.length === 0
    ? crypto.verifyShare('quorum', statement, { index, signature: seal })
    : (crypto.voters?.verify(withSeal(statement, seal), { index, signature }) ?? false);
}

/** A certificate's proof, or who spoiled it. */
export type Certified = (Signed & Pick<Certificate, 'proof'>) | Extract<Combined, { readonly badShares: unknown }>;

/** @param needsProof whether a client here waits for the group's signature */
export function certifyVotes(
  crypto: Crypto,
  statement: Uint8Array,
  votes: readonly Vote[],
  { self, needsProof }: { readonly self: NodeIndex; readonly needsProof: () => boolean },
): Certified {
  if (votes.every(({ signedBy }) => signedBy === undefined)) {
    const shares = votes.map(({ share }) => share);
    return crypto.combine('quorum', statement, shares);
  }
  if (needsProof()) {
    // The group's signature says all that those of the voters say: they need no look.
    return crypto.combine('quorum', statement, votes.map(sealOf));
  }
  const badShares = votes
    .filter((vote) => vote.share.index !== self && !voteHolds(crypto, statement, vote))
    .map(({ share }) => share.index);
  return badShares.length > 0 ? { badShares } : joined(votes);
}

const sealOf = ({ signedBy, share }: Signed & Pick<Vote, 'share'>): Share =>
  signedBy === undefined
    ? share
    : { index: share.index, signature: decodeOrNull(ownSignature, share.signature)?.seal ?? none };

/** What votes come to, as they are. */
export const joined = (votes: readonly Vote[]): Signed & Pick<Certificate, 'proof'> => ({
  signedBy: 'voters',
  proof: encode(
    sharesCodec,
    votes.map(({ signedBy, share }) =>
      signedBy === undefined
        ? { ...share, signature: encode(ownSignature, { signature: none, seal: share.signature }) }
        : share,
    ),
  ),
});

/** Whether a quorum said it. */
export function certificateHolds(
  crypto: Crypto,
  statement: Uint8Array,
  { signedBy, proof }: Signed & Pick<Certificate, 'proof'>,
  quorum: number,
): boolean {
  if (signedBy === undefined) {
    return crypto.verify('quorum', statement, proof);
  }
  const shares = decodeOrNull(sharesCodec, proof) ?? [];
  const isQuorum = shares.length === quorum && new Set(shares.map(({ index }) => index)).size === quorum;
  return isQuorum && shares.every((share) => ownHolds(crypto, statement, share));
}

/** What the seals of a certificate's voters came to, by its proof. */
const combinedSeals = new WeakMap<Uint8Array, Combined>();

function combineSeals(crypto: Crypto, statement: Uint8Array, proof: Uint8Array): Combined {
  let combined = combinedSeals.get(proof);
  if (combined === undefined) {
    const seals = (decodeOrNull(sharesCodec, proof) ?? []).map((share) => sealOf({ signedBy: 'voters', share }));
    combined = crypto.combine('quorum', statement, seals);
    combinedSeals.set(proof, combined);
  }
  return combined;
}

const proved = new WeakMap<Certificate, Certificate>();

/**
 * The same certificate under the group's signature, which clients can check. Null: one of the voters gave a bad seal, and nobody
 * here needed the proof in time to do without it.
 */
export function withGroupProof(crypto: Crypto, statement: Uint8Array, certificate: Certificate): Certificate | null {
  if (certificate.signedBy === undefined) {
    return certificate;
  }
  const known = proved.get(certificate);
  if (known !== undefined) {
    return known;
  }
  const combined = combineSeals(crypto, statement, certificate.proof);
  if (!('proof' in combined)) {
    return null;
  }
  const { kind, view, digest } = certificate;
  const made = { kind, view, digest, proof: combined.proof };
  proved.set(certificate, made);
  return made;
}

/** Where one ends and the other begins is known: a statement has one form. */
function withSeal(statement: Uint8Array, seal: Uint8Array): Uint8Array {
  if (seal.length === 0) {
    return statement;
  }
  const both = new Uint8Array(statement.length + seal.length);
  both.set(statement);
  both.set(seal, statement.length);
  return both;
}
