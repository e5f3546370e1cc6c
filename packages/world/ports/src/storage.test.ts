import { expect, test } from 'vitest';
import { StorageCorrupt, StorageFailed } from './storage.ts';

test('an engine knows the errors of disks that come from another build', async () => {
  const other = await import('./storage.ts?another-build');
  expect(other.StorageFailed).not.toBe(StorageFailed);

  const thrown = [new other.StorageFailed('votes', 'ENOSPC'), new other.StorageCorrupt('votes', 8), new Error('bug')];

  expect(thrown.map((error) => error instanceof StorageFailed)).toEqual([true, false, false]);
  expect(thrown.map((error) => error instanceof StorageCorrupt)).toEqual([false, true, false]);
});
