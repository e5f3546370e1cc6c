import { pairsIn } from '../instruments/effects/compare.ts';
import { STEP } from '../instruments/effects/facts.ts';
import { type Call, isAmong, mainTableOf } from '../instruments/trace/call.ts';
import { type Occurrence, operationsOf } from './occurrence.ts';
import { conditionOf } from './traits.ts';
import { isLostUpdate, writesAny, wrongRowsIn } from './wrong-rows.ts';

// Some races let a request take effect that its serial orders stop. The rows then look like a lost update or a duplicate, but are neither.

/** Whether each wrong number has moved twice as far as in a serial order. */
export function countsTwice(occurrence: Occurrence): boolean {
  const { mismatch } = occurrence.violation;
  const damage = wrongRowsIn(occurrence);
  if (mismatch === undefined || !isLostUpdate(damage)) return false;
  const ratios = pairsIn(mismatch).flatMap(([expected, found]) =>
    [...(expected?.fact.fields ?? [])].flatMap(([path, [step]]) =>
      path.endsWith(STEP) ? Number(found?.fact.fields.get(path)?.[0]) / Number(step) : [],
    ),
  );
  const wrong = ratios.filter((ratio) => ratio !== 1);
  // One operation may add 10 and lose the -5 of another, unless the database does the arithmetic.
  const isRelative = occurrence.steps.every(
    ({ call }) =>
      call?.kind !== 'write' || !writesAny(call, damage) || /\b(\w+) = \(?(?:\w+\.)*\1 [+-]/.test(call.shape),
  );
  return (
    wrong.length > 0 && wrong.every((ratio) => ratio === 2) && (isRelative || operationsOf(occurrence).length === 1)
  );
}

/** The table whose row stops the second request of each serial order, before it comes to any of the damaged tables. */
export function stoppingTableIn(occurrence: Occurrence): string | undefined {
  const { callsAsSecond = [], staleRead } = occurrence;
  const damage = wrongRowsIn(occurrence);
  const isSpared = ({ table }: { table: string }): boolean =>
    callsAsSecond.flat().every(({ touches }) => !isAmong(table, touches));
  const [table] = conditionOf(occurrence, 1);
  if (!table || damage.length === 0 || !damage.every((one) => one.kind === 'extra' && isSpared(one))) return undefined;
  const isStopped = callsAsSecond.flat().every((call) => call.isEmpty || !writesAny(call, [{ table }]));
  return isStopped ? (staleRead && contestedTableOf(staleRead.call, occurrence)) || table : undefined;
}

/** The table of a read that a request of its race writes. A join or a subquery names others too. */
export function contestedTableOf(read: Call, { requests = [] }: Occurrence): string {
  const written = requests.flatMap(({ calls }) => calls.flatMap(({ writes }) => writes));
  const main = mainTableOf(read);
  return [main, ...read.touches].find((table) => isAmong(table, written)) ?? main;
}
