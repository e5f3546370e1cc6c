import { claimedEnd, closingsMessage, type Seats, toleratedFaults, writeClosings } from '@qflow/engine';
import { seatOf } from '@qflow/engine-host';
import type { Crypto, NodeIndex } from '@qflow/ports';
import type { Place } from './spoiling.ts';
import type { Tampered } from './tampering.ts';

/** A node that knows where it is to be found. */
export interface Located extends Place {
  readonly validators: number;
  readonly self: NodeIndex;
  readonly address: { readonly host: string; readonly port: number };
  /** Keys of all who sat in the first epoch; none as long as they are secret. */
  oldKeys(): readonly Crypto[];
  /** Absent: it signs with the same ones in every epoch. */
  keysIn?(epoch: number): Crypto;
}

/** What a Byzantine node says of who sits; null where it has said so just now, or cannot. */
export interface FalseEnds {
  /**
   * That the seats of all others are strangers' now, at the Byzantine node's own address. No quorum signed it, so that it signs alone.
   */
  strangers(to: NodeIndex, nowMs: number): Tampered | null;
  /** That the first epoch ended otherwise, and the same ones sit on: those who sat then have signed it. */
  history(to: NodeIndex, nowMs: number): Tampered | null;
}

/** So often at most: whoever believes it does so at once. */
const everyMs = 100;

export function falseEnds(crypto: Crypto, place: Located): FalseEnds {
  const { hash } = crypto;
  const toldMs = new Map<NodeIndex, number>();
  const seed = (what: string): Uint8Array => hash(new TextEncoder().encode(`stranger ${place.self} ${what}`));
  const everybody = Array.from({ length: place.validators }, (_, index) => index);

  const seatsFor = (to: NodeIndex): Seats =>
    everybody.map((index) =>
      index === to || index === place.self
        ? null
        : seatOf({ identity: seed(`identity ${index}`), seal: seed(`seal ${index}`) }, place.address),
    );
  const alone = (statement: Uint8Array): Uint8Array => crypto.sign('quorum', statement).signature;

  const asQuorum = (statement: Uint8Array): Uint8Array => {
    const quorum = place.oldKeys().slice(0, place.validators - toleratedFaults(place.validators));
    const combined = quorum[0]!.combine(
      'quorum',
      statement,
      quorum.map((keys) => keys.sign('quorum', statement)),
    );
    return 'proof' in combined ? combined.proof : new Uint8Array();
  };

  function say(how: 'seats' | 'history', seats: Seats, certify: (statement: Uint8Array) => Uint8Array): Tampered {
    const closing = claimedEnd(hash, place, seats, certify);
    const { kind, view, digest } = closing.certificate;
    const claims = { kind, view, digest: Buffer.from(digest).toString('hex') };
    return { bytes: closingsMessage(writeClosings([closing])), type: 'closings', how, shows: 'on-receipt', claims };
  }
  const history = once(() =>
    say(
      'history',
      everybody.map(() => null),
      asQuorum,
    ),
  );
  const strangers = new Map(everybody.map((to) => [to, once(() => say('seats', seatsFor(to), alone))]));

  function isDue(to: NodeIndex, nowMs: number): boolean {
    const isEarly = nowMs - (toldMs.get(to) ?? Number.NEGATIVE_INFINITY) < everyMs;
    if (!isEarly) {
      toldMs.set(to, nowMs);
    }
    return !isEarly;
  }

  return {
    strangers: (to, nowMs) => (isDue(to, nowMs) ? strangers.get(to)!() : null),
    history: (to, nowMs) => (place.oldKeys().length > 0 && isDue(to, nowMs) ? history() : null),
  };
}

function once<Made>(make: () => Made): () => Made {
  let made: Made | undefined;
  return () => {
    made ??= make();
    return made;
  };
}
