import { type Mismatch, pairsIn } from '../effects/compare.ts';
import { type NoiseKind, noiseAmong } from '../effects/noise.ts';
import { type Alarm, brokenReadIn, type RuleName, shownByReads } from './alarm.ts';
import { type CheckName, checks, NEW_CASES } from './check-table.ts';
import type { Sighting } from './findings/sighting.ts';
import { ruleOf, rules } from './rules/catalogue.ts';

// Only this file decides whether a finding fails the run. Its level follows from its consequence, and changes no exit code by itself.

/** Whether the check of a rule only warns. The oracles use this to choose the gravest of their alarms. */
export const onlyWarns = (rule: RuleName): boolean => 'onlyWarns' in checks[rules[rule].check];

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

export const isFailure = (alarm: Alarm): boolean => !onlyWarns(alarm.rule) && noiseOf(alarm) === undefined;

const guessesIn = ({ requests = [] }: Sighting): readonly string[] => [
  ...new Set(requests.flatMap(({ guessedAs }) => guessedAs ?? [])),
];

/** Before `accept` and the baseline file. */
export const fails = (sighting: Sighting): boolean =>
  !sighting.isNew && guessesIn(sighting).length === 0 && isFailure(sighting.alarm);

/** Noise stays with the check of its rule, since users' files hold its id. */
export const checkNameOf = ({ isNew, alarm }: Sighting): CheckName => (isNew ? NEW_CASES : rules[alarm.rule].check);

/** The reason why a finding only warns, although its rule fails. */
export function whyLowered(sighting: Sighting): string | undefined {
  const { isNew, alarm } = sighting;
  const flags = guessesIn(sighting).map((name) => `--entry ${name}`);
  if (flags.length > 0)
    return `The tool has guessed this entry, so it gets no faults and only warns. If its callers hold no lock, add: ${flags.join(' ')}`;
  if (onlyWarns(alarm.rule) || noiseOf(alarm) !== undefined || !isNew) return undefined;
  return 'Only a warning, since earlier versions ran no such case here. --fail-on error fails the run on it.';
}
