import { type Checker, fail, type Json, linesOf, type Operation, operations, pass } from '@qflow/checkers';
import { type Application, isWrite, operationNamed, readsOf } from '../application.ts';

/** No fault and no delay excuses such a read, so one is enough. */
export const ownValues = (application: Pick<Application, 'operations'>): Checker => ({
  name: 'own-values',
  meaning: "No read shows another item's value in place of its own.",
  category: 'safety',
  isFinalOnceFailed: true,
  advice:
    'Look for a variable that requests share, a cache key without the id, a connection that is used again after a timeout, or an id that was given out twice.',
  check(history) {
    const all = operations(history);
    const reads = all.filter(({ f, outcome }) => f === 'read' && outcome === 'ok');
    const placeOf = ({ value }: Operation, path: unknown): string =>
      `${operationNamed(application, readsOf(value))?.subject} ${path}`;
    const lists = new Set(
      reads.flatMap((one) => [factsOf(one).listsAt ?? []].flat().map((path) => placeOf(one, path))),
    );
    // The id of a deleted item may be given out again.
    const deletions = all.filter(({ f }) => operationNamed(application, f)?.effect === 'gone');
    const wrong = reads.filter(
      (one) =>
        factsOf(one).foreign !== undefined &&
        !lists.has(placeOf(one, factsOf(one).foreignAt)) &&
        !deletions.some(({ key, invokedAt }) => key === one.key && invokedAt < one.completedAt),
    );
    const [first] = wrong;
    if (first === undefined) return pass();
    const writes = [first.key, factsOf(first).foreign].flatMap(
      (key) => all.find((one) => one.key === key && isWrite(one)) ?? [],
    );
    return fail(
      `${wrong.length} of ${reads.length} reads showed another item's value in place of their own`,
      [...writes, first].flatMap((one) => linesOf(one)),
    );
  },
});

const factsOf = ({ completion }: Operation): Readonly<Record<string, Json>> => completion?.exchange ?? {};
