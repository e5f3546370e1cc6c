import {
  blockMessageCodec,
  type Certificate,
  type Codec,
  decodeOrNull,
  encode,
  joined,
  legMessageCodec,
  messageCodec,
  signVote,
  statementBytes,
  toleratedFaults,
  unlessMalformed,
} from '@qflow/engine';
import type { Crypto } from '@qflow/ports';
import type { Place } from './spoiling.ts';
import { claimsOf, forge, type Tampered } from './tampering.ts';

interface Signer {
  readonly keys: Crypto;
  readonly here: Place;
  readonly validators: number;
}

type Said = { readonly type?: Tampered['type'] };
type Path = readonly (string | number)[];

/**
 * Changes one part of a message of consensus, flows or blocks a little, whichever it is: a number by one, a bit of some bytes, an item of
 * a list. Small changes get furthest (Winter et al., "Randomized Testing of Byzantine Fault Tolerant Algorithms", 2023).
 * @param draw whole numbers that decide what is changed
 * @returns null where nothing well-formed comes of it
 */
export function garbled(signer: Signer, bytes: Uint8Array, draw: () => number): Tampered | null {
  const codecs = [messageCodec(signer.keys.hash), legMessageCodec, blockMessageCodec] as readonly Codec<Said>[];
  const codec = codecs.find((one) => decodeOrNull(one, bytes) !== null);
  const said = codec && decodeOrNull(codec, bytes);
  // With another name in it, a request is that of another client, which anybody may be.
  if (!said || said.type === 'submit') return null;
  const parts = partsOf(said, []);
  // The field is drawn first: else the items of one long list would get nearly all changes.
  const fields = [...new Set(parts.map(fieldOf))];
  const field = fields[draw() % Math.max(1, fields.length)];
  const alike = parts.filter((one) => fieldOf(one) === field);
  const [path, part] = alike[draw() % Math.max(1, alike.length)] ?? [];
  if (path === undefined) return null;
  const other = isCertificate(part) ? signedAlone(signer, forge(part), draw()) : changed(part, draw());
  return unlessMalformed(() => ({
    bytes: encode(codec, withPart(said, path, other) as Said),
    type: said.type ?? 'leg',
    how: 'part',
    shows: 'perhaps',
    ...(isCertificate(other) ? { claims: claimsOf(other) } : {}),
  }));
}

const fieldOf = ([path]: readonly [Path, unknown]): string =>
  path.map((step) => (typeof step === 'number' ? '' : step)).join();

function partsOf(value: unknown, path: Path): readonly (readonly [Path, unknown])[] {
  if (typeof value === 'number' || value instanceof Uint8Array) return [[path, value]];
  if (typeof value !== 'object' || value === null) return [];
  // A block is written as its bytes, whatever was read from them.
  const fields = 'header' in value && 'bytes' in value ? [['bytes', value.bytes] as const] : Object.entries(value);
  const inner = fields.flatMap(([name, part]) => partsOf(part, [...path, Array.isArray(value) ? Number(name) : name]));
  return (Array.isArray(value) && value.length > 0) || isCertificate(value) ? [[path, value], ...inner] : inner;
}

function withPart(whole: unknown, [step, ...rest]: Path, part: unknown): unknown {
  if (step === undefined) return part;
  const inner = withPart((whole as Record<string | number, unknown>)[step], rest, part);
  return Array.isArray(whole) ? whole.with(step as number, inner) : { ...(whole as object), [step]: inner };
}

function changed(part: unknown, drawn: number): unknown {
  if (typeof part === 'number') return [part + 1, part - 1, 0, part + 1_000_000][drawn % 4];
  if (part instanceof Uint8Array) return part.map((byte, place) => (place === drawn % part.length ? byte ^ 1 : byte));
  const list = part as readonly unknown[];
  return [list.slice(1), list.slice(0, -1), [...list, list[0]], list.toReversed(), []][drawn % 5];
}

const isCertificate = (value: unknown): value is Certificate =>
  typeof value === 'object' && value !== null && 'proof' in value && 'view' in value;

/** With all that one node has: its own vote once, as often as a quorum has votes, or in the names of a quorum. */
function signedAlone(
  { keys, here, validators }: Signer,
  { kind, view, digest }: Certificate,
  drawn: number,
): Certificate {
  const said = { kind, view, digest };
  const own = { ...said, ...signVote(keys, statementBytes(here, said), kind, true) };
  const quorum = Array.from({ length: validators - toleratedFaults(validators) }, (_, index) => index);
  const votes = [[own], quorum.map(() => own), quorum.map((index) => ({ ...own, share: { ...own.share, index } }))];
  return { ...said, ...joined(votes[drawn % votes.length]!) };
}
