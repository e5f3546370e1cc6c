import type { CallStep } from '../cases/steps.ts';
import { factOf, isStored, type LinePair, pairsIn, pathsIn, pathsThatDiffer } from '../instruments/effects/compare.ts';
import { STEP } from '../instruments/effects/facts.ts';
import { labelsIn } from '../instruments/effects/fields.ts';
import { isNamedNote, isNamedRecord } from '../instruments/effects/guesses.ts';
import { type Call, isAmong } from '../instruments/trace/call.ts';
import { failedCallIn, faultedLane, isRace, type Occurrence, requestIn } from './occurrence.ts';

/** One way in which stored data differs from the sound outcome, without any value. Ids and titles are made of these. */
export interface WrongRows {
  /** `extra` and `missing` rows, `changed` rows that were there before, and new rows with `wrong` content. */
  readonly kind: 'extra' | 'missing' | 'changed' | 'wrong';
  readonly table: string;
  /** Only numbers and the values that requests have sent: other columns, such as times, differ by chance. */
  readonly columns: readonly string[];
}

/** Whether the name of its table or its columns suggests a log, a session or a note about tries. Its level does not depend on that. */
export function looksIncidental(pair: LinePair): boolean {
  const fact = factOf(pair);
  const isOfColumns = fact.kind === 'changed' || fact.kind === 'shared' || !pair.includes(undefined);
  return isNamedRecord(fact) || (isOfColumns && pathsIn(pair).every(isNamedNote));
}

/** Beside other data, a log or a session names no cause. One whose number has moved may be data after all. */
function tellingPairsIn({ violation: { mismatch }, ...occurrence }: Occurrence): readonly LinePair[] {
  const stored = mismatch === undefined ? [] : pairsIn(mismatch).filter(isStored);
  const hasStep = (pair: LinePair) =>
    pair.some((line) => pathsIn(pair).some((path) => line?.fields.get(path)?.startsWith(STEP)));
  const mayBeData = (pair: LinePair): boolean =>
    hasStep(pair) && (isRace(occurrence) || !pathsIn(pair).every(isNamedNote));
  const telling = stored.filter((pair) => !looksIncidental(pair) || mayBeData(pair));
  return telling.length > 0 ? telling : stored;
}

export function wrongRowsIn(occurrence: Occurrence): readonly WrongRows[] {
  const all = tellingPairsIn(occurrence).flatMap((pair): WrongRows[] => {
    const { kind, subject: table } = factOf(pair);
    const [expected, found] = pair;
    if (kind === 'changed') return [{ kind, table, columns: columnsOf(pair) }];
    if (kind === 'shared' || (expected && found)) return [{ kind: 'wrong', table, columns: [] }];
    return [{ kind: (kind === 'added') === (found !== undefined) ? 'extra' : 'missing', table, columns: [] }];
  });
  // Numbers and equal fields follow from the other damage of their table.
  const follows = ({ kind, table }: WrongRows): boolean =>
    kind === 'wrong' && all.some((one) => one.table === table && one.kind !== 'wrong');
  const distinct = new Map(all.filter((one) => !follows(one)).map((one) => [traitOf(one), one]));
  return [...distinct.keys()].sort().map((trait) => distinct.get(trait)!);
}

