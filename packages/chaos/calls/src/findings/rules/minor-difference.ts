import { traitsOf } from '@qflow/protocols';
import { linesIn, subjectsOf } from '../../instruments/effects/compare.ts';
import { commitsIn, fixOfCalls, spansServices } from '../fixes.ts';
import { isRace, type Occurrence, operationsOf } from '../occurrence.ts';
import { traitsOfRows } from '../traits.ts';
import type { Diagnosis, Rule } from './rule.ts';

export const minorDifference: Rule<'minor-difference'> = {
  check: 'exact-state',
  title: ({ race, what }) => `${race} leaves a small difference in ${what}`,
  sentence: ({ mismatch }) => `no sound outcome has this state of ${subjectsOf(mismatch)}`,
  cure: 'If this data matters, write it in the transaction of the request.',
  diagnose: (occurrence) =>
    isRace(occurrence)
      ? { cure: 'If this data matters, check and write it in one step.' }
      : (fixOfCalls(occurrence) ?? fixByStore(occurrence)),
  // Each commit of one preparation leaves a little more.
  traits: (occurrence) =>
    occurrence.violation.excuse === 'retry' ? [...operationsOf(occurrence), 'retry'] : traitsOfRows(occurrence),
};

function fixByStore(occurrence: Occurrence<'minor-difference'>): Partial<Diagnosis> {
  const isInCache = linesIn(occurrence.violation.mismatch).some(
    ({ fact }) => fact.store && traitsOf(fact.store.protocol).usuallyCaches,
  );
  return isInCache && spansServices(commitsIn(occurrence))
    ? { cure: 'If this data matters, keep it in the store that has the other data of the request.' }
    : {};
}
