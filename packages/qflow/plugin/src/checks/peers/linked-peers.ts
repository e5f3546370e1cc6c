import { type History, isNodeEvent } from '@qflow/checkers';
import { field } from '../field.ts';

/** The peers, by index, that a node had links to at that time, as it said itself in the life that it had then. */
export function linkedPeers({ events }: History, node: string, atNs: number): ReadonlySet<unknown> {
  const linked = new Set<unknown>();
  for (const event of events.filter(isNodeEvent)) {
    if (event.time > atNs || event.node !== node) continue;
    if (event.event === 'started') linked.clear();
    if (event.event === 'peer-connected') linked.add(field(event, 'peer'));
    if (event.event === 'peer-disconnected') linked.delete(field(event, 'peer'));
  }
  return linked;
}
