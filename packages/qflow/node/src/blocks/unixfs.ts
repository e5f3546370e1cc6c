import { createHash } from 'node:crypto';
import { code as dagPb, decode, encode, prepare } from '@ipld/dag-pb';
import { blockBounds, cidOf } from '@qflow/engine';
import { UnixFS } from 'ipfs-unixfs';
import { CID } from 'multiformats/cid';

/** The codec of plain bytes. */
const raw = 0x55;
/** As many blocks as one node of a tree leads to: with this and 1 MiB a block, equal files have equal identifiers elsewhere. */
const greatestLinks = 1_024;

export interface FileBlock {
  readonly cid: string;
  readonly content: Uint8Array;
}

/** A block that a node of a tree leads to. */
interface Part {
  readonly cid: string;
  /** How much of the file is below it, */
  readonly fileBytes: number;
  /** and how much all blocks take there. */
  readonly allBytes: number;
}

/**
 * The blocks of a file, as IPFS divides files (UnixFS): what leads to others comes after them, and the last block stands for all.
 * A file that fits into one block is that block.
 */
export async function* blocksOfFile(content: AsyncIterable<Uint8Array>): AsyncGenerator<FileBlock> {
  let parts: Part[] = [];
  for await (const piece of inPieces(content, blockBounds.bytes)) {
    const cid = cidOf(sha256(piece));
    parts.push({ cid, fileBytes: piece.length, allBytes: piece.length });
    yield { cid, content: piece };
  }
  while (parts.length > 1) {
    const above: Part[] = [];
    for (let start = 0; start < parts.length; start += greatestLinks) {
      const below = parts.slice(start, start + greatestLinks);
      const node = nodeOver(below);
      const cid = cidOf(sha256(node), dagPb);
      above.push({ cid, fileBytes: sum(below, 'fileBytes'), allBytes: node.length + sum(below, 'allBytes') });
      yield { cid, content: node };
    }
    parts = above;
  }
}

const sum = (parts: readonly Part[], of: 'fileBytes' | 'allBytes'): number =>
  parts.reduce((total, part) => total + part[of], 0);

function nodeOver(parts: readonly Part[]): Uint8Array {
  const file = new UnixFS({ type: 'file', blockSizes: parts.map(({ fileBytes }) => BigInt(fileBytes)) });
  const Links = parts.map(({ cid, allBytes }) => ({ Name: '', Tsize: allBytes, Hash: CID.parse(cid) }));
  return encode(prepare({ Data: file.marshal(), Links }));
}

/** The same bytes in pieces of this size; at least one, which may be empty. */
async function* inPieces(content: AsyncIterable<Uint8Array>, size: number): AsyncGenerator<Uint8Array> {
  let piece = new Uint8Array(size);
  let filled = 0;
  let isFirst = true;
  for await (const bytes of content) {
    for (let offset = 0; offset < bytes.length;) {
      const taken = bytes.subarray(offset, offset + size - filled);
      piece.set(taken, filled);
      filled += taken.length;
      offset += taken.length;
      if (filled === size) {
        yield piece;
        piece = new Uint8Array(size);
        filled = 0;
        isFirst = false;
      }
    }
  }
  if (filled > 0 || isFirst) {
    yield piece.slice(0, filled);
  }
}

const sha256 = (bytes: Uint8Array): Uint8Array => createHash('sha256').update(bytes).digest();

/** What a block cannot be, and was asked for. */
export class NoFile extends Error {
  override readonly name = 'NoFile';
}

/** The blocks that one leads to, in their order. @throws NoFile for content that nobody here can read */
export function linksOf(cid: string, content: Uint8Array): readonly string[] {
  const { code } = CID.parse(cid);
  if (code === raw) {
    return [];
  }
  return nodeIn(cid, content).Links.map(({ Hash }) => Hash.toString());
}

function nodeIn(cid: string, content: Uint8Array): ReturnType<typeof decode> {
  if (CID.parse(cid).code !== dagPb) {
    throw new NoFile(`${cid} is neither plain bytes nor a tree of UnixFS (dag-pb)`);
  }
  try {
    return decode(content);
  } catch (error) {
    throw new NoFile(`${cid} is no tree of UnixFS: ${(error as Error).message}`);
  }
}

/** The content of a file, block by block. @param get gives blocks whose digests were checked */
export async function* contentOf(cid: string, get: (cid: string) => Promise<Uint8Array>): AsyncGenerator<Uint8Array> {
  const content = await get(cid);
  if (CID.parse(cid).code === raw) {
    yield content;
    return;
  }
  const { Data, Links } = nodeIn(cid, content);
  const file = fileIn(cid, Data);
  if (file.data !== undefined) {
    yield file.data;
  }
  for (const { Hash } of Links) {
    yield* contentOf(Hash.toString(), get);
  }
}

function fileIn(cid: string, data: Uint8Array | undefined): UnixFS {
  let found: UnixFS;
  try {
    found = UnixFS.unmarshal(data ?? new Uint8Array());
  } catch (error) {
    throw new NoFile(`${cid} is no file: ${(error as Error).message}`);
  }
  if (found.type !== 'file' && found.type !== 'raw') {
    throw new NoFile(`${cid} is a ${found.type}, not a file`);
  }
  return found;
}
