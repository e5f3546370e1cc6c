import { open } from 'node:fs/promises';
import { pipeline, Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { historyBytes } from '../history/bytes.ts';
import { ednHistory } from '../history/edn.ts';
import type { History } from '../history/history.ts';
import { isLog, logHistory } from '../history/log.ts';
import { MalformedHistory } from '../history/malformed.ts';

/**
 * Reads a history from a file of JSON, EDN or lines as Jepsen prints them, plain or compressed by gzip; `-` is the
 * standard input. `mayGoOn` is asked now and then, and throws when there is no time or memory left.
 */
export async function readHistory(path: string, mayGoOn: () => void): Promise<History> {
  await using file = await open(path === '-' ? '/dev/stdin' : path);
  // Awaited here: the file is closed on the way out.
  return await readPieces(file.createReadStream({ highWaterMark: 1 << 20, autoClose: false }), mayGoOn);
}

/** The same of the bytes of a file, cut anywhere. */
export async function readPieces(bytes: AsyncIterable<Buffer>, mayGoOn: () => void): Promise<History> {
  const json = historyBytes(textOf);
  let pieces: Buffer[] | undefined;
  let isFirst = true;
  let end: CutOff | undefined;
  try {
    for await (const piece of await contentOf(bytes)) {
      mayGoOn();
      const chunk = isFirst ? withoutByteOrderMark(piece) : piece;
      if (isFirst && !isBlank(chunk)) {
        isFirst = false;
        if (!isJson(chunk.toString('latin1', 0, LOOK))) pieces = [];
      }
      if (pieces === undefined) json.take(chunk);
      else pieces.push(chunk);
    }
  } catch (problem) {
    if (isFirst || !isCutOff(problem)) throw problem;
    end = problem;
  }
  const history = pieces === undefined ? json.end() : textHistory(textOfAll(Buffer.concat(pieces)));
  if (end === undefined) return history;
  if (history.events.length === 0) throw end;
  const text = 'the compressed file ends early: what came after that is missing';
  return { ...history, notes: [...(history.notes ?? []), { about: 'torn', text }] };
}

const withoutByteOrderMark = (bytes: Buffer): Buffer =>
  bytes.toString('utf8', 0, 3) === '\ufeff' ? bytes.subarray(3) : bytes;

/** So much of a file tells what it holds. */
const LOOK = 1 << 16;

/** Objects with names in quotes, with colons behind them. EDN has keywords there, logs have neither. */
const isJson = (text: string): boolean =>
  /^[\s,[]*\{\s*(?:"(?:[^"\\]|\\.)*"\s*:|\}|$)/.test(text) || !(/^\s*[[({#;]/.test(text) || isLog(text));

const textHistory = (text: string): History => (/^\s*[[({#;]/.test(text) ? ednHistory(text) : logHistory(text));

/** What zlib says of a file that ends too soon. */
interface CutOff extends Error {
  readonly code: 'Z_BUF_ERROR';
}

const isCutOff = (problem: unknown): problem is CutOff =>
  problem instanceof Error && (problem as CutOff).code === 'Z_BUF_ERROR';

const decoder = new TextDecoder('utf-8', { fatal: true });

/** Undefined for bytes that are no UTF-8. */
function textOf(bytes: Uint8Array): string | undefined {
  try {
    return decoder.decode(bytes);
  } catch {
    return undefined;
  }
}

/** The longest text that JavaScript can hold, nearly. */
const LONGEST = 500e6;

function textOfAll(bytes: Buffer): string {
  if (bytes.length > LONGEST) {
    throw new MalformedHistory(1, `more than ${LONGEST / 1e6} MB can only be read as JSON, one event a line`);
  }
  // The last sign may have been cut in two, with the file.
  const text = textOf(bytes) ?? textOf(bytes.subarray(0, wholeSigns(bytes)));
  if (text !== undefined) return text;
  // Which line it is matters only here: the bad one is the first that is no text by itself.
  let line = 1;
  for (let at = 0; at < bytes.length; line += 1) {
    const feed = bytes.indexOf(0x0a, at);
    const end = feed === -1 ? bytes.length : feed;
    if (textOf(bytes.subarray(at, end)) === undefined) break;
    at = end + 1;
  }
  throw new MalformedHistory(line, 'not UTF-8 text; save it as UTF-8');
}

/** Where the last sign begins that has more than one byte, if it is within the last four. */
function wholeSigns(bytes: Buffer): number {
  let at = bytes.length - 1;
  while (at > bytes.length - 4 && (bytes[at]! & 0xc0) === 0x80) at -= 1;
  return at;
}

/** The bytes of a file without its compression. Pipes cannot be read from twice, so that the first piece is looked at. */
async function contentOf(bytes: AsyncIterable<Buffer>): Promise<AsyncIterable<Buffer>> {
  const pieces = bytes[Symbol.asyncIterator]();
  let first = Buffer.alloc(0);
  while (first.length < 6) {
    const { done, value } = await pieces.next();
    if (done === true) break;
    first = Buffer.concat([first, value]);
  }
  const all = async function* () {
    if (first.length > 0) yield first;
    yield* { [Symbol.asyncIterator]: () => pieces };
  };
  if (first[0] === 0x1f && first[1] === 0x8b) {
    // What goes wrong comes out of the stream that is read.
    return pipeline(Readable.from(all()), createGunzip({ chunkSize: 1 << 20 }), () => {});
  }
  const [, name] = OTHERS.find(([magic]) => first.subarray(0, magic.length / 2).toString('hex') === magic) ?? [];
  if (name !== undefined) throw new MalformedHistory(1, `this is ${name}: unpack it first, or compress it by gzip`);
  return all();
}

/** The first bytes of what is no history yet, in hexadecimal. */
const OTHERS = [
  ['504b0304', 'a zip archive'],
  ['28b52ffd', 'compressed by zstd'],
  ['425a68', 'compressed by bzip2'],
  ['fd377a585a00', 'compressed by xz'],
] as const;

const isBlank = (bytes: Buffer): boolean => bytes.every((byte) => byte === 0x20 || (byte >= 0x09 && byte <= 0x0d));
