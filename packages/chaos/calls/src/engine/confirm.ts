import type { Attempt, Case } from '../cases/case.ts';
import type { Violation } from '../cases/violation.ts';
import { damageOf } from '../findings/damage.ts';
import { idOf } from '../findings/identity.ts';
import type { Occurrence } from '../findings/occurrence.ts';
import { occurrenceOf } from '../findings/occurrence.ts';
import { type Instruments, logDelayMsOf } from '../instruments/harness/instruments.ts';
import type { Sampler } from '../instruments/harness/sampler.ts';
import { WAITS } from '../instruments/trace/waits.ts';
import { followedUp } from '../judge/judge.ts';
import { isFailure } from '../judge/levels.ts';
import type { Verifier } from '../kinds/attempts/verifier.ts';

export type Timed = Attempt & { readonly time: number; readonly durationMs: number };

type Given = Pick<Instruments, 'run' | 'waits' | 'sandbox'> & { readonly sampler: Pick<Sampler, 'watch'> };
type Opened = Case & Pick<Occurrence, 'point'> & { readonly isOptional?: boolean };

/** Null: no try has met its call. An optional case gets one further try. */
async function reached({ run: { cluster }, waits }: Given, one: Opened): Promise<Timed | null> {
  for (const pauseMs of [0, ...WAITS.missedCall.pausesMs.slice(0, one.isOptional ? 1 : undefined)]) {
    await waits.sleep('missedCall', pauseMs);
    const time = cluster.clock.nowNs();
    const attempt = await one.attempt();
    if (attempt !== null) return { time, durationMs: (cluster.clock.nowNs() - time) / 1e6, ...attempt };
  }
  return null;
}

/**
 * Under a baseline file, the first attempt hardly waits for repairs. It counts only where the file covers all its violations, since only
 * an attempt shows which finding a case has. Forks have few references, so a long wait also gives way to more of those: a missing mask
 * looks like a stale read.
 */
export async function firstAttempt(
  context: Given & { readonly verifier?: Pick<Verifier, 'briefly'> },
  one: Opened,
  isCovered: (attempt: Attempt) => boolean,
): Promise<Timed | null> {
  const { run, verifier, sandbox } = context;
  const hasBaseline = run.baseline?.isUpdated === false;
  if (verifier === undefined || !(hasBaseline || sandbox?.forks)) return reached(context, one);
  const leastMs = hasBaseline ? 0 : WAITS.repair.leastMs;
  const { result, wasCutShort } = await verifier.briefly(() => reached(context, one), leastMs);
  if (!wasCutShort || (result !== null && result.violations.length > 0 && isCovered(result))) return result;
  if (sandbox?.forks) await one.relearn?.(true);
  return reached(context, one);
}

/**
 * Repeats a case that has shown a new violation, so that chance fails no run. Resolves with the attempt that counts.
 *
 * Suppose that a race leaves `updated_by = 7` where the references have 3. First the references run again: if they now differ in that
 * column too, a new mask hides it, and the case passes. Otherwise the violation counts once two of up to three attempts have it.
 * Last, one more reference shows that the runs without a fault are still as they were.
 */
export async function confirmed(context: Given, one: Opened, first: Timed): Promise<Timed | null> {
  const counted = await repeated(context, one, first);
  if (!counted?.violations.some((violation) => violation.mismatch !== undefined && isFailure(violation)))
    return counted;
  const hasLearnt = context.sampler.watch();
  await one.recheck?.();
  if (!hasLearnt()) return counted;
  const again = await reached(context, one);
  return again === null || again.violations.length === 0 ? again : repeated(context, one, again);
}

/** A new cause counts if two of up to three attempts have it. A failure that neither repeats nor is explained by new masks is a warning. */
async function repeated(context: Given, one: Opened, first: Timed): Promise<Timed | null> {
  const { clock } = context.run.cluster;
  const hasLearnt = context.sampler.watch();
  const hasMismatch = first.violations.some(({ mismatch }) => mismatch !== undefined);
  if (hasMismatch || first.violations.some(isFailure)) await one.relearn?.(hasMismatch);
  const sinceMs = (clock.nowNs() - first.time) / 1e6 - first.durationMs;
  if (sinceMs < logDelayMsOf(context)) await context.waits.sleep('log', logDelayMsOf(context) - sinceMs);
  const isExplained = ({ mismatch }: Violation): boolean => mismatch !== undefined && hasLearnt();
  const idsIn = (attempt: Timed) =>
    attempt.violations
      .map((violation) => occurrenceOf(one, attempt, violation))
      .map((own) => JSON.stringify([idOf(own), damageOf(own).filter(({ incidental }) => !incidental)]));
  const attempts = [first];
  let confirmed: Timed | null = null;
  for (let count = 0; count < 2; count++) {
    const next = await reached(context, one);
    if (next === null) return confirmed;
    const earlier = attempts.flatMap(({ violations }) => violations);
    const violations = next.violations.filter(({ rule }) => earlier.some((violation) => violation.rule === rule));
    const isRepeated =
      violations.some(isFailure) || (violations.length > 0 && ![...earlier, ...next.violations].some(isFailure));
    // A chance difference would give the finding another id or other damage, so a third attempt decides where two differ.
    const isSteady = idsIn({ ...next, violations }).every((id) => idsIn(first).includes(id));
    if (isRepeated) confirmed = { ...next, violations };
    if (isRepeated && isSteady) return confirmed;
    attempts.push(next);
  }
  if (confirmed !== null) return confirmed;
  const failureIn = (attempt: Timed) =>
    attempt.violations.find((violation) => isFailure(violation) && !(attempt === first && isExplained(violation)));
  const failed = attempts.find(failureIn);
  if (failed === undefined) return { ...first, violations: [] };
  const violation = failureIn(failed)!;
  return {
    ...failed,
    violations: [followedUp(violation, { end: 'unrepeated', attempts: attempts.length })],
  };
}
