import type { Promises } from '@qflow/core';
import type { Naming } from '../system/naming.ts';
import { Deliveries, type Subscriber } from './deliveries.ts';

/** The state that one client needs to carry operations out. */
export interface Context {
  readonly naming: Naming;
  readonly promises: Pick<Promises, 'isolation' | 'delivery' | 'ordered'>;
  readonly subscriber: Subscriber;
  /** By the key of a block: the hash that the system has given it. */
  readonly hashes: Map<string, string>;
}

/** Each cluster has its own naming. */
const ofClusters = new WeakMap<Naming, { readonly deliveries: Deliveries; readonly hashes: Context['hashes'] }>();

/** @param node the index of the client's own node */
export function contextFor(naming: Naming, node: number, promises: Context['promises'] = {}): Context {
  const shared = ofClusters.get(naming) ?? { deliveries: new Deliveries(), hashes: new Map() };
  ofClusters.set(naming, shared);
  const subscriber = shared.deliveries.subscriberAt(node, promises.delivery === 'exactly-once');
  return { naming, promises, subscriber, hashes: shared.hashes };
}
