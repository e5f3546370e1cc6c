/**
 * Judges a race in which both requests succeed, and which leaves the data of one alone.
 *
 * A double click on "remove" deletes the row once, and both clicks get their redirect. That harms nobody. But two scans of one ticket
 * also leave the data of one, and admit two people. So a second success is harmless only if it deletes a row or finds the row that it
 * would add, and hands out no token or cookie.
 */
import type { SecondSuccess } from '../../cases/violation.ts';
import { storedIn } from '../../instruments/effects/compare.ts';
import { type Fact, isIdColumn, STEP } from '../../instruments/effects/facts.ts';
import type { Grader } from '../../instruments/effects/grader.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { isNamedCounter, isNamedNote } from '../../instruments/effects/names.ts';
import { noiseIn } from '../../instruments/effects/noise.ts';
import { isSent, isWrittenBy } from '../../instruments/effects/roles.ts';
import { findsNothing } from '../../instruments/effects/status.ts';
import type { Call } from '../../instruments/trace/call.ts';
import type { Ending, Expected } from './endings.ts';

const writesOf = (fact: Fact, { calls = [] }: Ending, counts = (_: Call) => true): number =>
  calls.filter((call) => call.kind === 'write' && isWrittenBy(fact, call) && counts(call)).length;

/** An insert that has met its row changes nothing, or is refused. */
const hasEffect = ({ isEmpty, outcome }: Call): boolean => outcome === 'ok' && !isEmpty;

/** A second write of this may grant or lose something: a changed session, a call to another service, or a number in an upsert. */
function isEdit({ fact }: Line): boolean {
  // A deletion also clears the references to its row.
  const isCleared = [...fact.fields.values()].every((values) => values.join() === 'null');
  if (isNamedCounter(fact) || (fact.kind === 'changed' && isCleared)) return false;
  const hasNumber = [...fact.fields].some(([path, values]) => !isIdColumn(path) && /^-?[\d.]+$/.test(values.join()));
  return fact.kind === 'changed' || (fact.kind === 'added' && (isSent(fact) || hasNumber));
}

export const handsOutToken = ({ replies }: Ending): boolean => replies.some((reply) => reply?.hasToken);

/** The data is right only if each request alone leaves it, and no number has been written twice, as by two debits from one old balance. */
export function judgeSecondSuccess(race: Ending, { endings, requests }: Expected, grader: Grader): SecondSuccess {
  const alone = endings.filter(({ order }) => order.length === 1);
  const stored = storedIn(race.lines);
  const isWrittenTwice = ({ fact }: Line, counts?: typeof hasEffect): boolean =>
    alone.every((one) => writesOf(fact, race, counts) > writesOf(fact, one, counts));
  const data = grader.grade(stored, []).missing;
  const lost = [
    ...alone.flatMap(({ lines }) => grader.grade(storedIn(lines), stored).missing),
    ...data
      .filter(({ fields }) => [...fields].some(([path, text]) => text.startsWith(STEP) && !isNamedNote(path)))
      .filter((line) => isWrittenTwice(line)),
  ];
  // A store that is not read may hold anything.
  const isDataRight = stored.length > 0 && alone.length > 1 && lost.length === 0;

  const isRow = ({ fact }: Line): boolean => fact.kind === 'added' || fact.kind === 'removed';
  const own = stored.filter((line) => noiseIn([undefined, line]) === undefined);
  const edits = own
    .filter(isEdit)
    .filter((line) => isWrittenTwice(line, line.fact.kind === 'added' ? hasEffect : undefined));
  // A deletion may only mark its row.
  const onlyDeletesOrFinds = requests.every((one) => one === 'delete') || (own.some(isRow) && edits.length === 0);
  // A description that names the 404 as a refusal counts on it.
  const isRefusalPromised = endings.some(({ replies }) =>
    replies.some((reply) => findsNothing(reply) && reply?.outcome === 'refused'),
  );
  return {
    lost: lost.map(({ fact }) => fact),
    isDataRight,
    isHarmless: isDataRight && onlyDeletesOrFinds && !handsOutToken(race) && !isRefusalPromised,
  };
}
