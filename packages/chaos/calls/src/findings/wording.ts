import type { CaseDifference } from '@qflow/core';
import { brokenReadIn, shownByReads, type Violation } from '../cases/violation.ts';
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
export function sentenceOf(violation: Violation): string {
  const openings = { retried: 'after a retry, ', afterwards: 'afterwards ' };
  const written = ofErrorPath(violation);
  const broken = violation.rule === 'no-recovery' ? undefined : brokenReadIn(violation);
  return [
    `${violation.when === undefined ? '' : openings[violation.when]}${ruleOf(violation).sentence(violation, sentenceOf)}`,
    ...(written.length > 0 ? [`its error path has written ${subjectsOf(mismatchOf(written))}`] : []),
    ...(broken ? [`afterwards ${broken.name} gets ${broken.status || 'no response'}`] : []),
  ].join('; ');
}

/** Such a row may be a job that repairs the rest later, which only the reader can tell. */
const ofErrorPath = ({ rule, effect }: Violation): readonly LinePair[] =>
  rule === 'minor-difference' || effect?.after === 'race'
    ? []
    : (effect?.differences.minor.flatMap(({ pair, excuse }) =>
        excuse === 'error-path' && isStored(pair) ? [pair] : [],
      ) ?? []);

export function differencesIn(violation: Violation): readonly CaseDifference[] {
  if (violation.rule === 'unrepeated' || violation.rule === 'repaired-by-command')
    return differencesIn(violation.failure);
  const ofState =
    violation.mismatch === undefined
      ? []
      : differencesOf(
          mismatchOf([...pairsIn(violation.mismatch), ...shownByReads(violation), ...ofErrorPath(violation)]),
        );
  if (!('loser' in violation) || violation.expected === violation.status) return ofState;
  const { loser, expected, status } = violation;
  return [{ subject: `the response to ${loser}`, expected: String(expected), found: String(status) }, ...ofState];
}
