import { withPlaceholders } from '../../instruments/effects/names.ts';
import { type Occurrence, operationsOf } from '../occurrence.ts';
import type { Phrases } from '../phrases.ts';
import { atEach } from '../pieces.ts';
import { adviceOnRace, ONE_AT_A_TIME } from '../race-advice.ts';
import { stoppingTableIn } from '../second-effect.ts';
import { conditionOf } from '../traits.ts';
import { wrongRowsIn } from '../wrong-rows.ts';
import type { Diagnosis, Rule } from './rule.ts';

type OfRefusal = Occurrence<'both-accepted' | 'deleted-twice'>;

export const bothAccepted: Rule<'both-accepted'> = {
  check: 'serial-order',
  title,
  sentence: ({ loser, isOtherAccepted, expected, status }) =>
    `${isOtherAccepted ? 'both were' : `${loser} was`} acknowledged, although one after the other ${loser} ${expected === status ? 'is refused' : `gets ${expected}`}`,
  cure: ONE_AT_A_TIME,
  diagnose,
  traits: (occurrence) => [...traitsOfRefusal(occurrence), ...(occurrence.violation.isDataRight ? ['right data'] : [])],
  damage: damageOfRefusal,
};

function title({ both }: Phrases): string {
  return `${both} succeed, although only one may`;
}

function diagnose(occurrence: Occurrence<'both-accepted'>, phrases: Phrases): Partial<Diagnosis> {
  const { violation } = occurrence;
  const { isDataRight, lost, returnsRow } = violation.besideNoise ?? violation;
  if (isDataRight && returnsRow)
    return {
      title: `${phrases.both} get the content of a row that only one may take`,
      cure: 'Read and delete the row in one statement, as with DELETE … RETURNING, or lock it first.',
    };
  if (isDataRight)
    return {
      title: `${phrases.both} succeed, and the data is right`,
      cure: 'If a success grants something, such as an admission, put the condition into the write, and respond by the number of rows affected.',
    };
  const fix = { cure: adviceOnRace(occurrence, phrases.calls) };
  const [write] = lost;
  if (write !== undefined) return { title: `${title(phrases)}, and lose a write of ${write.subject}`, ...fix };
  const checked = stoppingTableIn(occurrence);
  if (checked !== undefined)
    return { title: `${title(phrases)} pass the check of ${withPlaceholders(checked)}`, ...fix };
  const rows = violation.besideNoise === undefined ? wrongRowsIn(occurrence) : [];
  if (rows.length === 0) return fix;
  const end = rows.every(({ kind }) => kind === 'extra')
    ? `write ${phrases.what} once too often`
    : `leave a wrong state of ${phrases.what}`;
  return { title: `${title(phrases)}, and ${end}`, ...fix };
}

/** The damage is all that the second request writes, so it tells nothing. */
export function traitsOfRefusal(occurrence: OfRefusal): readonly string[] {
  const { expected, loser } = occurrence.violation;
  return [...operationsOf(occurrence), String(expected), ...conditionOf(occurrence, Number(loser === 'B'))];
}

export function damageOfRefusal(occurrence: OfRefusal) {
  const [table, column] = conditionOf(occurrence, Number(occurrence.violation.loser === 'B'));
  return atEach(occurrence, { kind: 'extra success', ...(table && { table }), ...(column && { columns: [column] }) });
}
