import { open, readdir, stat, truncate } from 'node:fs/promises';
import { join, relative } from 'node:path';
import type { CorruptedFile, Corruption } from '@qflow/core';
import { type Draw, drawsOf } from './draws.ts';
import { filePattern } from './file-pattern.ts';

/** Only this much of a file is looked at, since it may be huge and sparse. */
const MAX_READ_BYTES = 128 * 2 ** 20;
const SECTOR_BYTES = 512;

interface Candidate {
  readonly file: string;
  /** Without the zeros at its end. */
  readonly bytes: Buffer;
}

/**
 * Damages regular files of a plain directory, and verifies each by reading it again. Follows no link.
 * @param sinceMs without a pattern, only files that were modified after this time are damaged
 */
export async function corrupt(
  directory: string,
  { how, files, match, seed }: Corruption,
  sinceMs: number,
): Promise<readonly CorruptedFile[]> {
  const draw = drawsOf(seed);
  const candidates = await candidatesIn(directory, files, sinceMs);
  const matches = how === 'flip' && match !== undefined ? copiesOfOneMatch(candidates, match, draw) : [];
  const corrupted: CorruptedFile[] = [];
  for (const { file, bytes } of candidates) {
    const path = join(directory, file);
    const offsets =
      matches.length > 0
        ? matches.filter((one) => one.file === file).map(({ atByte }) => atByte)
        : [how === 'flip' ? usedByte(bytes, draw) : draw(Math.max(0, bytes.length - SECTOR_BYTES), bytes.length - 1)];
    const [atByte] = offsets;
    if (atByte === undefined) continue;
    await (how === 'tear' ? truncate(path, atByte) : flip(path, bytes, offsets));
    if (!bytes.equals(await usedBytesOf(path))) corrupted.push({ file, atByte });
  }
  return corrupted;
}

async function candidatesIn(directory: string, pattern: string | undefined, sinceMs: number): Promise<Candidate[]> {
  const candidates: Candidate[] = [];
  for (const path of (await filesBelow(directory)).sort()) {
    const file = relative(directory, path);
    const isMeant = pattern === undefined ? (await stat(path)).mtimeMs >= sinceMs : filePattern(pattern).test(file);
    if (isMeant) candidates.push({ file, bytes: await usedBytesOf(path) });
  }
  return candidates.filter(({ bytes }) => bytes.length > 0);
}

/** A recursive `readdir` follows links to folders in some versions of Node.js. */
async function filesBelow(folder: string): Promise<string[]> {
  const found = (await readdir(folder, { withFileTypes: true })).map((entry) => {
    const path = join(folder, entry.name);
    return entry.isDirectory() ? filesBelow(path) : entry.isFile() ? [path] : [];
  });
  return (await Promise.all(found)).flat();
}

async function usedBytesOf(path: string): Promise<Buffer> {
  const file = await open(path);
  try {
    const { buffer, bytesRead } = await file.read(Buffer.alloc(Math.min((await file.stat()).size, MAX_READ_BYTES)));
    const zeros = Buffer.alloc(2 ** 16);
    let end = bytesRead;
    while (end >= zeros.length && zeros.equals(buffer.subarray(end - zeros.length, end))) end -= zeros.length;
    return buffer.subarray(0, buffer.subarray(0, end).findLastIndex(Boolean) + 1);
  } finally {
    await file.close();
  }
}

/** Away from the end: no program can tell a damaged last record from a write that was never finished. */
const inMiddle = (count: number, draw: Draw): number => draw(Math.floor(count / 4), Math.floor(count / 2));

function usedByte(bytes: Buffer, draw: Draw): number {
  const from = inMiddle(bytes.length, draw);
  return from + bytes.subarray(from).findIndex(Boolean);
}

/** Stores keep outdated copies of their pages, so a flip in a single copy would mostly go unread. */
function copiesOfOneMatch(candidates: readonly Candidate[], match: string, draw: Draw): readonly CorruptedFile[] {
  const found = candidates.flatMap(({ file, bytes }) =>
    Array.from(bytes.toString('latin1').matchAll(new RegExp(match, 'dg')), ({ 0: text, index, indices }) => {
      return { file, text, atByte: indices?.[1]?.[0] ?? index };
    }),
  );
  const texts = [...new Set(found.map(({ text }) => text))];
  const chosen = texts[inMiddle(texts.length, draw)];
  return found.filter(({ text }) => text === chosen);
}

async function flip(path: string, bytes: Buffer, offsets: readonly number[]): Promise<void> {
  const file = await open(path, 'r+');
  try {
    for (const offset of offsets) await file.write(Buffer.of(bytes[offset]! ^ 1), 0, 1, offset);
  } finally {
    await file.close();
  }
}
