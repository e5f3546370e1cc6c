import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { Recent } from './recent.ts';

test('what was worked out of an array is found by that array alone', () => {
  const recent = new Recent<string>(16);
  const array = Uint8Array.of(1, 2, 3);
  recent.set(array, 'six');
  expect(recent.get(array)).toBe('six');
  expect(recent.get(Uint8Array.of(1, 2, 3))).toBeUndefined();
});

test('an array is never told what another came to, however few places there are', async () => {
  const arrays = fc.array(fc.uint8Array({ maxLength: 20 }), { minLength: 1, maxLength: 40 });
  await fc.assert(
    fc.property(arrays, fc.constantFrom(1, 2, 8), (all, places) => {
      const recent = new Recent<Uint8Array>(places);
      for (const array of all) {
        recent.set(array, array);
        expect(recent.get(array)).toBe(array);
      }
      for (const array of all) {
        expect([array, undefined]).toContain(recent.get(array));
      }
    }),
  );
});

test('requests that differ in one byte, wherever it is, seldom take each other’s places', () => {
  for (let differing = 0; differing < 60; differing += 1) {
    const recent = new Recent<number>(4_096, { knowsCopies: true });
    const requests = Array.from({ length: 64 }, (_, number) => new Uint8Array(60).with(differing, number));
    for (const [number, request] of requests.entries()) recent.set(request, number);
    expect(requests.filter((request, number) => recent.get(request.slice()) === number).length).toBeGreaterThan(56);
  }
});

test('long requests that differ only in their names seldom take each other’s places', () => {
  for (let differing = 0; differing < 90; differing += 1) {
    const recent = new Recent<number>(4_096, { knowsCopies: true });
    const requests = Array.from({ length: 16 }, (_, number) => new Uint8Array(30_000).with(differing, number));
    for (const [number, request] of requests.entries()) recent.set(request, number);
    expect(requests.filter((request, number) => recent.get(request) === number).length).toBeGreaterThan(10);
  }
});
