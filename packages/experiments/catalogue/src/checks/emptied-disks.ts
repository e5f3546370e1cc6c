import { type History, type HistoryEvent, isDeed, type Operation } from '@qflow/checkers';

/** The deed that takes everything from the disk of a node, or one of its logs, which may be the one that it answers from by itself. */
export function isEmptied(event: HistoryEvent, node: string): boolean {
  if (!isDeed(event) || event.phase !== 'invoked') return false;
  const value = (event.value ?? {}) as { readonly node?: unknown; readonly log?: unknown };
  return value.node === node && (event.f === 'disks.wipe' || (event.f === 'disks.flip' && value.log !== undefined));
}

/**
 * Whether the node that acknowledged an operation by itself has lost its disk since. It answers for what it has: emptied
 * before anybody else had it, the disk took it along.
 */
export function mayBeGone({ events }: History, { invocation, completion }: Operation): boolean {
  const node = completion?.node ?? invocation.node ?? '';
  return deedsIn(events).some((event) => event.index > invocation.index && isEmptied(event, node));
}

/** Checks ask for every operation, and few events are deeds. A history that is still written grows. */
const known = new WeakMap<History['events'], { readonly of: number; readonly deeds: History['events'] }>();

function deedsIn(events: History['events']): History['events'] {
  if (known.get(events)?.of !== events.length) known.set(events, { of: events.length, deeds: events.filter(isDeed) });
  return known.get(events)!.deeds;
}
