import type { Digest } from '@qflow/ports';
import type { Codec } from '../codec/codec.ts';
import { list, optional, struct, union } from '../codec/composites.ts';
import { bytes, fixedBytes, uint } from '../codec/scalars.ts';
import { type GivenPiece, type Manifest, manifestCodec, pieceNamesCodec, piecesCodec } from '../sync/manifest.ts';
import type { Piece } from './application.ts';
import type { BlockHeader } from './block.ts';
import type { Certificate } from './certificate.ts';
import {
  greatestBlockBytes,
  greatestRequests,
  headerCodec,
  type SealedBlock,
  sealedBlockCodec,
} from './sealed-block.ts';
import type { Vote } from './vote.ts';
import { certificateCodec, voteCodec } from './vote-codec.ts';

/** A leader's block, its own notarize vote for it, and the certificates that show why the block may follow its parent. */
export interface Propose {
  readonly type: 'propose';
  readonly block: SealedBlock;
  readonly vote: Vote;
  readonly justify: readonly Certificate[];
}

/** The same ahead of the leader's vote, which follows once it is durable. */
export interface Ahead {
  readonly type: 'ahead';
  readonly block: SealedBlock;
  readonly justify: readonly Certificate[];
}

/**
 * The same of a large block, by the names of its requests: its receiver has them already, or is about to get them. `vote` is null
 * where it follows.
 */
export interface Outline {
  readonly type: 'outline';
  readonly header: BlockHeader;
  readonly requests: readonly Digest[];
  readonly vote: Vote | null;
  readonly justify: readonly Certificate[];
}

/** Where a node stands. Sent on every connection and while progress stalls. */
export interface Status {
  readonly type: 'status';
  /** Other than 0: the peer has to say where it stands. By how large it is it tells what who asks understands (`on-status.ts`). */
  readonly question: number;
  /** The question that this answers; 0 when it is said unasked. */
  readonly answers: number;
  readonly finalized: Certificate | null;
  readonly notarized: Certificate | null;
  readonly nullified: Certificate | null;
  /** The highest view before its own of which it holds no certificate; 0 when it could justify a block. */
  readonly lacking: number;
  /** Its own votes that may still matter. */
  readonly votes: readonly Vote[];
}

export type Message =
  | Propose
  | Ahead
  | Outline
  | Status
  | { readonly type: 'vote'; readonly vote: Vote }
  | { readonly type: 'certificates'; readonly certificates: readonly Certificate[] }
  /** Asks for the block of this digest and its ancestors above a height, newest first. */
  | { readonly type: 'want'; readonly digest: Digest; readonly aboveHeight: number }
  | { readonly type: 'blocks'; readonly blocks: readonly SealedBlock[] }
  | { readonly type: 'submit'; readonly requests: readonly Uint8Array[] }
  /** The blocks asked for are gone: take the state after this one. */
  | { readonly type: 'snapshot-offer'; readonly height: number; readonly digest: Digest }
  /** These four name the snapshot by the digest of its block. */
  | { readonly type: 'want-manifest'; readonly digest: Digest }
  | { readonly type: 'manifest'; readonly manifest: Manifest }
  | {
      readonly type: 'want-chunk';
      readonly digest: Digest;
      readonly pieces: readonly Pick<Piece, 'section' | 'prefix'>[];
    }
  /** The first of the pieces that were asked for: as many as one answer may hold. */
  | { readonly type: 'chunk'; readonly digest: Digest; readonly pieces: readonly GivenPiece[] }
  | { readonly type: 'no-snapshot'; readonly digest: Digest }
  /** Another node's vote, as it came from there: for whom it may have told something else. */
  | { readonly type: 'heard'; readonly vote: Vote };

/** How many views a justification or an answer may span in one message. */
export const greatestCertificates = 4096;
/** How many of its own votes a status may carry. */
export const greatestVotes = 64;
export const blocksPerMessage = 256;
/** Blocks of one answer stop after these bytes: the next ones are asked for when these are here. */
export const blocksMessageBytes = 64 * 1024;
/** No message of a sound node is larger. */
export const greatestMessageBytes = 4 * greatestBlockBytes;

/** The format of everything that nodes say to each other. Numbers of variants are for good. */
export function messageCodec(hash: (bytes: Uint8Array) => Digest): Codec<Message> {
  const block = sealedBlockCodec(hash);
  const certificates = list(certificateCodec, { atMost: greatestCertificates + 8 });
  return union('type', {
    propose: [1, struct({ block, vote: voteCodec, justify: certificates })],
    vote: [2, struct({ vote: voteCodec })],
    certificates: [3, struct({ certificates })],
    status: [
      4,
      struct({
        question: uint(),
        answers: uint(),
        finalized: optional(certificateCodec),
        notarized: optional(certificateCodec),
        nullified: optional(certificateCodec),
        lacking: uint(),
        votes: list(voteCodec, { atMost: greatestVotes }),
      }),
    ],
    want: [5, struct({ digest: fixedBytes(32), aboveHeight: uint() })],
    blocks: [6, struct({ blocks: list(block, { atMost: blocksPerMessage }) })],
    submit: [7, struct({ requests: list(bytes({ atMost: 1024 * 1024 }), { atMost: 1024 }) })],
    'snapshot-offer': [8, struct({ height: uint(), digest: fixedBytes(32) })],
    'want-manifest': [9, struct({ digest: fixedBytes(32) })],
    manifest: [10, struct({ manifest: manifestCodec })],
    'want-chunk': [11, struct({ digest: fixedBytes(32), pieces: pieceNamesCodec })],
    chunk: [12, struct({ digest: fixedBytes(32), pieces: piecesCodec })],
    'no-snapshot': [13, struct({ digest: fixedBytes(32) })],
    heard: [14, struct({ vote: voteCodec })],
    ahead: [15, struct({ block, justify: certificates })],
    outline: [
      16,
      struct({
        header: headerCodec,
        requests: list(fixedBytes(32), { atMost: greatestRequests }),
        vote: optional(voteCodec),
        justify: certificates,
      }),
    ],
  });
}
