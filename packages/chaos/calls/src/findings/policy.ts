import { type Alarm, brokenReadIn, type RuleName, shownByReads, storedDifferences } from '../cases/violation.ts';
import { type Mismatch, pairsIn } from '../instruments/effects/compare.ts';
import { type NoiseKind, noiseAmong } from '../instruments/effects/noise.ts';
import { ruleOf, rules } from './rules/catalogue.ts';

// Only this file decides whether a finding is a note. Every other finding fails the run, whatever its source and its kind are.

/** Whether a rule describes no damage. The oracles use this to choose the gravest of their alarms. */
export const onlyWarns = (rule: RuleName): boolean => rules[rule].consequence === 'minor';

/** Undefined where the alarm is about data, or breaks a read. */
export function noiseOf(alarm: Alarm): NoiseKind | undefined {
  if (alarm.rule === 'unrepeated') return noiseOf(alarm.failure);
  if (brokenReadIn(alarm) !== undefined || shownByReads(alarm).length > 0) return undefined;
  const rule = ruleOf(alarm);
  const ways: readonly Mismatch[] = rule.mayBeNoise?.(alarm) ?? (rule.isOfData ? [alarm.mismatch!] : []);
  const kinds = ways.map((mismatch) => noiseAmong(pairsIn(mismatch)));
  return kinds.includes('stamp') ? 'stamp' : kinds.find(Boolean);
}

/** A stamp is no data, so a difference in stamps alone is no finding. */
export const isFinding = (alarm: Alarm): boolean => noiseOf(alarm) !== 'stamp' || alarm.rule === 'both-accepted';

/** Whether stored data that differs makes a read fail. */
export const breaksRead = (alarm: Alarm): boolean =>
  brokenReadIn(alarm) !== undefined && storedDifferences(alarm).length > 0;

/** Whether an alarm is wrong data or an error, and so fails the run unless `accept` or the baseline file covers it. */
export function isFailure(alarm: Alarm): boolean {
  if (breaksRead(alarm)) return true;
  return !onlyWarns(alarm.rule) && !ruleOf(alarm).isNote?.(alarm) && noiseOf(alarm) === undefined;
}
