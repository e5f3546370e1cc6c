/**
 * Judges a race in which both requests succeed, and which leaves the data of one alone.
 *
 * A double click on "remove" deletes the row once, and both clicks get their redirect. That harms nobody. But two scans of one ticket
 * also leave the data of one, and admit two people. So a second success is harmless only if it deletes a row or finds the row that it
 * would add, and hands out no token, no cookie and no content of the deleted row.
 */

import type { SecondSuccess } from '../../cases/violation.ts';
import { isNumber } from '../../instruments/effects/amounts.ts';
import { isRead, storedIn } from '../../instruments/effects/compare.ts';
import { type Fact, STATUS, STEP } from '../../instruments/effects/facts.ts';
import type { Line } from '../../instruments/effects/masks.ts';
import { noiseIn } from '../../instruments/effects/noise.ts';
import { isSent, isWrittenBy } from '../../instruments/effects/roles.ts';
import { findsNothing } from '../../instruments/effects/status.ts';
import type { Call } from '../../instruments/trace/call.ts';
import type { Grader } from '../grader.ts';
import type { Ending, Expected } from '../record.ts';
import { amountsIn } from './amounts.ts';
import { haveOwnCodes } from './own-codes.ts';

/** A shorter text may stand in a page by chance. */
const LEAST_IN_PAGE = 8;

type Sound = Pick<Expected, 'requests' | 'endings'>;

const writesOf = (fact: Fact, { calls = [] }: Ending, counts = (_: Call) => true): number =>
  calls.filter((call) => call.kind === 'write' && isWrittenBy(fact, call) && counts(call)).length;

/** An insert that has met its row changes nothing, or is refused. */
const hasEffect = ({ isEmpty, outcome }: Call): boolean => outcome === 'ok' && !isEmpty;

/** A second write of this may grant or lose something: a changed session, a call to another service, or a number in an upsert. */
function isEdit({ fact }: Line): boolean {
  // A deletion also clears the references to its row.
  const isCleared = [...fact.fields.values()].every((values) => values.join() === 'null');
  if (fact.kind === 'changed') return !isCleared;
  return fact.kind === 'added' && (isSent(fact) || amountsIn(fact).length > 0);
}

export const handsOutData = (race: Ending, sound: Sound): boolean =>
  race.replies.some((reply) => reply?.hasToken) || haveOwnCodes(race, sound.endings) || returnsDeletedRow(race, sound);

const valuesOf = ({ fields }: Fact): readonly string[] =>
  [...fields].flatMap(([path, values]) => (path === STATUS ? [] : values));

/** Whether both callers have got the content of a row that the race deletes. A value that reads show without that row is not its content. */
function returnsDeletedRow({ replies, responses, lines }: Ending, { requests, endings }: Sound): boolean {
  const sent = replies.map((reply) => reply?.request ?? '').join();
  const bodies = responses.filter(isRead).map(({ fact }) => valuesOf(fact));
  const shown = endings
    .filter(({ order }) => order.length === 2)
    .flatMap((ending) => ending.lines.filter(isRead).flatMap(({ fact }) => valuesOf(fact)));
  const isReturned = (value: string): boolean =>
    bodies.filter((values) => values.includes(value)).length > 1 ||
    (value.length >= LEAST_IN_PAGE && replies.every((reply) => reply?.page?.includes(value)));
  return lines.some(({ fact: { kind, before = new Map(), keys = [] } }) => {
    const [own] = keys.filter(isNumber);
    // HTTP lets a DELETE answer with the resource that its caller has named.
    const isNamed = own === undefined || sent.match(/\d+/g)?.includes(own);
    if (kind !== 'removed' || (isNamed && requests.every((one) => one === 'delete'))) return false;
    const isKnown = (value: string): boolean => keys.includes(value) || shown.includes(value) || sent.includes(value);
    return [...before.values()].flat().some((value) => isContent(value) && !isKnown(value) && isReturned(value));
  });
}

/** Any response may have an id, a time, a flag or a count of one. */
const isContent = (value: string): boolean =>
  isNumber(value) ? Math.abs(Number(value)) > 1 : !/^(⟦[^⟧]*⟧|null|true|false|)$/.test(value);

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
      .filter(({ fields }) => [...fields].some(([, text]) => text.startsWith(STEP)))
      .filter((line) => isWrittenTwice(line)),
  ];
  // A store that is not read may hold anything.
  const isDataRight = stored.length > 0 && alone.length > 1 && lost.length === 0;

  const isRow = ({ fact }: Line): boolean => fact.kind === 'added' || fact.kind === 'removed';
  const own = stored.filter((line) => noiseIn([undefined, line]) === undefined);
  const edits = own
    .filter(isEdit)
    .filter((line) => isWrittenTwice(line, line.fact.kind === 'added' ? hasEffect : undefined));
  // HTTP promises that a DELETE may be repeated, also where it only marks its row.
  const onlyDeletesOrFinds = requests.every((one) => one === 'delete') || (own.some(isRow) && edits.length === 0);
  // A description that names the 404 as a refusal counts on it.
  const isRefusalPromised = endings.some(({ replies }) =>
    replies.some((reply) => findsNothing(reply) && reply?.outcome === 'refused'),
  );
  return {
    lost: lost.map(({ fact }) => fact),
    isDataRight,
    returnsRow: returnsDeletedRow(race, { requests, endings }),
    isHarmless: isDataRight && onlyDeletesOrFinds && !handsOutData(race, { requests, endings }) && !isRefusalPromised,
  };
}
