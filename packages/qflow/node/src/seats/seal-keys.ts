import type { Seat, Seats } from '@qflow/engine';
import type { Verifier } from '@qflow/ports';
import { type ClusterKeys, clusterVerifier } from '../crypto/cluster-crypto.ts';
import { seatsVerifier } from '../crypto/multi-signature.ts';
import type { SeatKey } from '../crypto/seat-key.ts';

/** The keys of those who sit, by those of the genesis where nobody has come since. */
export function sealKeysOf(first: ClusterKeys, seats: Seats): readonly SeatKey[] {
  // Dealt shares are as good as keys of their own once others come.
  const known: readonly SeatKey[] =
    'seats' in first ? first.seats : first.quorum.shares.map((seal) => ({ seal, possession: null }));
  return seats.map((seat, index) => (seat === null ? known[index]! : sealKeyOf(seat)));
}

export const sealKeyOf = ({ seal, possession }: Seat): SeatKey => ({
  seal: Buffer.from(seal).toString('hex'),
  possession: Buffer.from(possession).toString('hex'),
});

/** Checks what these signed together. @throws RangeError when a key does not prove itself */
export const verifierOf = (first: ClusterKeys, seats: Seats): Verifier =>
  isFirst(seats) ? clusterVerifier(first) : seatsVerifier(sealKeysOf(first, seats));

/** Whether nobody has come since the genesis. */
export const isFirst = (seats: Seats): boolean => seats.every((seat) => seat === null);
