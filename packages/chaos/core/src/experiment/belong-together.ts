import { harmNamed } from '../cluster/harms/table.ts';
import type { TimelineEntry } from './timeline.ts';

/** Whether a fault at the nodes of another one may come beside an earlier one. Whoever names nodes knows what comes together. */
export function belongTogether(earlier: TimelineEntry, later: TimelineEntry): boolean {
  const { name, needs, nodes: selection } = later.fault;
  const { label, fault } = earlier;
  if (typeof selection !== 'object' || !('sameAs' in selection)) return true;
  // A harm that lasts has one level at a node: whichever ended first would end both.
  const endTogether = earlier.lastsMs === undefined && later.lastsMs === undefined;
  const hasLevel = (need: string): boolean => 'level' in (harmNamed(need, fault.extension?.capabilities) ?? {});
  const isAlike = fault.name === name || fault.needs.some((need) => needs.includes(need) && hasLevel(need));
  if (isAlike && fault.proveHealed !== undefined && !endTogether) return false;
  // Whichever ended first would start the node that the other one has killed.
  if ([needs, fault.needs].every((some) => some.includes('processes.restart'))) return false;
  const { nodes } = fault;
  return (
    label === selection.sameAs || (typeof nodes === 'object' && 'sameAs' in nodes && nodes.sameAs === selection.sameAs)
  );
}
