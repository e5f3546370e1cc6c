import type { Crypto, NodeIndex, Verifier } from '@qflow/ports';
import type { DealtClusterKeys, SecretShares } from './deal-keys.ts';
import { seatsCrypto, seatsVerifier, seatsWatcher } from './multi-signature.ts';
import type { SeatKey } from './seat-key.ts';
import { dealtVerifier, dealtWatcher, thresholdCrypto } from './threshold-crypto.ts';

/** What anyone may know of a cluster's keys: those that its validators made, or those that a dealer made. */
export type ClusterKeys = { readonly seats: readonly SeatKey[] } | DealtClusterKeys;

/** The secret part of one validator, for keys of the same make. */
export type SecretKeys = { readonly seal: string } | SecretShares;

/** Checks what a cluster signed. @throws RangeError when a key does not prove itself */
export const clusterVerifier = (keys: ClusterKeys): Verifier =>
  'seats' in keys ? seatsVerifier(keys.seats) : dealtVerifier(keys);

/** Signs as validator `self` too. @throws RangeError when a key does not prove itself, or is of another make than the others */
export function clusterCrypto(keys: ClusterKeys, self: NodeIndex, secret: SecretKeys): Crypto {
  if ('seats' in keys && 'seal' in secret) {
    return seatsCrypto(keys.seats, self, secret.seal);
  }
  if ('quorum' in keys && 'quorum' in secret) {
    return thresholdCrypto(keys, self, secret);
  }
  throw new RangeError('The secret key is of another make than those of the cluster');
}

/** For a node without a seat: it checks and combines what others sign. @throws RangeError when a key does not prove itself */
export const clusterWatcher = (keys: ClusterKeys, self: NodeIndex): Crypto =>
  'seats' in keys ? seatsWatcher(keys.seats, self) : dealtWatcher(keys, self);
