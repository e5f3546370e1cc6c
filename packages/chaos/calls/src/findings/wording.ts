import type { CaseDifference } from '@qflow/core';
import { type Alarm, brokenReadIn, shownByReads } from '../cases/violation.ts';
import {
  differencesOf,
  isStored,
  type LinePair,
  mismatchOf,
  pairsIn,
  subjectsOf,
} from '../instruments/effects/compare.ts';
import { ruleOf } from './rules/catalogue.ts';

/** Follows the attempt's `event` and a colon. */
export function sentenceOf(alarm: Alarm): string {
  const openings = { retried: 'after a retry, ', afterwards: 'afterwards ' };
  const written = ofErrorPath(alarm);
  const broken = alarm.rule === 'no-recovery' ? undefined : brokenReadIn(alarm);
  return [
    `${alarm.when === undefined ? '' : openings[alarm.when]}${ruleOf(alarm).sentence(alarm, sentenceOf)}`,
    ...(written.length > 0 ? [`its error path has written ${subjectsOf(mismatchOf(written))}`] : []),
    ...(broken ? [`afterwards ${broken.name} gets ${broken.status || 'no response'}`] : []),
  ].join('; ');
}

/** Such a row may be a job that repairs the rest later, which only the reader can tell. */
const ofErrorPath = ({ rule, effect }: Alarm): readonly LinePair[] =>
  rule === 'minor-difference' || effect?.after === 'race'
    ? []
    : (effect?.differences.minor.flatMap(({ pair, excuse }) =>
        excuse === 'error-path' && isStored(pair) ? [pair] : [],
      ) ?? []);

export function differencesIn(alarm: Alarm): readonly CaseDifference[] {
  if (alarm.rule === 'unrepeated' || alarm.rule === 'repaired-by-command') return differencesIn(alarm.failure);
  const ofState =
    alarm.mismatch === undefined
      ? []
      : differencesOf(mismatchOf([...pairsIn(alarm.mismatch), ...shownByReads(alarm), ...ofErrorPath(alarm)]));
  if (!('loser' in alarm) || alarm.expected === alarm.status) return ofState;
  const { loser, expected, status } = alarm;
  return [{ subject: `the response to ${loser}`, expected: String(expected), found: String(status) }, ...ofState];
}
