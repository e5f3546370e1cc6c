import { expect, test } from 'vitest';
import { localNamesIn } from './hosts.ts';

test('the aliases of loopback and of the own name are local, and no other line is', () => {
  const file = '127.0.0.1 DB # cache\n# 127.0.0.1 old\n10.0.0.2 laptop work\n10.0.0.3 production\n';

  expect(localNamesIn(file, 'laptop')).toEqual(['laptop', '127.0.0.1', 'db', '10.0.0.2', 'work']);
});

test('the list of an ad blocker still fits into a variable', () => {
  const file = Array.from({ length: 20_000 }, (_, number) => `0.0.0.0 ads-${number}.example`).join('\n');

  expect(JSON.stringify(localNamesIn(file, 'laptop')).length).toBeLessThan(10_000);
});