function columnsOf(pair: LinePair): readonly string[] {
  const [expected, found] = pair;
  // From one checkpoint, every value but an id or a time is the same in each run.
  const isRewound = Boolean(factOf(pair).row);
  const tells = (text = ''): boolean =>
    (isRewound && /^[^<#*]+$/.test(text)) ||
    labelsIn(text).length > 0 ||
    (text.startsWith(STEP) && Number.isFinite(Number(text.slice(STEP.length))));
  return (
    pathsThatDiffer(expected, found)
      .filter((path) => tells(expected?.fields.get(path)) || tells(found?.fields.get(path)))
      // The keys within a document may be data.
      .map((path) => path.split(/[.[]/)[0]!)
      .filter((column, place, all) => column !== '' && all.indexOf(column) === place)
      .sort()
  );
}

export const traitOf = ({ kind, table, columns }: WrongRows): string => `${kind} ${table} ${columns.join()}`;

export const writesAny = ({ writes }: Call, damage: readonly Pick<WrongRows, 'table'>[]): boolean =>
  damage.some(({ table }) => isAmong(table, writes));

export const isLostUpdate = (damage: readonly WrongRows[]): boolean =>
  damage.length > 0 && damage.every(({ kind }) => kind === 'changed');

/** The refused call of a race, unless its request has gone on from that error to a lost update. */
export function harmfulFailureIn(occurrence: Occurrence): CallStep | undefined {
  const { steps } = occurrence;
  const failed = failedCallIn(occurrence);
  const damage = wrongRowsIn(occurrence);
  if (failed === undefined || !isLostUpdate(damage)) return failed;
  const later = steps.slice(steps.indexOf(failed) + 1).filter(({ lane }) => lane === failed.lane);
  return later.some(({ call }) => call?.isDurable && writesAny(call, damage)) ? undefined : failed;
}

/** The request that has written the damaged data last. In a lost update it is the one that went by an old read. */
export function lastWriter(
  occurrence: Occurrence,
  damage: readonly Pick<WrongRows, 'table'>[] = wrongRowsIn(occurrence),
): string | undefined {
  const [last, previous] = occurrence.steps.filter(({ call }) => call?.isDurable && writesAny(call, damage)).reverse();
  // A statement that waits for a lock follows the commit that frees it, although its response may come first.
  const hasWaited =
    last?.call?.kind === 'commit' &&
    previous?.call?.kind === 'write' &&
    previous.call.startNs < last.call.startNs &&
    previous.call.endNs! > last.call.startNs;
  return requestIn(occurrence, (hasWaited ? previous : last)?.lane ?? faultedLane(occurrence))?.name;
}

/** The calls of each request that inserts none of the extra rows. Undefined: there is other damage. */
function bystanders(occurrence: Occurrence, damage: readonly WrongRows[]): readonly (readonly Call[])[] | undefined {
  if (damage.length === 0 || damage.some(({ kind }) => kind !== 'extra')) return undefined;
  const inserts = (call: Call): boolean => /\binsert /.test(call.shape) && writesAny(call, damage);
  return occurrence.requests?.map(({ calls }) => calls).filter((calls) => !calls.some(inserts));
}

/** Both requests of a race have inserted a row that may exist once. */
export const isDoubled = (occurrence: Occurrence, damage = wrongRowsIn(occurrence)): boolean =>
  bystanders(occurrence, damage)?.length === 0;

/** Rows stay that one request of a race adds, and the other deletes. */
export function isOrphaned(occurrence: Occurrence, damage = wrongRowsIn(occurrence)): boolean {
  const [calls = [], other] = bystanders(occurrence, damage) ?? [];
  return other === undefined && calls.some(({ shape }) => /\bdelete /.test(shape));
}

/** The table of a row that one request of a race has deleted, and that the save of the other has inserted again. */
export function revivedIn({ violation: { mismatch }, steps }: Occurrence): string | undefined {
  const undeleted = (mismatch === undefined ? [] : pairsIn(mismatch)).flatMap(([expected, found]) =>
    expected?.fact.kind === 'removed' && found === undefined ? expected.fact.subject : [],
  );
  return undeleted.find((table) => {
    const writes = steps.flatMap(({ call }) => (call?.kind === 'write' && writesAny(call, [{ table }]) ? call : []));
    const miss = writes.findIndex(({ isEmpty }) => isEmpty);
    return miss >= 0 && writes.slice(miss).some(({ shape }) => /\binsert /.test(shape));
  });
}

/** The one wrong column is counted anew from its rows before each write, so the next request puts it right. */
export function isLaggingCount(occurrence: Occurrence): boolean {
  const [only, ...others] = wrongRowsIn(occurrence);
  if (only?.kind !== 'changed' || only.columns.length !== 1 || others.length > 0) return false;
  return (occurrence.requests ?? []).some(({ calls }) => {
    const earlier = calls.slice(0, calls.findLastIndex((call) => call.kind === 'write' && writesAny(call, [only])) + 1);
    const source = earlier.findLast(({ touches }) => touches.length > 0 && !isAmong(only.table, touches));
    const isOwn = (table: string): boolean => earlier.some(({ writes }) => writes.includes(table));
    return source !== undefined && /^select count ?\(/.test(source.shape) && source.touches.some(isOwn);
  });
}
