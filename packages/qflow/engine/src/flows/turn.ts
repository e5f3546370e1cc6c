import type { NodeIndex } from '@qflow/ports';
import { dueAt } from './due.ts';
import type { Executor, Work } from './executor-state.ts';
import { surplusOf } from './share-groups.ts';

export type Turn =
  | { readonly acts: false }
  /** `replaced`: what it takes over for; null for one whose turn it was from the first. */
  | {
      readonly acts: true;
      readonly replaced: { readonly from: NodeIndex; readonly why: 'suspicion' | 'timeout' | 'disagreement' } | null;
    };

/**
 * Whether this node is to run the leg now. The first f + 1 of the order begin; one more for each whose link is lost,
 * for each time that the leg has had, and for each whose share agrees with none. Every node judges by what it sees: two
 * that see otherwise cost time, and the certificate is the same.
 */
export function turnOf(executor: Executor, work: Work): Turn {
  const { connected, configuration, faults, rules } = executor;
  if (executor.sitsOut(configuration.self)) {
    return { acts: false };
  }
  // One that came out of quarantine meanwhile stands behind all others.
  const place = work.order.indexOf(configuration.self);
  const before = place < 0 ? work.order : work.order.slice(0, place);
  const suspected = rules.takesOver('suspicion') ? before.filter((node) => !connected.has(node)) : [];
  const surplus = rules.takesOver('disagreement') ? surplusOf(work) : 0;
  const late = rules.takesOver('timeout') && !isLaden(executor) ? timesOf(executor, work) : 0;

  if (rules.handsIn === 'by-one-some-day' && [...work.groups.values()].some(({ shares }) => shares.size > faults)) {
    return { acts: false };
  }
  if (before.length <= faults) {
    return { acts: true, replaced: null };
  }
  const silent = before.filter((node) => ![...work.groups.values()].some(({ shares }) => shares.has(node)));
  const standing = before.length - suspected.length;
  const [first = configuration.self] = silent;
  if (standing <= faults) {
    return { acts: true, replaced: { from: suspected[0] ?? first, why: 'suspicion' } };
  }
  if (standing <= faults + surplus) {
    return { acts: true, replaced: { from: first, why: 'disagreement' } };
  }
  return standing <= faults + surplus + late
    ? { acts: true, replaced: { from: first, why: 'timeout' } }
    : { acts: false };
}

/** When the leg will have had its time once more: then one more is asked. */
export const nextTurnMs = (executor: Executor, work: Work): number =>
  isLaden(executor)
    ? executor.nowMs + executor.currentTimeoutMs
    : dueAt(work) + (2 ** (timesOf(executor, work) + 1) - 1) * executor.currentTimeoutMs;

/**
 * How often the leg has had its time, each twice as long as the one before: a cluster that is slow because it has too much to
 * do must not do everything twice. A node that is laden itself takes nothing over for being late.
 */
const timesOf = ({ nowMs, currentTimeoutMs }: Executor, work: Work): number =>
  Math.max(0, Math.floor(Math.log2((nowMs - dueAt(work)) / currentTimeoutMs + 1)));

/** Runs under way at one node from which on it is no help to others. */
const ladenRuns = 16;

const isLaden = ({ underWay }: Executor): boolean => underWay >= ladenRuns;
