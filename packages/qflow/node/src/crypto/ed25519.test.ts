import { createHash, verify } from 'node:crypto';
import { ED25519_TORSION_SUBGROUP, ed25519 } from '@noble/curves/ed25519.js';
import { bytesToNumberLE, numberToBytesLE } from '@noble/curves/utils.js';
import { describe, expect, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { ed25519With } from './ed25519.ts';
import { publicKeyOfBytes } from './identity.ts';
import { sha256 } from './sha256.ts';
import { loadSodium } from './sodium.ts';

const message = Uint8Array.of(1, 2, 3);
const seedOf = (number: number): Uint8Array => sha256(Buffer.from(`${number}`));
const sodium = loadSodium();
const plain = ed25519With(undefined);

const { header } = process.report.getReport() as { readonly header: { readonly glibcVersionRuntime?: string } };
const hasAddon = ['x64', 'arm64'].includes(process.arch) && Number(header.glibcVersionRuntime) >= 2.33;

test(
  'libsodium loads, and accepts an ordinary signature without help',
  needs(hasAddon, 'glibc 2.33 on x64 or arm64'),
  () => {
    const { publicKey, sign } = plain.signerOf(seedOf(0));

    expect(sodium?.verify(publicKey, message, sign(message))).toBe(true);
  },
);

test('does without an addon that is missing', () => {
  expect(loadSodium(new URL('no-such.node', import.meta.url))).toBeUndefined();
});

describe.each([
  ['without libsodium', plain],
  ['with libsodium, where it loads', ed25519With(sodium)],
])('%s', (_, { signerOf, isSigned }) => {
  test('holds each of more signers than it remembers to their own key, also when they come again', () => {
    const signers = Array.from({ length: 300 }, (_, number) => signerOf(seedOf(number)));

    for (const [place, { publicKey, sign }] of [...signers.entries(), ...signers.entries()]) {
      const signature = sign(message);
      expect(isSigned(publicKey, message, signature)).toBe(true);
      expect(isSigned(signers.at(place - 1)!.publicKey, message, signature)).toBe(false);
    }
  });

  test.for([0, 1, 200, 100_000])('signs %i bytes from within a larger buffer as another library does', (length) => {
    const within = (bytes: Uint8Array): Uint8Array => Buffer.concat([message, bytes, message]).subarray(3, -3);
    const text = within(Uint8Array.from({ length }, (_, place) => place));
    const { publicKey, sign } = signerOf(within(seedOf(length)));

    expect(Uint8Array.from(sign(text))).toEqual(ed25519.sign(text, seedOf(length)));
    expect(isSigned(within(publicKey), text, within(sign(text)))).toBe(true);
  });

  test('refuses a key or signature of another length', () => {
    const { publicKey, sign } = signerOf(seedOf(0));
    const others = (bytes: Uint8Array) => [new Uint8Array(0), bytes.subarray(0, -1), Uint8Array.of(...bytes, 0)];

    for (const key of others(publicKey)) expect(isSigned(key, message, sign(message))).toBe(false);
    for (const signature of others(sign(message))) expect(isSigned(publicKey, message, signature)).toBe(false);
  });

  test('judges like OpenSSL where libraries are known to differ', () => {
    const verdicts = disputed().map(([publicKey, signature]) => ({
      own: isSigned(publicKey, message, signature),
      openSsl: verify(null, message, publicKeyOfBytes(publicKey), signature),
    }));

    expect(verdicts.filter(({ own, openSsl }) => own !== openSsl)).toEqual([]);
    expect(new Set(verdicts.map(({ own }) => own))).toEqual(new Set([true, false]));
  });
});

/** Keys and nonces that have a part of small order, or nothing else; each also with a scalar that is not reduced. */
function disputed(): [publicKey: Uint8Array, signature: Uint8Array][] {
  const { Point } = ed25519;
  const order = Point.Fn.ORDER;
  const points = [0n, 12345n].flatMap((secret) =>
    ED25519_TORSION_SUBGROUP.map((small) => ({
      secret,
      bytes: Point.BASE.multiplyUnsafe(secret).add(Point.fromHex(small)).toBytes(),
    })),
  );
  return points.flatMap((key) =>
    points.flatMap((nonce) => {
      const hash = createHash('sha512').update(nonce.bytes).update(key.bytes).update(message).digest();
      const scalar = (nonce.secret + bytesToNumberLE(hash) * key.secret) % order;
      return [scalar, scalar + order].map((each): [Uint8Array, Uint8Array] => [
        key.bytes,
        Buffer.concat([nonce.bytes, numberToBytesLE(each, 32)]),
      ]);
    }),
  );
}
