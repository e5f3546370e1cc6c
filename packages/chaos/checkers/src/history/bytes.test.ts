import { TextDecoder, TextEncoder } from 'node:util';
import { expect, test } from 'vitest';
import { randomOf } from '../testing/random.ts';
import { historyBytes } from './bytes.ts';
import type { History, Json } from './history.ts';
import { operationLines } from './operation-line.ts';
import { parseHistory } from './parse.ts';

const encoder = new TextEncoder();
const decoder = new TextDecoder('utf-8', { fatal: true });
const textOf = (line: Uint8Array) => {
  try {
    return decoder.decode(line);
  } catch {
    return undefined;
  }
};

/** What came of reading: the history, or what was said against it. */
const outcomeOf = (read: () => History): History | string => {
  try {
    return read();
  } catch (problem) {
    return String(problem);
  }
};

function inPieces(bytes: Uint8Array, size: () => number): History {
  const reader = historyBytes(textOf);
  for (let at = 0; at < bytes.length;) {
    const to = at + size();
    reader.take(bytes.slice(at, to));
    at = to;
  }
  return reader.end();
}

const VALUES: readonly Json[] = [
  null,
  0,
  7,
  -3,
  1.5,
  1e21,
  123456789012345680000,
  true,
  false,
  '',
  'a',
  'läuft',
  'say "so"\n',
  'a text that is longer than others',
  [],
  [1, [2, 'x'], []],
  { a: 1 },
  [
    ['append', 'x', 1],
    ['r', 'y', [1, 2]],
  ],
];

/** Lines as some program may write them: fields in any order, some of them missing or odd, spaces or none. */
function lineOf(seed: number, position: number): string {
  const random = randomOf(seed);
  const pick = <Item>(items: readonly Item[]): Item => items[random.below(items.length)]!;
  const fields: [string, Json][] = [
    ['process', position],
    ['type', 'invoke'],
    ['f', pick(['read', 'write', 'cas', 'läuft'])],
    ['value', pick(VALUES)],
    ['time', position * 10],
  ];
  if (random.chance(0.7)) fields.unshift(['index', position]);
  if (random.chance(0.3)) fields.push(['key', pick(['x', 'y', 'a key of many letters and more of them', 'ä'])]);
  if (random.chance(0.3)) fields.push(['node', 'n1']);
  if (random.chance(0.2)) fields.push(['error', 'timed out']);
  if (random.chance(0.2)) fields.push(['due', position * 10 - 1]);
  if (random.chance(0.1)) fields.push(['colour', 'red']);
  if (random.chance(0.1)) fields.splice(random.below(fields.length), 1);
  if (random.chance(0.1)) fields[random.below(fields.length)]![1] = pick(VALUES);
  if (random.chance(0.3)) fields.reverse();
  const space = random.chance(0.3) ? ' ' : '';
  const text = fields.map(([name, value]) => `"${name}":${space}${JSON.stringify(value)}`).join(`,${space}`);
  return `{${text}}${random.chance(0.1) ? '\r' : ''}`;
}

test('reads from bytes, cut anywhere, just what is read from text', () => {
  let good = 0;
  for (let seed = 0; seed < 3000; seed += 1) {
    const random = randomOf(seed);
    const lines = Array.from({ length: 1 + random.below(4) }, (_, position) => lineOf(seed * 10 + position, position));
    if (random.chance(0.1)) lines.splice(1, 0, '');
    let text = lines.join('\n') + (random.chance(0.5) ? '\n' : '');
    if (random.chance(0.4)) {
      // One sign replaced by another that matters to JSON.
      const at = random.below(text.length);
      text = `${text.slice(0, at)}${'{}[],:"\\0-9.ent \u0001'[random.below(18)]}${text.slice(at + 1)}`;
    }
    const expected = outcomeOf(() => parseHistory(text));
    if (typeof expected !== 'string') good += 1;
    expect({ text, read: outcomeOf(() => inPieces(encoder.encode(text), () => 1 + random.below(60))) }).toEqual({
      text,
      read: expected,
    });
  }
  expect(good).toBeGreaterThan(1000);
  expect(good).toBeLessThan(2500);
});

test('the usual line is read without the help of JSON.parse', () => {
  const line = '{"index":0,"process":12,"type":"ok","f":"cas","key":"x","value":[1,-2],"time":1234567,"node":"n1"}\n';
  const bytes = encoder.encode(line);
  const lines = operationLines();
  expect(lines.read(bytes, 0, 0)).toEqual(JSON.parse(line));
  expect(lines.end()).toBe(bytes.length - 1);
});

test('names the line of bytes that are no text', () => {
  const bytes = Uint8Array.from([...encoder.encode('\n{"process":0,"type":"invoke","f":"'), 0xff, 0x22, 0x7d, 0x0a]);
  expect(() => inPieces(bytes, () => 1000)).toThrow('line 2: not UTF-8 text');
});
