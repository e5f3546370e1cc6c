import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { fewestParts } from './delta-debugging.ts';

const numbers = Array.from({ length: 12 }, (_, place) => place);

test('finds the two parts that fail only together, wherever they stand', async () => {
  const shows = async (parts: readonly number[]) => parts.includes(2) && parts.includes(9);

  expect(await fewestParts(numbers, shows)).toEqual([2, 9]);
});

test('finds that no part is needed', async () => {
  expect(await fewestParts(numbers, async () => true)).toEqual([]);
});

test('keeps all where each is needed', async () => {
  expect(await fewestParts(numbers, async (parts) => parts.length === numbers.length)).toEqual(numbers);
});

/** Fails when it holds every part of one of these sets: not monotone in general, as real failures are not. */
const culprits = fc.array(fc.uniqueArray(fc.constantFrom(...numbers), { minLength: 1, maxLength: 4 }), {
  minLength: 1,
  maxLength: 3,
});

test('what is left still shows it, in order, and nothing of it can be left out alone', async () => {
  await fc.assert(
    fc.property(culprits, fc.constantFrom(...numbers), async (sets, antidote) => {
      const shows = async (parts: readonly number[]) =>
        parts.length === numbers.length ||
        sets.some(
          (set) => set.every((part) => parts.includes(part)) && !(parts.length === 5 && parts.includes(antidote)),
        );
      const fewest = await fewestParts(numbers, shows);

      expect(await shows(fewest)).toBe(true);
      expect(fewest).toEqual(numbers.filter((part) => fewest.includes(part)));
      for (const left of fewest) {
        expect(await shows(fewest.filter((part) => part !== left))).toBe(false);
      }
    }),
  );
});

test('parts that are alike are told apart', async () => {
  const same = ['a', 'b', 'a', 'b', 'a'];

  expect(await fewestParts(same, async (parts) => parts.filter((part) => part === 'a').length >= 2)).toEqual([
    'a',
    'a',
  ]);
});

test('never shows more than its time allows, and returns only what was seen to show it', async () => {
  await fc.assert(
    fc.property(culprits, fc.nat({ max: 20 }), async (sets, allowed) => {
      let tried = 0;
      const seen = new Set([JSON.stringify(numbers)]);
      const shows = async (parts: readonly number[]) => {
        tried += 1;
        const failed = sets.some((set) => set.every((part) => parts.includes(part)));
        if (failed) seen.add(JSON.stringify(parts));
        return failed;
      };
      const fewest = await fewestParts(numbers, shows, () => tried >= allowed);

      expect(tried).toBeLessThanOrEqual(allowed);
      expect(seen).toContain(JSON.stringify(fewest));
    }),
  );
});
