import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { JsonUnfit, parseJson, parseValue } from './json-text.ts';

describe('JSON', () => {
  test('is read like any other, whatever its texts hold', async () => {
    await fc.assert(
      fc.property(fc.jsonValue({ maxDepth: 5 }), (value) => {
        expect(parseJson(JSON.stringify(value))).toEqual(JSON.parse(JSON.stringify(value)));
      }),
    );
    const text =
      '{"a \\" 12345678901234567890 [[[": "\\\\", "__proto__": [1e3, 0.10, -0, 1.5E-7, 100000000000000000000]}';
    expect(parseJson(text)).toEqual(JSON.parse(text));
  });

  test.each([
    ['12345678901234567890', '12345678901234567000'],
    ['[1, {"a": 9007199254740993}]', '9007199254740992'],
    ['1e999', 'Infinity'],
    ['0.12345678901234567890', '0.12345678901234568'],
    ['1e-400', '0'],
  ])('with a number that would change is refused: %s', (text, becomes) => {
    expect(() => parseJson(text)).toThrow(new RegExp(`^has the number [-\\d.e]+, which would become ${becomes}: `));
  });

  test('that is none says why in one line', () => {
    expect(() => parseJson('{\n"a":')).toThrow(JsonUnfit);
    expect(() => parseJson('{\n"a":')).toThrow(/^is no JSON: [^\n]+$/);
  });

  test('of a value may be nested as deep as nodes take it', () => {
    const nested = (depth: number) => '['.repeat(depth) + ']'.repeat(depth);
    expect(parseValue(nested(64))).toBeDefined();
    expect(() => parseValue(nested(65))).toThrow('is nested more than 64 deep');
    expect(() => parseValue(nested(200_000))).toThrow('is nested more than 64 deep');
  });
});
