import type { Digest } from '@qflow/ports';
import { decode, encode } from '../codec/codec.ts';
import { list } from '../codec/composites.ts';
import { Malformed, unlessMalformed } from '../codec/malformed.ts';
import type { Outline, Piece, SnapshotForm } from '../consensus/application.ts';
import { sameDigest } from '../consensus/digest.ts';
import type { Hash } from '../merkle/domain.ts';
import { digestOf, type MerkleMap, set } from '../merkle/map.ts';
import { digestOfEntries, digestOfParts, partsOf, valuesOfPart } from '../merkle/parts.ts';
import { type AnySection, mapsOf, sectionList } from './sections.ts';
import { type LedgerState, rootOfSections, stateOf } from './state.ts';

const greatestEntries = 2 ** 20;
const codecs = sectionList.map(({ codec }) => list(codec, { atMost: greatestEntries }));

/** Pieces are parts of the sections' maps: each proves itself by its digest, all together by the state root. */
export function ledgerSnapshots(hash: Hash): SnapshotForm<LedgerState> {
  return {
    outline: (state, pieceBytes) =>
      sectionList.flatMap(({ name, encodeEntry }, section) => {
        const map: MerkleMap<unknown> = state[name];
        digestOf(hash, encodeEntry, map);
        return partsOf(map, pieceBytes).map((part) => ({ section, ...part }));
      }),

    rootOf: (outline) => rootOf(hash, outline),

    write(state, { section, prefix }) {
      const found = sectionList[section];
      const codec = codecs[section];
      const entries = found === undefined ? undefined : valuesOfPart<unknown>(state[found.name], prefix);
      return codec === undefined || entries === undefined ? null : encode(codec, entries);
    },

    proves(piece, bytes) {
      const section = sectionList[piece.section];
      return (
        section !== undefined &&
        unlessMalformed(() => provesPart(hash, section, piece, readEntries(piece, bytes))) === true
      );
    },

    assemble(outline, pieces) {
      const maps = new Map<AnySection, MerkleMap<unknown>>();
      outline.forEach((piece, index) => {
        const section = sectionList[piece.section];
        const bytes = pieces[index];
        if (section !== undefined && bytes !== undefined) {
          let map = maps.get(section) ?? null;
          for (const entry of readEntries(piece, bytes)) {
            map = set(map, section.pathOf(hash, entry), entry);
          }
          maps.set(section, map);
        }
      });
      const state = stateOf(
        hash,
        mapsOf((section) => maps.get(section) ?? null),
      );
      return { state, stateRoot: rootOfSections(hash, digestsOf(hash, state)) };
    },
  };
}

const digestsOf = (hash: Hash, state: LedgerState): readonly Digest[] =>
  sectionList.map(({ name, encodeEntry }) => digestOf<unknown>(hash, encodeEntry, state[name]));

function rootOf(hash: Hash, outline: Outline): Digest | null {
  const inOrder = outline.every(
    ({ section }, index) => section < sectionList.length && section >= (outline[index - 1]?.section ?? 0),
  );
  const digests = sectionList.map((_, section) =>
    digestOfParts(
      hash,
      outline.filter((piece) => piece.section === section),
    ),
  );
  const known = digests.filter((digest) => digest !== null);
  return inOrder && known.length === sectionList.length ? rootOfSections(hash, known) : null;
}

function provesPart(hash: Hash, section: AnySection, { prefix, digest }: Piece, values: readonly unknown[]): boolean {
  const entries = values.map((value) => ({ path: section.pathOf(hash, value), value }));
  const found = digestOfEntries(hash, section.encodeEntry, prefix, entries);
  return found !== null && sameDigest(found, digest);
}

/** @throws Malformed */
function readEntries({ section }: Piece, bytes: Uint8Array): readonly unknown[] {
  const codec = codecs[section];
  if (codec === undefined) {
    throw new Malformed('section', `${section} is no section of the state`);
  }
  return decode(codec, bytes);
}
