import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { ednHistory } from './edn.ts';
import { jsonOf } from './json.ts';
import { amountOf, compareAmounts, numberOf, sumOf } from './numbers.ts';
import { parseHistory } from './parse.ts';

test.each([
  ['7', 7],
  ['-0.5', -0.5],
  ['1e3', 1000],
  ['9007199254740992', 9007199254740992],
  ['9007199254740993', '9007199254740993'],
  ['1234567890123456789', '1234567890123456789'],
  ['1234567890123456789.0', '1234567890123456789'],
  ['1.234567890123456789e18', '1234567890123456789'],
  ['-1234567890123456789', '-1234567890123456789'],
  ['0.10000000000000000001', '10000000000000000001e-20'],
  ['1e400', '1e400'],
])('%s is read as %s', (written, meant) => {
  expect(numberOf(written)).toBe(meant);
});

test('two numbers become one only where they are the same, and what JavaScript wrote it reads back', async () => {
  const digits = fc.bigInt({ min: -(2n ** 70n), max: 2n ** 70n }).map(String);
  await fc.assert(fc.property(digits, digits, (one, other) => (numberOf(one) === numberOf(other)) === (one === other)));
  await fc.assert(
    fc.property(fc.double({ noNaN: true, noDefaultInfinity: true }), (number) => {
      expect(numberOf(JSON.stringify(number))).toBe(number === 0 ? 0 : number);
    }),
  );
});

test('amounts are added and compared exactly', async () => {
  const whole = fc.bigInt({ min: -(2n ** 70n), max: 2n ** 70n });
  await fc.assert(
    fc.property(whole, whole, (one, other) => {
      const [a, b] = [numberOf(String(one)), numberOf(String(other))];
      expect(sumOf(amountOf(a)!, amountOf(b)!)).toBe(amountOf(numberOf(String(one + other))));
      expect(Math.sign(compareAmounts(a, b))).toBe(one < other ? -1 : one > other ? 1 : 0);
    }),
  );
  expect(amountOf('x')).toBeUndefined();
  expect(sumOf(0.5, 0.25)).toBe(0.75);
});

test('long numbers are kept in values, elements and keys, in JSON and in EDN', () => {
  const value = '[1234567890123456788,{"a":[1234567890123456789]},"1234567890123456789"]';
  const line = `{"process":0,"type":"invoke","f":"write","key":1234567890123456789,"value":${value}}`;
  const expected = ['1234567890123456788', { a: ['1234567890123456789'] }, '1234567890123456789'];
  expect(parseHistory(line).events).toMatchObject([{ key: '1234567890123456789', value: expected }]);
  const edn =
    '{:process 0 :type :invoke :f :write :key 1234567890123456789 :value [1234567890123456788N {:a [0x112210f47de98115]} "1234567890123456789"]}';
  expect(ednHistory(edn).events).toMatchObject([{ key: '1234567890123456789', value: expected }]);
});

test('JSON as Python writes it may hold what is no number', () => {
  expect(jsonOf('{"rate":NaN,"most":-Infinity,"text":"NaN"}')).toEqual({ rate: 'NaN', most: '-Infinity', text: 'NaN' });
  expect(jsonOf('{"a":01}')).toBeUndefined();
  expect(jsonOf('{"a":1234567890123456789,}')).toBeUndefined();
});
