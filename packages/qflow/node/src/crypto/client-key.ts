import { type KeyObject, sign, verify } from 'node:crypto';
import type { ClientSigner, Verifier } from '@qflow/ports';
import { privateKeyOfSeed, publicKeyOf, publicKeyOfBytes } from './identity.ts';

/** The client whose Ed25519 key has this seed of 32 bytes: its secret. */
export function clientSigner(seed: Uint8Array): ClientSigner {
  const privateKey = privateKeyOfSeed(seed);
  return { publicKey: publicKeyOf(privateKey), sign: (message) => sign(null, message, privateKey) };
}

/** Clients ask again, and to read a key takes a third as long as to check a signature. */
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

export const verifyClient: Verifier['verifyClient'] = (publicKey, message, signature) => {
  try {
    return verify(null, message, keyOf(publicKey), signature);
  } catch {
    return false;
  }
};
