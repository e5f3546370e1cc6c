import type { ExperimentResult } from '@qflow/core';
import { isRecovery } from './afterwards.ts';

/** Something that was measured, beside what it was allowed to be. */
export interface Bound {
  readonly what: string;
  readonly unit: 'ms' | 'share';
  /** Null: beyond the bound, and nobody knows how far. */
  readonly measured: number | null;
  readonly allowed: number;
  readonly isKept: boolean;
}

/** What each timed check measured, and where in its evidence: it stands beside `withinMs` there. */
const timed: Readonly<Record<string, readonly [what: string, field: string]>> = {
  recovered: ['served again', 'recoveredMs'],
  'serves-within-tolerance': ['served under faults', 'servedAfterMs'],
  'flows-complete': ['longest flow', 'longestMs'],
  'consensus-not-starved': ['longest wait for a decision', 'longestMs'],
  'locks-come-free': ['longest wait for a lock', 'longestMs'],
};

/** Every figure of an experiment that has a bound. */
export function boundsOf({ checks, liveness }: ExperimentResult): readonly Bound[] {
  return checks.flatMap(({ name, verdict, evidence }): readonly Bound[] => {
    const found = evidence as readonly Readonly<Record<string, number | undefined>>[];
    if (isRecovery(name) && liveness !== undefined && verdict !== 'inconclusive') {
      const measured = found[0]?.tookMs ?? null;
      return [{ what: 'back to normal', unit: 'ms', measured, allowed: liveness.withinMs, isKept: verdict === 'pass' }];
    }
    if (verdict !== 'pass') return [];
    if (name === 'available' && found[0]?.needed !== undefined) {
      const [{ share = null, needed }] = found as readonly [{ readonly share?: number; readonly needed: number }];
      return [{ what: 'served at all', unit: 'share', measured: share, allowed: needed, isKept: true }];
    }
    const [what, field] = timed[name] ?? [];
    if (what === undefined || field === undefined) return [];
    const all = found.flatMap((each): readonly Bound[] => {
      const { [field]: measured, withinMs: allowed } = each;
      return measured === undefined || allowed === undefined
        ? []
        : [{ what, unit: 'ms', measured, allowed, isKept: true }];
    });
    return all.sort((one, other) => strain(other) - strain(one)).slice(0, 1);
  });
}

/** Of each kind the one that came closest to its bound, or went beyond it. */
export function tightestOf(details: readonly ExperimentResult[]): readonly Bound[] {
  const tightest = new Map<string, Bound>();
  for (const bound of details.flatMap(boundsOf)) {
    const known = tightest.get(bound.what);
    if (known === undefined || strain(bound) > strain(known)) tightest.set(bound.what, bound);
  }
  return [...tightest.values()];
}

/** How much of what was allowed was used up. */
function strain({ unit, measured, allowed, isKept }: Bound): number {
  if (!isKept || measured === null) return Number.POSITIVE_INFINITY;
  return unit === 'ms' ? measured / allowed : allowed / measured;
}
