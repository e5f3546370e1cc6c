import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { crc32c } from './crc32c.ts';

test('gives the check values of RFC 3720, appendix B.4', () => {
  expect(crc32c(new Uint8Array(32))).toBe(0x8a9136aa);
  expect(crc32c(new Uint8Array(32).fill(0xff))).toBe(0x62a8ab43);
  expect(crc32c(Uint8Array.from({ length: 32 }, (_, index) => index))).toBe(0x46dd794e);
});

test('goes on from the checksum of what came before', () => {
  const bytes = Buffer.from('123456789');

  expect(crc32c(bytes)).toBe(0xe3069283);
  expect(crc32c(bytes.subarray(4), crc32c(bytes.subarray(0, 4)))).toBe(0xe3069283);
});

test('gives for many bytes at once what it gives byte by byte', async () => {
  await fc.assert(
    fc.property(fc.uint8Array({ maxLength: 100, size: 'max' }), fc.nat(2 ** 32 - 1), (bytes, seed) => {
      expect(crc32c(bytes, seed)).toBe(bytes.reduce((before, byte) => crc32c(Uint8Array.of(byte), before), seed));
    }),
  );
});
