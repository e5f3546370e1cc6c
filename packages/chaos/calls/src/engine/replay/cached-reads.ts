import { groupsOf } from '@qflow/core';
import { keysChangedBy, keysReadBy } from '../../instruments/trace/caches.ts';
import type { Exchange, Write } from '../../plan/model/exchange.ts';
import type { Replayable } from './replayable.ts';

/** For each path. */
const MOST_READS = 2;

/** The nearest reads that look into a cache under a key that this write changes. They may query no table at all. */
export function cachedReadsOf({ traffic, paths }: Replayable, write: Write) {
  const changed = write.calls.flatMap(keysChangedBy);
  const keysOf = ({ calls }: Exchange) => calls.flatMap(keysReadBy).filter((key) => changed.includes(key));
  const reads = traffic.exchanges
    .filter((one) => traffic.isRead(one) && !traffic.endpointOf(one) && !paths.isSkipped(one))
    .filter((one) => keysOf(one).length > 0)
    .sort((one, other) => Math.abs(one.place - write.place) - Math.abs(other.place - write.place));
  return groupsOf(reads, ({ endpoint }) => endpoint)
    .slice(0, MOST_READS)
    .map(([read]) => ({ read, keys: keysOf(read) }));
}
