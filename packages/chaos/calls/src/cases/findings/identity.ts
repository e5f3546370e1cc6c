import { findingId, withoutNumber } from '@qflow/core';
import { damageIn, isAmong, isDoubled, isLostUpdate, lastWriter, traitOf } from './damage.ts';
import { checkNameOf, deadlockIn, faultedLane, isRace, operationsOf, requestIn, type Sighting } from './sighting.ts';

// Baseline files hold these ids. A trait is the name of an operation, a service, a table or a column, or a status: never the text of a
// statement, a value, a line of code or the kind of fault.

export const idOf = (sighting: Sighting): string =>
  findingId(checkNameOf(sighting), [sighting.alarm.rule, ...traitsOf(sighting)]);

function traitsOf(sighting: Sighting): readonly string[] {
  const { alarm, point } = sighting;
  const operations = operationsOf(sighting);
  const damage = damageIn(sighting);
  const dependency = isRace(sighting) ? '' : (point?.dependency ?? '');
  const table = isRace(sighting) ? '' : (point?.writes[0] ?? point?.touches[0] ?? '');
  // Each commit of one preparation leaves a little more.
  if (alarm.rule === 'minor-difference' && alarm.excuse === 'retry') return [...operations, alarm.excuse];
  switch (alarm.rule) {
    case 'unrepeated':
      return [idOf({ ...sighting, alarm: alarm.failure })];
    // The damage is all that the second request writes, so it tells nothing.
    case 'both-accepted':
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
    case 'gave-up':
    case 'endless-key':
    case 'foreign-read':
    case 'stuck-timer':
    case 'paused-timer':
      return [alarm.subject];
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
function conditionOf({ requests, callsAsSecond }: Sighting, loser: number): readonly string[] {
  const written = requests?.[1 - loser]?.calls.flatMap(({ writes }) => writes) ?? [];
  const isWritten = (table: string): boolean => isAmong(table, written);
  const last = callsAsSecond?.[loser]?.findLast(
    ({ touches, kind, isEmpty, isOfJob }) =>
      !isOfJob && (kind === 'read' || (kind === 'write' && isEmpty)) && touches.some(isWritten),
  );
  return [last?.touches.find(isWritten) ?? '', / where (?:\w*\()*(?:\w+\.)*(\w+)/.exec(last?.shape ?? '')?.[1] ?? ''];
}

function lastChangeIn({ steps }: Sighting): readonly string[] {
  const beforeFault = steps.slice(0, steps.findIndex(({ kind }) => kind === 'fault') + 1);
  return beforeFault.findLast(({ call }) => call?.isDurable)?.call?.writes.slice(0, 1) ?? [];
}
