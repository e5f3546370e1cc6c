import { createHash } from 'node:crypto';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { digestOf, type MerkleMap, set } from './map.ts';
import { digestOfEntries, digestOfParts, type Part, partsOf, valuesOfPart } from './parts.ts';

const hash = (bytes: Uint8Array): Uint8Array => Uint8Array.from(createHash('sha256').update(bytes).digest());
const encodeValue = (value: string): Uint8Array => new TextEncoder().encode(value);
const pathOf = (value: string): Uint8Array => hash(encodeValue(value));

function mapOf(values: readonly string[]): { map: MerkleMap<string>; digest: Uint8Array } {
  let map: MerkleMap<string> = null;
  for (const value of values) {
    map = set(map, pathOf(value), value);
  }
  return { map, digest: digestOf(hash, encodeValue, map) };
}

const contents = fc.uniqueArray(fc.string({ maxLength: 12 }), { maxLength: 120 });
const sizes = fc.integer({ min: 0, max: 400 });

describe('the parts of a map', () => {
  test('hold every value once, each part proves itself, and all make up the map', async () => {
    await fc.assert(
      fc.property(contents, sizes, (values, greatestBytes) => {
        const { map, digest } = mapOf(values);
        const parts = partsOf(map, greatestBytes);
        const held = parts.map(({ prefix }) => valuesOfPart(map, prefix) ?? []);

        expect(held.flat().sort()).toEqual([...values].sort());
        expect(digestOfParts(hash, parts)).toEqual(digest);
        parts.forEach((part, index) => {
          const entries = (held[index] ?? []).map((value) => ({ path: pathOf(value), value }));
          expect(digestOfEntries(hash, encodeValue, part.prefix, entries)).toEqual(part.digest);
        });
      }),
    );
  });

  test('are no larger than they may be, unless one value alone is', () => {
    const { map } = mapOf(Array.from({ length: 500 }, (_, index) => `value ${index}`));
    const parts = partsOf(map, 100);

    expect(parts.length).toBeGreaterThan(20);
    for (const { prefix } of parts) {
      expect((valuesOfPart(map, prefix) ?? []).join('').length).toBeLessThanOrEqual(100);
    }
  });

  test('have another digest when an entry is changed, left out or added', async () => {
    await fc.assert(
      fc.property(contents, sizes, fc.nat(), (values, greatestBytes, place) => {
        fc.pre(values.length > 0);
        const { map } = mapOf(values);
        const parts = partsOf(map, greatestBytes);
        const part = parts[place % parts.length] as Part;
        const entries = (valuesOfPart(map, part.prefix) ?? []).map((value) => ({ path: pathOf(value), value }));
        const [first, ...others] = entries as [{ path: Uint8Array; value: string }];
        for (const forged of [[{ ...first, value: `${first.value}!` }, ...others], others]) {
          expect(digestOfEntries(hash, encodeValue, part.prefix, forged)).not.toEqual(part.digest);
        }
      }),
    );
  });

  test('do not make up the map when one is left out, doubled or out of its place', () => {
    const { map, digest } = mapOf(Array.from({ length: 100 }, (_, index) => `value ${index}`));
    const parts = partsOf(map, 50);
    const [first, second, ...others] = parts as [Part, Part];
    for (const forged of [
      [second, ...others],
      [first, first, second, ...others],
      [second, first, ...others],
    ]) {
      expect(digestOfParts(hash, forged)).not.toEqual(digest);
    }
  });

  test('are undefined where the map has none', () => {
    const { map } = mapOf(['a', 'b']);
    expect(valuesOfPart(map, Uint8Array.of(1, 2, 3, 4))).toBeUndefined();
    expect(valuesOfPart(null, Uint8Array.of())).toBeUndefined();
  });
});
