import { createHash } from 'node:crypto';
import { cidOf, readCid } from '@qflow/engine';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { blocksOfFile, contentOf, linksOf, NoFile } from './unixfs.ts';

const mebibyte = 1024 * 1024;

async function* inPieces(content: Uint8Array, size: number): AsyncGenerator<Uint8Array> {
  for (let start = 0; start < content.length; start += size) {
    yield content.subarray(start, start + size);
  }
}

async function blocksOf(content: Uint8Array, pieceBytes = 64 * 1024) {
  const blocks = [];
  for await (const block of blocksOfFile(inPieces(content, pieceBytes))) {
    blocks.push(block);
  }
  return blocks;
}

async function read(cid: string, blocks: ReadonlyMap<string, Uint8Array>): Promise<Buffer> {
  const pieces = [];
  for await (const piece of contentOf(cid, async (wanted) => blocks.get(wanted)!)) {
    pieces.push(piece);
  }
  return Buffer.concat(pieces);
}

describe('a file in blocks', () => {
  test('comes back as it was, whatever its length and the pieces that it came in', async () => {
    const length = fc.oneof(fc.constantFrom(0, mebibyte, 2 * mebibyte), fc.nat(3 * mebibyte));
    await fc.assert(
      fc.property(length, fc.integer({ min: 1_000, max: 3 * mebibyte }), async (bytes, pieceBytes) => {
        const content = Buffer.alloc(bytes, 'some text');
        const blocks = await blocksOf(content, pieceBytes);
        for (const block of blocks) {
          const digest = createHash('sha256').update(block.content).digest();
          expect(block.cid).toBe(cidOf(digest, readCid(block.cid)!.codec));
          expect(block.content.length).toBeLessThanOrEqual(mebibyte);
        }
        const byCid = new Map(blocks.map((block) => [block.cid, block.content]));
        expect((await read(blocks.at(-1)!.cid, byCid)).equals(content)).toBe(true);
      }),
      { numRuns: 20 },
    );
  });

  test('is one plain block where it fits, and else a root that leads to all others', async () => {
    expect(await blocksOf(Buffer.from('hello'))).toMatchObject([
      { cid: 'bafkreibm6jg3ux5qumhcn2b3flc3tyu6dmlb4xa7u5bf44yegnrjhc4yeq' },
    ]);
    const blocks = await blocksOf(Buffer.alloc(3 * mebibyte + 1, 'more text'));
    const root = blocks.pop()!;
    expect(linksOf(root.cid, root.content)).toEqual(blocks.map(({ cid }) => cid));
  });

  test('is refused when it is a directory, or no tree at all', async () => {
    // The empty directory of UnixFS.
    const directory = 'bafybeiczsscdsbs7ffqz55asqdf3smv6klcw3gofszvwlyarci47bgf354';
    await expect(read(directory, new Map([[directory, Uint8Array.of(10, 2, 8, 1)]]))).rejects.toThrow('is a directory');
    const broken = cidOf(new Uint8Array(32), 0x70);
    expect(() => linksOf(broken, Uint8Array.of(255))).toThrow(NoFile);
    expect(() => linksOf(cidOf(new Uint8Array(32), 0x71), Uint8Array.of(0))).toThrow('neither plain bytes nor a tree');
  });
});
