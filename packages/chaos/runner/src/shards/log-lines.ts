import { randomBytes } from 'node:crypto';
import { gunzipSync, gzipSync } from 'node:zlib';

// A shard as lines of a log, for machines that share no storage. Gzip brings the checksum.

/** Container runtimes split lines at 16 KiB, and a pipe keeps a write whole up to 4 KiB. */
const piecePattern = /.{1,3000}/g;
const linePattern = /qflow-shard ([0-9a-f]{12}) (\d{1,6})\/(\d{1,6}) ([A-Za-z0-9+/=]+) end/g;
const MAX_BYTES = 256 * 2 ** 20;

export function toLogLines(text: string): readonly string[] {
  const id = randomBytes(6).toString('hex');
  const pieces = gzipSync(text).toString('base64').match(piecePattern)!;
  return pieces.map((piece, place) => `qflow-shard ${id} ${place + 1}/${pieces.length} ${piece} end\n`);
}

/** The texts in a log, whatever stands around or between their lines. Null for one that is incomplete or damaged. */
export function fromLog(log: string): readonly (string | null)[] {
  const texts = new Map<string, string[]>();
  for (const [, id = '', number, , piece = ''] of log.matchAll(linePattern)) {
    const pieces = texts.get(id) ?? [];
    pieces[Number(number)] = piece;
    texts.set(id, pieces);
  }
  return [...texts.values()].map((pieces) => {
    try {
      return gunzipSync(Buffer.from(pieces.join(''), 'base64'), { maxOutputLength: MAX_BYTES }).toString();
    } catch {
      return null;
    }
  });
}
