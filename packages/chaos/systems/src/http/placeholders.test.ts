import { expect, test } from 'vitest';
import { examplePlaces } from '../system/place.ts';
import { filledIn, placeholders, unknownIn } from './placeholders.ts';

const second = examplePlaces(3)[1]!;

test('gives a node its own address and directory, and those of the others', () => {
  expect(filledIn('{name} {number} {host} {port} {address} {data}', second)).toBe(
    'n2 2 127.0.0.1 20004 127.0.0.1:20004 DATA-OF-n2',
  );
  expect(filledIn('{peers}', second)).toBe('127.0.0.1:20000,127.0.0.1:20008');
  expect(filledIn('{peer-urls}', second)).toBe('http://127.0.0.1:20000,http://127.0.0.1:20008');
  expect(filledIn('{nodes}', second)).toBe('127.0.0.1:20000,127.0.0.1:20004,127.0.0.1:20008');
});

test('further ports are the same for whoever asks', () => {
  const [first] = examplePlaces(2);
  const told = filledIn('{port:raft}', first!);

  expect(told).not.toBe(filledIn('{port}', first!));
  expect(filledIn('{peers:raft}', first!.nodes[1]!)).toBe(`127.0.0.1:${told}`);
});

test('knows all that it lists, and leaves what it does not', () => {
  for (const placeholder of Object.keys(placeholders)) {
    expect(unknownIn(placeholder)).toEqual([]);
    expect(filledIn(placeholder, second)).not.toBe(placeholder);
  }
  expect(unknownIn('--to {prot} {"json": 1} {}')).toEqual(['{prot}']);
  expect(filledIn('{prot} {"json": 1}', second)).toBe('{prot} {"json": 1}');
});
