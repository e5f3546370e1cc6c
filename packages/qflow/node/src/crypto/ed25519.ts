import { type KeyObject, sign, verify } from 'node:crypto';
import type { ClientSigner } from '@qflow/ports';
import { privateKeyOfSeed, publicKeyOf, publicKeyOfBytes } from './identity.ts';
import { loadSodium, type Sodium } from './sodium.ts';

export interface Ed25519 {
  /** Whoever has the key with this seed of 32 bytes: its secret. */
  signerOf(seed: Uint8Array): ClientSigner;
  isSigned(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean;
}

/** Makes and accepts the same signatures with libsodium as without: nodes that differed on one would differ in their ledgers. */
export const ed25519With = (sodium: Sodium | undefined): Ed25519 => ({
  signerOf(seed) {
    const privateKey = privateKeyOfSeed(seed);
    const publicKey = publicKeyOf(privateKey);
    const secretKey = Buffer.concat([seed, publicKey]);
    return { publicKey, sign: (message) => sodium?.sign(secretKey, message) ?? sign(null, message, privateKey) };
  },
  isSigned: (publicKey, message, signature) =>
    publicKey.length === 32 &&
    signature.length === 64 &&
    // libsodium refuses points of small order, which OpenSSL accepts. All nodes have to judge alike.
    (sodium?.verify(publicKey, message, signature) || verifyByOpenSsl(publicKey, message, signature)),
});

export const { signerOf, isSigned } = ed25519With(loadSodium());

function verifyByOpenSsl(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean {
  try {
    return verify(null, message, keyOf(publicKey), signature);
  } catch {
    return false;
  }
}

/** Signers come again, and to read a key takes a third as long as to check a signature. */
const keys = new Map<string, KeyObject>();
const mostKeys = 256;

function keyOf(publicKey: Uint8Array): KeyObject {
  const name = Buffer.from(publicKey).toString('latin1');
  let key = keys.get(name);
  if (key === undefined) {
    key = publicKeyOfBytes(publicKey);
    if (keys.size >= mostKeys) keys.clear();
    keys.set(name, key);
  }
  return key;
}
