import type { ProcessIdentity } from '@qflow/core';
import { markVariable } from './marks.ts';
import type { KernelView } from './process-table.ts';
import { processTable } from './process-tables/of-this-machine.ts';
import { tagOf } from './tags.ts';

/** The members of each tree at its last scan: a child stays a member when its parent exits. */
const lastSeen = new Map<string, readonly KernelView[]>();

const keyOf = ({ pid, startTime, reach }: ProcessIdentity): string => `${pid} ${startTime} ${reach}`;

export const isLiving = ({ letter }: KernelView): boolean => !'ZXx'.includes(letter);

export const oldestFirst = (one: KernelView, other: KernelView): number =>
  Number(one.startTime) - Number(other.startTime) || one.pid - other.pid;

/** The living processes that descend from `root`, itself included, oldest first. */
export function scanTree(root: ProcessIdentity, all: readonly KernelView[]): readonly KernelView[] {
  const known = [root, ...(lastSeen.get(keyOf(root)) ?? [])];
  const isKnown = (view: KernelView): boolean =>
    known.some(({ pid, startTime }) => pid === view.pid && startTime === view.startTime);
  const isTagged = (view: KernelView): boolean => root.tag !== undefined && tagOf(view.pid) === root.tag;

  const younger = all.filter(({ startTime }) => Number(startTime) >= Number(root.startTime));
  const members = new Set([...younger.filter((view) => isKnown(view) || isTagged(view)), ...groupOf(root, all)]);
  // The loop also visits the members that it adds.
  for (const { pid } of members) {
    for (const child of younger.filter(({ parent }) => parent === pid)) members.add(child);
  }

  const living = [...members].filter(isLiving).sort(oldestFirst);
  if (living.length > 0) lastSeen.set(keyOf(root), living);
  else lastSeen.delete(keyOf(root));
  return living;
}

/** The members of the last scan that still live, as they are now. Far cheaper than a scan, and blind to new processes. */
export const knownMembers = (root: ProcessIdentity): readonly KernelView[] =>
  (lastSeen.get(keyOf(root)) ?? [root]).flatMap(({ pid, startTime }) => {
    const view = processTable.view(pid);
    return view?.startTime === startTime && isLiving(view) ? [view] : [];
  });

function groupOf({ pid, startTime, reach }: ProcessIdentity, all: readonly KernelView[]): readonly KernelView[] {
  if (reach !== 'group') return [];
  const group = all.filter((view) => view.group === pid);
  const leader = all.find((view) => view.pid === pid);
  // Without its leader, the number may name another group by now. One member with a mark vouches for all.
  const isOurs =
    leader === undefined
      ? group.some((view) => processTable.variableOf(view.pid, markVariable) !== undefined)
      : leader.startTime === startTime;
  return isOurs ? group : [];
}
