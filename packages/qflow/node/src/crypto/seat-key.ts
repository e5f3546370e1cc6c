import { PublicKey, SecretKey, Signature, verify } from '@chainsafe/blst';

/** The BLS key of one validator, as anyone may know it. Compressed points in lower-case hex. */
export interface SeatKey {
  /** 48 bytes, in G1. */
  readonly seal: string;
  /** 96 bytes: shows that whoever published the key has its secret. Null for a share that a dealer made. */
  readonly possession: string | null;
}

/** @param seed at least 32 bytes, known to this validator alone */
export function makeSeatKey(seed: Uint8Array): {
  readonly key: { readonly seal: string; readonly possession: string };
  readonly secret: string;
} {
  const secret = SecretKey.fromKeygen(seed);
  const seal = secret.toPublicKey().toBytes();
  return {
    key: { seal: hex(seal), possession: hex(secret.sign(claim(seal)).toBytes()) },
    secret: hex(secret.toBytes()),
  };
}

/**
 * Null when the key is no point of its group, or does not prove itself. Without that proof a newcomer could choose a key that
 * cancels those of others, and sign for all of them (rogue key; Ristenpart and Yilek, Eurocrypt 2007).
 */
export function provenKey(seat: SeatKey): PublicKey | null {
  const name = `${seat.seal} ${seat.possession}`;
  let key = checked.get(name);
  if (key === undefined) {
    key = check(seat);
    const [oldest] = checked.keys();
    if (checked.size >= remembered && oldest !== undefined) {
      checked.delete(oldest);
    }
    checked.set(name, key);
  }
  return key;
}

/** A check takes milliseconds, and the same few keys are asked for with every change of seats. */
const checked = new Map<string, PublicKey | null>();
const remembered = 256;

function check({ seal, possession }: SeatKey): PublicKey | null {
  try {
    const bytes = Buffer.from(seal, 'hex');
    const key = PublicKey.fromBytes(bytes, true);
    const isProven =
      possession === null ||
      verify(claim(bytes), key, Signature.fromBytes(Buffer.from(possession, 'hex')), false, true);
    return isProven ? key : null;
  } catch {
    return null;
  }
}

/** The public half of a secret key, as `makeSeatKey` gives both. */
export const sealOf = (secret: string): string =>
  hex(SecretKey.fromBytes(Buffer.from(secret, 'hex')).toPublicKey().toBytes());

/** Begins as no statement does that a validator signs with this key: see `multi-signature.ts`. */
const claim = (seal: Uint8Array): Uint8Array => Uint8Array.of(0, ...seal);

const hex = (bytes: Uint8Array): string => Buffer.from(bytes).toString('hex');
