import { brokenReadIn, type RuleName, shownByReads, storedDifferences, type Violation } from '../cases/violation.ts';
import { type Mismatch, pairsIn } from '../instruments/effects/compare.ts';
import { type NoiseKind, noiseAmong } from '../instruments/effects/noise.ts';
import { ruleOf, rules } from './rules/catalogue.ts';

// Only this file decides whether a finding is a note. Every other finding fails the run, whatever its source and its kind are.

/** Whether a rule describes no damage. The oracles use this to choose the gravest of their violations. */
export const onlyWarns = (rule: RuleName): boolean => rules[rule].consequence === 'minor';

/** Undefined where the violation is about data, or breaks a read. */
export function noiseOf(violation: Violation): NoiseKind | undefined {
  if (violation.rule === 'unrepeated') return noiseOf(violation.failure);
  if (brokenReadIn(violation) !== undefined || shownByReads(violation).length > 0) return undefined;
  const rule = ruleOf(violation);
  const ways: readonly Mismatch[] = rule.mayBeNoise?.(violation) ?? (rule.isOfData ? [violation.mismatch!] : []);
  const kinds = ways.map((mismatch) => noiseAmong(pairsIn(mismatch)));
  return kinds.includes('stamp') ? 'stamp' : kinds.find(Boolean);
}

/** A stamp is no data, so a difference in stamps alone is no finding. */
export const isFinding = (violation: Violation): boolean =>
  noiseOf(violation) !== 'stamp' || violation.rule === 'both-accepted';

/** Whether stored data that differs makes a read fail. */
export const breaksRead = (violation: Violation): boolean =>
  brokenReadIn(violation) !== undefined && storedDifferences(violation).length > 0;

/** Whether a violation is wrong data or an error, and so fails the run unless `accept` or the baseline file covers it. */
export function isFailure(violation: Violation): boolean {
  if (violation.withoutRowOf !== undefined) return false;
  if (breaksRead(violation)) return true;
  return !onlyWarns(violation.rule) && !ruleOf(violation).isNote?.(violation) && noiseOf(violation) === undefined;
}
