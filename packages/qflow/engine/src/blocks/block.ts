import type { Digest } from '@qflow/ports';
import type { Codec } from '../codec/codec.ts';
import { Malformed } from '../codec/malformed.ts';
import { fixedBytes } from '../codec/scalars.ts';
import { cidOf, digestIn } from './cid.ts';

export const blockBounds = {
  /** As much as clients of IPFS take in one block. */
  bytes: 1024 * 1024,
  /** As many as the request for a pin has room for. */
  ofPin: 1_800,
} as const;

/** What a block is called wherever nodes speak of it: its identifier as plain bytes, whatever it holds. */
export type BlockName = string;

export const nameOf = (digest: Digest): BlockName => cidOf(digest);

/** On the wire a name is its digest. */
export const blockNameCodec: Codec<BlockName> = {
  write(writer, name) {
    const digest = digestIn(name);
    if (digest === null) {
      throw new Malformed('', 'has to be an identifier with SHA-256');
    }
    writer.bytes(digest);
  },
  read: (reader) => nameOf(fixedBytes(32).read(reader)),
};

/** What became of a client's block. */
export type KeepAnswer =
  { readonly outcome: 'ok'; readonly cid: string } | { readonly outcome: 'fail'; readonly reason: KeepFailure };

export type KeepFailure =
  /** Too few nodes could be reached, or had room, to keep as many copies as it takes. */
  | 'too-few-copies'
  /** The node was removed from the cluster. */
  | 'removed'
  /** This node's disk refused it. */
  | 'storage-failed';

export type ReadAnswer =
  { readonly outcome: 'ok'; readonly content: Uint8Array } | { readonly outcome: 'fail'; readonly reason: ReadFailure };

export type ReadFailure =
  /** No pin names it, and none of a quorum of nodes has it. */
  | 'not-found'
  /** A pin names it, and no node has it any more. */
  | 'lost'
  /** Nodes that may have it cannot be reached now. */
  | 'out-of-reach';
