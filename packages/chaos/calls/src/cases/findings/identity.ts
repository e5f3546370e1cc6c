import { findingId, withoutNumber } from '@qflow/core';
import { looksRandom, secrecyOf } from '@qflow/host/secrets';
import { isStored, pairsIn, pathsThatDiffer } from '../../effects/compare.ts';
import { isAmong } from '../../trace/point.ts';
import type { JobState } from '../alarm.ts';
import { checkNameOf, deadlockIn, faultedLane, isRace, operationsOf, requestIn, type Sighting } from './sighting.ts';
import { isDoubled, isLostUpdate, lastWriter, traitOf, wrongRowsIn } from './wrong-rows.ts';

// Baseline files hold these ids. A trait is the name of an operation, a service, a table or a column, or a status: never the text of a
// statement, a value, a line of code or the kind of fault.

export const idOf = (sighting: Sighting): string => idWith(sighting, laterTraitsOf(sighting));

export const idWith = (sighting: Sighting, more: readonly string[] = []): string =>
  findingId(checkNameOf(sighting), [sighting.alarm.rule, ...traitsOf(sighting), ...more]);

/** They tell apart causes that had one id in 0.4.0. */
function laterTraitsOf(sighting: Sighting): readonly string[] {
  const { alarm, point } = sighting;
  if (alarm.rule === 'both-accepted') return alarm.isDataRight ? ['right data'] : [];
  return [...(alarm.rule === 'lost-job' && !point?.isOfJob ? ['by its request'] : []), ...statesIn(sighting).flat()];
}

/** The fields of its read in which an acknowledged request has stopped short. A value that is no plain name is masked. */
export function statesIn({ alarm, requests }: Sighting): readonly JobState[] {
  if (alarm.rule !== 'lost-job' && alarm.rule !== 'incomplete') return [];
  const promised = (requests?.[0]?.stateFields ?? []).flatMap((field): JobState[] => {
    const [, found] =
      pairsIn(alarm.mismatch).find((pair) => !isStored(pair) && pathsThatDiffer(...pair).includes(field)) ?? [];
    const state = found?.fields.get(field);
    return state === undefined ? [] : [[field, state]];
  });
  return (promised.length === 0 && alarm.rule === 'lost-job' ? (alarm.stuckAt ?? []) : promised).map(
    ([field, state]) => {
      const isName = /^([a-z][a-z_ -]{0,30}|\d)$/i.test(state) && !looksRandom(state) && secrecyOf(field) === 'none';
      return [field, isName ? state : '*'];
    },
  );
}

function traitsOf(sighting: Sighting): readonly string[] {
  const { alarm, point } = sighting;
  const operations = operationsOf(sighting);
  const damage = wrongRowsIn(sighting);
  const dependency = isRace(sighting) ? '' : (point?.dependency ?? '');
  const table = isRace(sighting) ? '' : (point?.writes[0] ?? point?.touches[0] ?? '');
  // Each commit of one preparation leaves a little more.
  if (alarm.rule === 'minor-difference' && alarm.excuse === 'retry') return [...operations, alarm.excuse];
  switch (alarm.rule) {
    case 'repaired-by-command':
    case 'unrepeated':
      return [idWith({ ...sighting, alarm: alarm.failure })];
    // The damage is all that the second request writes, so it tells nothing.
    case 'both-accepted':
    case 'deleted-twice':
      return [...operations, String(alarm.expected), ...conditionOf(sighting, Number(alarm.loser === 'B'))];
    case 'failed-first-use':
    case 'both-won':
    case 'refused-but-done':
      return operations;
    case 'error-in-race':
      return [
        ...operations,
        deadlockIn(sighting).length > 0 ? 'deadlock' : (requestIn(sighting, Number(alarm.sender === 'B'))?.name ?? ''),
      ];
    // A shared step, such as the check of a login, misleads every operation alike.
    case 'misleading-response':
      return [String(alarm.status), dependency, table];
    // The last change that has stayed marks the gap, whichever fault has opened it.
    case 'invariant':
      return [...operations, ...(isRace(sighting) ? [] : lastChangeIn(sighting))];
    case 'wrong-read':
      return [...operations, dependency, table];
    // One missing lock shows at many calls.
    case 'racing-starts':
      return [withoutNumber(alarm.subject), alarm.error === undefined ? 'state' : 'exit'];
    case 'broken-start':
    case 'single-use-command':
      return [withoutNumber(alarm.subject), dependency, table];
    case 'crash':
      return [...operations, withoutNumber(alarm.subject), dependency];
    case 'stalled-work':
    case 'mixed-read':
    case 'torn-read':
    case 'gave-up':
    case 'endless-key':
    case 'foreign-read':
    case 'stuck-timer':
    case 'paused-timer':
      return [alarm.subject];
    case 'pool-deadlock':
    case 'open-transaction':
    case 'held-lock':
      return [...operations, alarm.subject];
    case 'hang':
    case 'no-recovery':
      return [...operations, dependency];
    case 'stale-read':
      return [...operations, alarm.after, requestIn(sighting, faultedLane(sighting))?.name ?? ''];
    default:
      if (!isRace(sighting)) return [...operations, ...damage.map((one) => traitOf({ ...one, columns: [] }))];
      // One unguarded write does the same damage with every operation that it meets.
      return [
        ...(isLostUpdate(damage) || isDoubled(sighting) ? [lastWriter(sighting)!] : operations),
        ...damage.map(traitOf),
      ];
  }
}

/** The table and the column by which a request is refused after the other. They tell two conditions of one operation apart. */
export function conditionOf({ requests, callsAsSecond }: Sighting, loser: number): readonly string[] {
  const written = requests?.[1 - loser]?.calls.flatMap(({ writes }) => writes) ?? [];
  const isWritten = (table: string): boolean => isAmong(table, written);
  const last = callsAsSecond?.[loser]?.findLast(
    ({ touches, kind, isEmpty, isOfJob }) =>
      !isOfJob && (kind === 'read' || (kind === 'write' && isEmpty)) && touches.some(isWritten),
  );
  return [last?.touches.find(isWritten) ?? '', / where (?:\w*\()*(?:\w+\.)*(\w+)/.exec(last?.shape ?? '')?.[1] ?? ''];
}

export function lastChangeIn({ steps }: Sighting): readonly string[] {
  const beforeFault = steps.slice(0, steps.findIndex(({ kind }) => kind === 'fault') + 1);
  return beforeFault.findLast(({ call }) => call?.isDurable)?.call?.writes.slice(0, 1) ?? [];
}
