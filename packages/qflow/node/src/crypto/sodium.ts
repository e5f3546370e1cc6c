import { createRequire } from 'node:module';
import { fileURLToPath } from 'node:url';

/** Ed25519 of libsodium, which takes half of OpenSSL's time. A key or signature of a wrong length may end the process. */
export interface Sodium {
  /** @param secretKey the seed and the public key, 32 bytes each */
  sign(secretKey: Uint8Array, message: Uint8Array): Uint8Array;
  verify(publicKey: Uint8Array, message: Uint8Array, signature: Uint8Array): boolean;
}

type Span = [buffer: ArrayBufferLike, offset: number, length: number];

/** The addon of sodium-native, without the scripts around it. */
interface Addon {
  crypto_sign_detached(signature: Uint8Array, message: Uint8Array, secretKey: Uint8Array): number;
  crypto_sign_verify_detached(...signatureMessageKey: [...Span, ...Span, ...Span]): boolean;
}

/** The build puts those for Linux there: this path holds for the sources, for their compilation and for a bundle. */
const builtAddon = new URL(`../../dist/bundle/sodium-${process.platform}-${process.arch}.node`, import.meta.url);

/** Undefined where the addon is missing, or was made for another C library. */
export function loadSodium(file = builtAddon): Sodium | undefined {
  let addon: Addon;
  try {
    addon = createRequire(import.meta.url)(fileURLToPath(file));
  } catch {
    return undefined;
  }
  return {
    sign(secretKey, message) {
      const signature = Buffer.alloc(64);
      addon.crypto_sign_detached(signature, message, secretKey);
      return signature;
    },
    verify: (publicKey, message, signature) =>
      addon.crypto_sign_verify_detached(...spanOf(signature), ...spanOf(message), ...spanOf(publicKey)),
  };
}

const spanOf = ({ buffer, byteOffset, byteLength }: Uint8Array): Span => [buffer, byteOffset, byteLength];
