import type { FileDamage, Harm } from '@qflow/core';

export const blocksDamaged = {
  name: 'disks.damage-blocks',
  command: 'some of the files in <block directory of the node> removed, and others given the content of each other',
  undone: null,
} as const satisfies Harm;

/** Leaves no file as it is: of three one is removed, and the two others are swapped. */
export function damageTo(names: readonly string[]): FileDamage {
  const removed: string[] = [];
  const swapped: [string, string][] = [];
  const sorted = [...names].sort();
  for (let place = 0; place < sorted.length; place += 3) {
    const [first, second, third] = sorted.slice(place, place + 3) as [string, string?, string?];
    if (second === undefined) removed.push(first);
    else swapped.push([first, second]);
    if (third !== undefined) removed.push(third);
  }
  return { removed, swapped };
}
