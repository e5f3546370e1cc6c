import { looksRandom, secrecyOf } from '@qflow/host/secrets';
import type { JobState } from '../cases/violation.ts';
import { isStored, pairsIn, pathsIn } from '../instruments/effects/compare.ts';
import { isAmong } from '../instruments/trace/call.ts';
import { faultedCallOf, isRace, type Occurrence, operationsOf } from './occurrence.ts';
import { isDoubled, isLostUpdate, lastWriter, traitOf, wrongRowsIn } from './wrong-rows.ts';

// Baseline files hold the ids that these traits make. A trait is the name of an operation, a service, a table or a column, or a status:
// never the text of a statement, a value, a line of code or the kind of fault.

export function traitsOfRows(occurrence: Occurrence): readonly string[] {
  const operations = operationsOf(occurrence);
  const damage = wrongRowsIn(occurrence);
  if (!isRace(occurrence)) return [...operations, ...damage.map((one) => traitOf({ ...one, columns: [] }))];
  // One unguarded write does the same damage with every operation that it meets.
  const writers = isLostUpdate(damage) || isDoubled(occurrence) ? [lastWriter(occurrence)!] : operations;
  return [...writers, ...damage.map(traitOf)];
}

/** The service and the table of the call that got the fault. */
export function traitsOfCall(occurrence: Occurrence): readonly [service: string, table: string] {
  const call = faultedCallOf(occurrence);
  return [call?.dependency ?? '', call?.writes[0] ?? call?.touches[0] ?? ''];
}

export const traitsOfStates = (occurrence: Occurrence): readonly string[] => statesIn(occurrence).flat();

/** The fields of its read in which an acknowledged request has stopped short. A value that is no plain name is masked. */
export function statesIn({ violation, requests }: Occurrence): readonly JobState[] {
  if (violation.rule !== 'lost-job' && violation.rule !== 'incomplete') return [];
  const promised = (requests?.[0]?.stateFields ?? []).flatMap((field): JobState[] => {
    const [, found] =
      pairsIn(violation.mismatch).find((pair) => !isStored(pair) && pathsIn(pair).includes(field)) ?? [];
    const state = found?.fields.get(field);
    return state === undefined ? [] : [[field, state]];
  });
  return (promised.length === 0 && violation.rule === 'lost-job' ? (violation.stuckAt ?? []) : promised).map(
    ([field, state]) => {
      const isName = /^([a-z][a-z_ -]{0,30}|\d)$/i.test(state) && !looksRandom(state) && secrecyOf(field) === 'none';
      return [field, isName ? state : '*'];
    },
  );
}

/** The table and the column by which a request is refused after the other. They tell two conditions of one operation apart. */
export function conditionOf({ requests, callsAsSecond }: Occurrence, loser: number): readonly string[] {
  const written = requests?.[1 - loser]?.calls.flatMap(({ writes }) => writes) ?? [];
  const isWritten = (table: string): boolean => isAmong(table, written);
  const last = callsAsSecond?.[loser]?.findLast(
    ({ touches, kind, isEmpty, isOfJob }) =>
      !isOfJob && (kind === 'read' || (kind === 'write' && isEmpty)) && touches.some(isWritten),
  );
  return [last?.touches.find(isWritten) ?? '', / where (?:\w*\()*(?:\w+\.)*(\w+)/.exec(last?.shape ?? '')?.[1] ?? ''];
}

export function lastChangeIn({ steps }: Occurrence): readonly string[] {
  const beforeFault = steps.slice(0, steps.findIndex(({ kind }) => kind === 'fault') + 1);
  return beforeFault.findLast(({ call }) => call?.isDurable)?.call?.writes.slice(0, 1) ?? [];
}
