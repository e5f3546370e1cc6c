import type { Json } from '@qflow/ports';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { decode, encode } from './codec.ts';
import { greatestJsonDepth, json } from './json.ts';
import { Malformed } from './malformed.ts';

const codec = json({ atMost: 4_096 });
const hexOf = (value: Json): string => Buffer.from(encode(codec, value)).toString('hex');
const read = (hex: string): Json => decode(codec, Uint8Array.from(Buffer.from(hex, 'hex')));

/** Negative zero is written as zero. */
const plain = (value: unknown): Json => JSON.parse(JSON.stringify(value)) as Json;

describe('the binary form of JSON', () => {
  test('comes back as the same value, and as the same bytes whatever the order of fields', async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 4 }), (drawn) => {
        const value = plain(drawn);
        const bytes = encode(codec, value);
        expect(decode(codec, bytes)).toEqual(value);
        expect(encode(codec, reversed(value))).toEqual(bytes);
      }),
    );
  });

  test('keeps a field that is named as a prototype, without touching one', () => {
    const value = JSON.parse('{"__proto__": {"polluted": true}, "10": 1, "2": 2}') as Json;
    const back = decode(codec, encode(codec, value));
    expect(JSON.stringify(back)).toBe(JSON.stringify(value));
    expect(Object.getPrototypeOf(back)).toBe(Object.prototype);
    expect(({} as { polluted?: boolean }).polluted).toBeUndefined();
  });

  test.each([
    ['a negative zero', '038000000000000000'],
    ['a number that is none', '037ff8000000000000'],
    ['fields out of order', '0602016201016101'],
    ['a field twice', '0602016101016101'],
    ['an unknown kind', '09'],
    ['a list that ends too early', '0503'],
  ])('is refused for %s', (_, hex) => {
    expect(() => read(hex)).toThrow(Malformed);
  });

  test('is refused where it is too long or too deep, both ways', () => {
    const nested = (depth: number): Json => (depth === 0 ? null : [nested(depth - 1)]);
    expect(decode(codec, encode(codec, nested(greatestJsonDepth)))).toEqual(nested(greatestJsonDepth));
    expect(() => encode(codec, nested(greatestJsonDepth + 1))).toThrow(/nested more than 64 deep/);
    expect(() => read(`${'0501'.repeat(greatestJsonDepth + 1)}00`)).toThrow(/nested more than 64 deep/);
    expect(() => encode(codec, 'x'.repeat(5_000))).toThrow(Malformed);
    expect(() =>
      encode(
        codec,
        Array.from({ length: 1_000 }, (_, index) => index),
      ),
    ).toThrow(/at most 4096 bytes/);
    expect(() => encode(codec, '\ud800')).toThrow(/surrogate/);
    expect(hexOf(1)).toBe('033ff0000000000000');
  });
});

function reversed(value: Json): Json {
  if (typeof value !== 'object' || value === null) {
    return value;
  }
  if (Array.isArray(value)) {
    return value.map((item) => reversed(item as Json));
  }
  const fields = Object.entries(value as Readonly<Record<string, Json>>).toReversed();
  return Object.fromEntries(fields.map(([name, field]) => [name, reversed(field)]));
}
