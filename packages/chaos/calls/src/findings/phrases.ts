import { linesIn } from '../instruments/effects/compare.ts';
import { spellingOf, withPlaceholders } from '../instruments/effects/names.ts';
import { isRace, operationsOf, type Sighting } from './occurrence.ts';
import { type WrongRows, wrongRowsIn } from './wrong-rows.ts';

const MOST_NAMES = 3;

function nameOf({ table, columns }: WrongRows, { alarm }: Sighting): string {
  if (columns.length !== 1) return withPlaceholders(table);
  const { fact } = linesIn(alarm.mismatch!).find((line) => line.fact.subject === table)!;
  return `${withPlaceholders(table)}.${spellingOf(fact, columns[0]!)}`;
}

/** The parts of a title. Baseline files and SARIF hold titles, so no part has a value of a row or a request. */
export function phrasesOf(sighting: Sighting) {
  const { point, requests } = sighting;
  const operations = operationsOf(sighting);
  const who = operations.join(' and ') || 'a request';
  const names = wrongRowsIn(sighting).map((rows) => nameOf(rows, sighting));
  const distinct = [...new Set(names)];
  const more = distinct.length > MOST_NAMES ? ` and ${distinct.length - MOST_NAMES} more` : '';
  const target = point?.writes[0] ?? point?.touches[0];
  const ofCall =
    point && `a call to ${point.dependency}${target === undefined ? '' : ` for ${withPlaceholders(target)}`} fails`;
  const noun = requests?.[0]?.lacksResponse ? 'call' : 'request';
  const race = `a race of ${operations.length === 1 ? `two ${noun}s of ` : ''}${who}`;
  return {
    who,
    subject: sighting.alarm.subject,
    both: operations.length === 1 ? `two concurrent ${noun}s of ${who}` : `in a race, both ${who}`,
    /** The operation alone where there is no race. */
    race: isRace(sighting) ? race : who,
    what: `${distinct.slice(0, MOST_NAMES).join(', ') || 'the item'}${more}`,
    failure:
      sighting.occasion ??
      (isRace(sighting)
        ? `${race} happens`
        : (ofCall ?? (requests ? `${who} is sent twice` : 'idle connections break'))),
  };
}

export type Phrases = ReturnType<typeof phrasesOf>;
