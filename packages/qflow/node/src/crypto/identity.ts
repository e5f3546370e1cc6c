import { createPrivateKey, createPublicKey, type KeyObject } from 'node:crypto';

/** PKCS #8 of an Ed25519 key (RFC 8410, section 7); the 32 bytes of the seed follow. */
const privateKeyHead = Buffer.from('302e020100300506032b657004220420', 'hex');

/** Identity multihash of the public key's protobuf (libp2p's peer id specification); the 32 bytes of the key follow. */
const peerIdHead = Buffer.from('002408011220', 'hex');

/**
 * The libp2p peer id of the Ed25519 key with this seed of 32 bytes. Computed here, so that genesis and the configuration
 * need not load libp2p.
 */
export const peerIdOfSeed = (seed: Uint8Array): string => peerIdOfKey(publicKeyOfSeed(seed));

/** @param publicKey 32 bytes */
export const peerIdOfKey = (publicKey: Uint8Array): string => base58(Buffer.concat([peerIdHead, publicKey]));

/** The Ed25519 public key of this seed, 32 bytes. */
export const publicKeyOfSeed = (seed: Uint8Array): Uint8Array => publicKeyOf(privateKeyOfSeed(seed));

export const publicKeyOf = (privateKey: KeyObject): Uint8Array =>
  Buffer.from(createPublicKey(privateKey).export({ format: 'jwk' }).x ?? '', 'base64url');

/** As PKCS #8, which holds the seed alone: a JWK must hold the public key too, and newer versions of Node.js check that. */
export const privateKeyOfSeed = (seed: Uint8Array): KeyObject =>
  createPrivateKey({ key: Buffer.concat([privateKeyHead, seed]), format: 'der', type: 'pkcs8' });

export const publicKeyOfBytes = (bytes: Uint8Array): KeyObject =>
  createPublicKey({ key: { kty: 'OKP', crv: 'Ed25519', x: Buffer.from(bytes).toString('base64url') }, format: 'jwk' });

const alphabet = '123456789ABCDEFGHJKLMNPQRSTUVWXYZabcdefghijkmnopqrstuvwxyz';

function base58(bytes: Uint8Array): string {
  let number = BigInt(`0x${Buffer.from(bytes).toString('hex')}`);
  let text = '';
  while (number > 0n) {
    text = alphabet[Number(number % 58n)]! + text;
    number /= 58n;
  }
  // Each leading zero byte is a leading "1".
  const zeros = bytes.findIndex((byte) => byte !== 0);
  return '1'.repeat(zeros === -1 ? bytes.length : zeros) + text;
}

/** The Ed25519 public key in a peer id, 32 bytes. */
export function publicKeyOfPeerId(peerId: string): Uint8Array {
  let number = 0n;
  for (const letter of peerId) {
    number = number * 58n + BigInt(alphabet.indexOf(letter));
  }
  const key = number & ((1n << 256n) - 1n);
  return Buffer.from(key.toString(16).padStart(64, '0'), 'hex');
}
