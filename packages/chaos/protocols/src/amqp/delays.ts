import { remember } from '../sql/session.ts';
import { type Method, shortString } from './frames.ts';
import { nameOf, routeOf } from './shape.ts';

/** A queue with both keeps each message for a time, and then passes it on. */
const DELAYING = ['x-message-ttl', 'x-dead-letter-exchange'].map(shortString);

/** For all connections under one tap, since a worker may declare the queues of a publisher. */
const known = new WeakMap<object, Map<string, string>>();

/** Follows declarations and bindings. */
export function noteDelays(scope: object, { name, strings: [queue = '', ...route], table }: Method): void {
  const queues = known.get(scope) ?? new Map<string, string>();
  known.set(scope, queues);
  const own = nameOf(queue);
  if (name === 'queue.declare' && DELAYING.every((key) => table.includes(key))) remember(queues, own, own);
  if (name === 'queue.bind' && queues.has(own)) remember(queues, routeOf(route), own);
}

/** The queue that delays the messages of this route. Bindings with patterns are not followed. */
export const delayingQueueOf = (scope: object, route: string): string | undefined => known.get(scope)?.get(route);
