import { expect, test } from 'vitest';
import { roomFor } from './room.ts';

test('work shares the room while it fits, and what is too large has it alone', async () => {
  const withRoom = roomFor(8);
  let inside = 0;
  const work = (size: number) =>
    withRoom(size, async () => {
      inside += size;
      const found = inside;
      await new Promise((resolve) => setImmediate(resolve));
      inside -= size;
      return found;
    });

  expect(await Promise.all([4, 4, 7, 10, 4].map(work))).toEqual([4, 8, 7, 10, 4]);
});

test('work that fails leaves the room', async () => {
  const withRoom = roomFor(1);

  await expect(withRoom(1, () => Promise.reject(new Error('lost')))).rejects.toThrow('lost');
  expect(await withRoom(1, async () => 'next')).toBe('next');
});
