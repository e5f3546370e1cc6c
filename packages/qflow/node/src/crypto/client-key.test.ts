import { expect, test } from 'vitest';
import { clientSigner, verifyClient } from './client-key.ts';
import { sha256 } from './sha256.ts';

const message = Uint8Array.of(1, 2, 3);

test('holds each of more clients than it remembers to their own key, also when they come again', () => {
  const clients = Array.from({ length: 300 }, (_, number) => clientSigner(sha256(Buffer.from(`${number}`))));

  for (const [place, { publicKey, sign }] of [...clients.entries(), ...clients.entries()]) {
    const signature = sign(message);
    expect(verifyClient(publicKey, message, signature)).toBe(true);
    expect(verifyClient(clients.at(place - 1)!.publicKey, message, signature)).toBe(false);
  }
});

test('refuses what is no key', () => {
  expect(verifyClient(new Uint8Array(31), message, new Uint8Array(64))).toBe(false);
});
