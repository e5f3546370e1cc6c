import type { Seats } from '@qflow/engine';
import type { Crypto, Verifier } from '@qflow/ports';

/**
 * Signs and checks with keys that these have made anew, if any of them has: what is signed with older ones says nothing under them.
 * Ideal signatures stand for the keys of one epoch; what names the others is signed along.
 */
export function withKeysOf<Keys extends Verifier>(keys: Keys, seats: Seats): Keys {
  if (seats.every((seat) => seat === null)) {
    return keys;
  }
  const { sign, verifyShare, combine } = keys as Keys & Partial<Crypto>;
  const { under, verify } = renewalOf(keys.verify, seats.map((seat) => seat?.seal.join() ?? '').join(' '));
  return {
    ...keys,
    verify,
    ...(sign && { sign: (key, message) => sign(key, under(message)) }),
    ...(verifyShare && { verifyShare: (key, message, share) => verifyShare(key, under(message), share) }),
    ...(combine && { combine: (key, message, shares) => combine(key, under(message), shares) }),
  } satisfies Partial<Crypto>;
}

interface Renewal extends Pick<Verifier, 'verify'> {
  under(message: Uint8Array): Uint8Array;
}

const renewals = new WeakMap<Verifier['verify'], Map<string, Renewal>>();

/** One for all nodes and their lives: they share the work that they do with the same function. */
function renewalOf(verify: Verifier['verify'], name: string): Renewal {
  const known = renewals.get(verify) ?? new Map<string, Renewal>();
  renewals.set(verify, known);
  if (!known.has(name)) {
    const under = alongWith(name);
    known.set(name, { under, verify: (key, message, proof) => verify(key, under(message), proof) });
  }
  return known.get(name)!;
}

/** The same bytes for the same message, so that its ideal signatures are worked out once. */
function alongWith(name: string): (message: Uint8Array) => Uint8Array {
  const head = new TextEncoder().encode(name);
  const known = new WeakMap<Uint8Array, Uint8Array>();
  return (message) => {
    let both = known.get(message);
    if (both === undefined) {
      both = new Uint8Array(head.length + message.length);
      both.set(head);
      both.set(message, head.length);
      known.set(message, both);
    }
    return both;
  };
}
