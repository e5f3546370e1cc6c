import { allPairsIn, brokenReadIn } from '../cases/violation.ts';
import {
  factOf,
  isRead,
  isStored,
  type LinePair,
  lineOf,
  linesIn,
  type Mismatch,
  mismatchOf,
  pairsIn,
  pathsIn,
} from '../instruments/effects/compare.ts';
import { isIdColumn, STATUS, STEP } from '../instruments/effects/facts.ts';
import { hasTime } from '../instruments/effects/generated.ts';
import { isNamedAmount, isNamedMessage, isNamedNote } from '../instruments/effects/guesses.ts';
import type { Line } from '../instruments/effects/masks.ts';
import { spellingOf, tableOf } from '../instruments/effects/names.ts';
import { isSent, isWrittenBy } from '../instruments/effects/roles.ts';
import { isAmong } from '../instruments/trace/call.ts';
import { isRace, type Occurrence } from './occurrence.ts';
import { looksIncidental } from './wrong-rows.ts';

// The lines of the configuration that move a difference between failure and note.

export const quoted = (name: string): string => (/^\w[\w./ -]*$/.test(name) ? name : `'${name.replaceAll("'", "''")}'`);

/** The narrowest names that cover a difference, as a list in YAML. */
export function listOf(mismatch: Mismatch): string {
  const names = pairsIn(mismatch).flatMap((pair) => {
    const { fact } = lineOf(pair);
    const columns = pathsIn(pair)
      .filter((path) => path !== STATUS)
      .map((path) => spellingOf(fact, path).replaceAll('[]', ''));
    if (fact.store === undefined) return columns;
    const isRow = (fact.kind === 'added' || fact.kind === 'removed') && pair.includes(undefined);
    return isRow ? tableOf(fact) : columns.map((column) => `${tableOf(fact)}.${column.split('.')[0]}`);
  });
  const widest = [...new Set(names)].filter((name) => !names.some((other) => name.startsWith(`${other}.`)));
  return `[${widest.map(quoted).join(', ')}]`;
}

/** For a failure that no read shows, and that the calls cannot tell from a log, a lease, a quote or a message. */
export function adviceToIgnore(occurrence: Occurrence): string | undefined {
  const { violation, subject } = occurrence;
  const { mismatch } = violation;
  if (mismatch === undefined || violation.rule === 'both-accepted' || brokenReadIn(violation)) return undefined;
  if (violation.rule === 'half-done' && violation.payment)
    return `If this call moves no money, as with a quote, add under "target": ignore: [${quoted(violation.payment.call)}]`;
  const differing = pairsIn(mismatch).map(factOf);
  if (differing.length > 0 && differing.every((fact) => isSent(fact) && isNamedMessage(fact)))
    return `If this call only sends a message, add under "target": messages: ${listOf(mismatch)}`;
  const unsent = subject?.allReads?.flatMap(({ touches = [] }) => touches) ?? [];
  const mayShow = (line: Line): boolean => isRead(line) || isAmong(line.fact.subject, unsent);
  const ways = violation.rule === 'half-done' ? [mismatch, { missing: [], extra: violation.left }] : [mismatch];
  const unread = ways.filter((one) => linesIn(one).length > 0 && !linesIn(one).some(mayShow));
  const advice = (condition: string, fits: (pairs: readonly LinePair[]) => boolean): string | undefined => {
    const fitting = unread.find((one) => fits(pairsIn(one)));
    return fitting && `If ${condition}, add under "target": ignore: ${listOf(fitting)}`;
  };
  const { effect } = (violation.rule === 'stuck-retry' && violation.leftover) || violation;
  const mayBeLeased =
    !isRace(occurrence) && (effect ? allPairsIn(effect.differences) : pairsIn(mismatch)).some(keepsTime);
  return (
    advice('this call changes nothing that matters, as a search does', (pairs) => pairs.map(factOf).every(isSent)) ??
    // The work that waits for a lease is missing too.
    advice('this is a lease that expires', (pairs) => mayBeLeased && !pairs.some(hasWrongNumber)) ??
    advice('this is only a log', (pairs) => pairs.every((pair) => mayBeLog(pair, occurrence))) ??
    adviceOnNames(ways)
  );
}

/** A name excuses nothing, so the user has to. */
function adviceOnNames(ways: readonly Mismatch[]): string | undefined {
  const named = ways
    .map((one) => pairsIn(one).filter(isStored))
    .find((pairs) => pairs.length > 0 && pairs.every(looksIncidental));
  return (
    named &&
    `If this is only a log, a session or a count of attempts, add under "target": ignore: ${listOf(mismatchOf(named))}`
  );
}

/** A new row without an amount, in a table that the requests never query or edit, and beside their other data. */
function mayBeLog(pair: LinePair, { requests = [], subject }: Occurrence): boolean {
  const fact = factOf(pair);
  const calls = requests.flatMap((one) => one.calls);
  return (
    ['added', 'shared'].includes(fact.kind) &&
    ![...fact.fields.keys()].some(isNamedAmount) &&
    !isAmong(fact.subject, subject?.noise?.edited ?? []) &&
    !calls.some(({ kind, touches }) => kind === 'read' && isAmong(fact.subject, touches)) &&
    calls.some((call) => call.kind === 'write' && !isWrittenBy(fact, call))
  );
}

const holdsTime = ([, found]: LinePair, path: string): boolean => hasTime(found?.fact.fields.get(path)?.join() ?? '');

/** An old row keeps a time which the whole request does not leave. */
const keepsTime = (pair: LinePair): boolean =>
  isStored(pair) && pair[1]?.fact.kind !== 'added' && pathsIn(pair).some((path) => holdsTime(pair, path));

function hasWrongNumber(pair: LinePair): boolean {
  const isNumber = (path: string): boolean =>
    pair.some((line) => line?.fact.fields.has(path + STEP)) && !isNamedNote(path) && !isIdColumn(path);
  return pathsIn(pair).some((path) => isNamedAmount(path) || (isNumber(path) && !holdsTime(pair, path)));
}
