import { accessOf, conflictOf, isLikely, ranked } from './conflicts/columns.ts';
import type { Exchange, Write } from './model/exchange.ts';
import { canBorrow } from './model/invocation.ts';
import { loginOf } from './model/values.ts';
import type { Observed } from './observed.ts';
import { isWeak, type Path } from './paths.ts';

/**
 * Of the entries of other tests, so many are tried for one path, and so many are raced. Of the first ones that do not meet its rows,
 * so many get a try in their own tests.
 */
export const MOST_CROSS_TEST_PAIRS = { tried: 8, raced: 3, turned: 2 };

/** Two paths of different tests. The entry of `other` is tried in the test of `owner`, with the ids and the login of that test. */
export interface CrossTestPair {
  readonly owner: Path;
  readonly other: Path;
  /** Absent where the plan only counts it: it lies beyond the bound, or neither test can make the other's call. */
  readonly tries?: 'one way' | 'both ways';
}

/**
 * All pairs with a conflict, those of each owner in the order in which they are tried. Each belongs to one path, so none runs twice.
 * @param haveMet within one test
 * @param isBothWays the case of `--case` may come from a run in which the other path was the owner
 */
export function crossTestPairsIn(
  observed: Observed,
  haveMet: (one: Write, other: Write) => boolean,
  isBothWays: boolean,
) {
  const { paths, traffic } = observed;
  const ranks = new Map(traffic.exchanges.map((one, rank) => [one, rank]));
  const byNeeds = (one: Path, other: Path): number => onlyAdds(one) - onlyAdds(other) || idsIn(one) - idsIn(other);
  const all = paths.all
    .filter((path) => !isWeak(path) && !paths.isSkipped(path.sample))
    .sort((one, other) => byNeeds(one, other) || ranks.get(one.sample)! - ranks.get(other.sample)!);
  const accesses = new Map(all.map((path) => [path, accessOf(path.sample)]));
  const conflictWith = (owner: Path, other: Path) => conflictOf(accesses.get(owner)!, accesses.get(other)!);

  /** The test that has all rows and a login for both gets the pair, and then that of an entry which may undo the other. */
  function claimOf(owner: Path, other: Path): number {
    if (!mayBorrow(owner, other)) return Number.MIN_SAFE_INTEGER;
    return Number(conflictWith(owner, other)?.undoes === true) - 2 * lacksOf(owner, other);
  }

  return all.flatMap((owner, place) => {
    const isOwner = (other: Path, at: number): boolean =>
      (claimOf(owner, other) - claimOf(other, owner) || place - at) > 0 || (isBothWays && mayBorrow(owner, other));
    const pairs = all
      .flatMap((other, at) => {
        const conflict = other === owner ? undefined : conflictWith(owner, other);
        if (conflict === undefined || !isOwner(other, at) || haveMet(other.sample, owner.sample)) return [];
        return { other, conflict };
      })
      .sort((one, next) => sharedLength(owner, next.other) - sharedLength(owner, one.other));
    const possible = ranked(pairs, ({ other }) => other.endpoint.name).filter(({ other }) => mayBorrow(owner, other));
    // Most entries read what some other one writes, and few suffer from it.
    const furtherReads = possible.filter((one) => one.conflict.reason === 'read').slice(1);
    const tried = possible.filter((one) => !furtherReads.includes(one)).slice(0, MOST_CROSS_TEST_PAIRS.tried);
    return [...new Set([...tried, ...pairs])].map((pair, turn): CrossTestPair => {
      const { other, conflict } = pair;
      const mayTurn =
        turn < MOST_CROSS_TEST_PAIRS.turned && isLikely(conflict) && mayBorrow(other, owner) && !isBothWays;
      return { owner, other, ...(turn < tried.length && { tries: mayTurn ? 'both ways' : 'one way' }) };
    });
  });
}

const mayBorrow = ({ sample: owner }: Path, { sample: other }: Path): boolean =>
  canBorrow(owner.invocation, other.invocation, owner.hasDjango) && !other.invocation.isGuessed;

/** The number of tables that the other entry names, and in which the owner has no row. A login counts too. */
function lacksOf({ sample: owner }: Path, { sample: other }: Path): number {
  const tables = owner.footprint?.rows.map(({ table }) => table) ?? [];
  const { namings = [] } = other.footprint ?? {};
  const hasLogin = ({ invocation }: Exchange): boolean => Object.keys(loginOf(invocation)).length > 0;
  const lacksLogin = hasLogin(other) && !hasLogin(owner) && !namings.some(({ value }) => value.part === 'header');
  const needed = namings.filter(({ value }) => value.part !== 'header' || !hasLogin(owner));
  return new Set(needed.flatMap(({ row }) => (tables.includes(row.table) ? [] : row.table))).size + Number(lacksLogin);
}

/** A test of a project has no id for a member of it, so the route with more ids borrows. */
const idsIn = ({ endpoint }: Path): number => endpoint.name.split('{').length - 1;

/** Only the test of such a path has all parents of its rows. */
const onlyAdds = ({ sample }: Path): number => Number(sample.changes.every(({ before }) => !before));

/** The number of segments with which both endpoints begin. */
function sharedLength(one: Path, other: Path): number {
  const segments = other.endpoint.name.split('/').slice(1);
  return [...one.endpoint.name.split('/').slice(1), '\n'].findIndex((segment, place) => segment !== segments[place]);
}
