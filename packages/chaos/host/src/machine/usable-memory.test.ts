import { totalmem } from 'node:os';
import { expect, test } from 'vitest';
import { inactiveFilesIn, inactivePagesIn, usableMemoryBytes } from './usable-memory.ts';

test('the inactive pages of macOS count with their size', () => {
  const output = `Mach Virtual Memory Statistics: (page size of 16384 bytes)
Pages free:                                4000.
Pages active:                            300000.
Pages inactive:                          262144.
`;

  expect(inactivePagesIn(output)).toBe(4 * 2 ** 30);
  expect(inactivePagesIn('')).toBe(0);
});

test('the inactive files of a cgroup count in either version', () => {
  expect(inactiveFilesIn('anon 1\ninactive_file 20\nactive_file 300\n')).toBe(20);
  expect(inactiveFilesIn('inactive_file 20\ntotal_inactive_file 50\n')).toBe(50);
  expect(inactiveFilesIn('')).toBe(0);
});

test('this machine has some usable memory, and no more than it has at all', () => {
  expect(usableMemoryBytes()).toBeGreaterThan(0);
  expect(usableMemoryBytes()).toBeLessThanOrEqual(totalmem());
});
