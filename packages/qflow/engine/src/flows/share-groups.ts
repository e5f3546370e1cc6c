import { hex } from '../consensus/digest.ts';
import type { Group, Work } from './executor-state.ts';
import type { LegShare } from './leg-message.ts';

/** How many different things one executor may say of one leg. */
const greatestClaims = 8;

/** What tells claims apart. */
export const keyOf = ({ type, claim, steps, digest }: Pick<LegShare, 'type' | 'claim' | 'steps' | 'digest'>): string =>
  `${type} ${claim} ${steps} ${hex(digest)}`;

export function countShare(work: Work, share: LegShare): void {
  const { index } = share.share;
  const key = keyOf(share);
  const saidBy = [...work.groups.values()].filter(({ shares }) => shares.has(index)).length;
  const group: Group = work.groups.get(key) ?? { shares: new Map(), ...share };
  if (!work.accused.has(index) && (group.shares.has(index) || saidBy < greatestClaims)) {
    group.shares.set(index, share.share);
    work.groups.set(key, group);
  }
}

/** Executors that were heard, and those of them who do not say what most say: each of them is one too few. */
export function surplusOf(work: Work): number {
  const heard = new Set<number>();
  let agreeing = 0;
  for (const { shares } of work.groups.values()) {
    agreeing = Math.max(agreeing, shares.size);
    for (const index of shares.keys()) {
      heard.add(index);
    }
  }
  return heard.size - agreeing;
}
