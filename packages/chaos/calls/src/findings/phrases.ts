import type { CodePlace } from '@qflow/core';
import { linesIn } from '../instruments/effects/compare.ts';
import { spellingOf, withPlaceholders } from '../instruments/effects/names.ts';
import { CallNames } from './call-names.ts';
import { isRace, type Occurrence, operationsOf } from './occurrence.ts';
import { type WrongRows, wrongRowsIn } from './wrong-rows.ts';

const MOST_NAMES = 3;

function nameOf({ table, columns }: WrongRows, { violation }: Occurrence): string {
  const [column, ...others] = columns;
  const line = violation.mismatch && linesIn(violation.mismatch).find(({ fact }) => fact.subject === table);
  if (column === undefined || others.length > 0 || line === undefined) return withPlaceholders(table);
  return `${withPlaceholders(table)}.${spellingOf(line.fact, column)}`;
}

/** The parts of a title. Baseline files and SARIF hold titles, so no part has a value of a row or a request. */
export function phrasesOf(occurrence: Occurrence, places: readonly CodePlace[] = []) {
  const { point, requests } = occurrence;
  const operations = operationsOf(occurrence);
  const who = operations.join(' and ') || 'a request';
  const names = wrongRowsIn(occurrence).map((rows) => nameOf(rows, occurrence));
  const distinct = [...new Set(names)];
  const more = distinct.length > MOST_NAMES ? ` and ${distinct.length - MOST_NAMES} more` : '';
  const target = point?.writes[0] ?? point?.touches[0];
  const ofCall =
    point && `a call to ${point.dependency}${target === undefined ? '' : ` for ${withPlaceholders(target)}`} fails`;
  const noun = requests?.[0]?.lacksResponse ? 'call' : 'request';
  const race = `a race of ${operations.length === 1 ? `two ${noun}s of ` : ''}${who}`;
  return {
    /** Not for titles, which hold no line. */
    calls: new CallNames(places),
    who,
    subject: occurrence.violation.subject,
    both: operations.length === 1 ? `two concurrent ${noun}s of ${who}` : `in a race, both ${who}`,
    /** The operation alone where there is no race. */
    race: isRace(occurrence) ? race : who,
    what: `${distinct.slice(0, MOST_NAMES).join(', ') || 'the item'}${more}`,
    failure:
      occurrence.occasion ??
      (isRace(occurrence)
        ? `${race} happens`
        : (ofCall ?? (requests ? `${who} is sent twice` : 'idle connections break'))),
  };
}

export type Phrases = ReturnType<typeof phrasesOf>;
