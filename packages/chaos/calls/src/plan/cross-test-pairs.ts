import { type Access, accessOfReplay } from './conflicts/access.ts';
import { ACROSS_TESTS, type Conflict, conflictOf, isLikely, ranked } from './conflicts/conflict.ts';
import { type Exchange, footprintIn, type Write } from './model/exchange.ts';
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

/** A path with its place in the order in which paths prefer to be the owner of a pair. */
interface Candidate {
  readonly path: Path;
  readonly access: Access;
  readonly rank: number;
}

/**
 * Finds the pairs whose requests come from different tests. The pairs of each owner are in the order in which they are tried.
 *
 * `test_rename` renames a check, and `test_ping` pings one. The two requests can race only inside one of those tests, the owner, where
 * the other request takes the owner's ids and login. Each pair has one owner, so that none runs twice.
 * @param haveMet the two are a pair within one test already
 * @param isBothWays the case of `--case` may come from a run in which the other path was the owner
 */
export function crossTestPairsIn(
  { paths, traffic }: Observed,
  haveMet: (one: Write, other: Write) => boolean,
  isBothWays: boolean,
): readonly CrossTestPair[] {
  const placeOf = ({ sample }: Path): number => traffic.exchanges.indexOf(sample);
  const all = paths.all
    .filter((path) => !isWeak(path) && !paths.isSkipped(path.sample))
    .sort((one, other) => onlyAdds(one) - onlyAdds(other) || idsIn(one) - idsIn(other) || placeOf(one) - placeOf(other))
    .map((path, rank): Candidate => ({ path, access: accessOfReplay(path.sample), rank }));

  return all.flatMap((owner) => {
    const partners = all.flatMap((other) => {
      const conflict = other === owner ? undefined : conflictOf(owner.access, other.access, ACROSS_TESTS);
      if (conflict === undefined || haveMet(other.path.sample, owner.path.sample)) return [];
      const belongsHere = isOwner(owner, other) || (isBothWays && mayBorrow(owner.path, other.path));
      return belongsHere ? { other: other.path, conflict } : [];
    });
    return inOrderOfTries(owner.path, partners, !isBothWays);
  });
}

/** The test with the rows and the login for both requests is the owner. In a tie, the later path is. */
function isOwner(candidate: Candidate, guest: Candidate): boolean {
  const advantage = ownerScore(candidate, guest) - ownerScore(guest, candidate);
  return advantage === 0 ? candidate.rank > guest.rank : advantage > 0;
}

function ownerScore(owner: Candidate, guest: Candidate): number {
  if (!mayBorrow(owner.path, guest.path)) return Number.MIN_SAFE_INTEGER;
  const mayUndoGuest = conflictOf(owner.access, guest.access, ACROSS_TESTS)?.undoes === true;
  return Number(mayUndoGuest) - 2 * countMissing(owner.path, guest.path);
}

/** @param mayTurn a likely partner that meets no row in the owner's test gets a try in its own */
function inOrderOfTries(
  owner: Path,
  partners: readonly { readonly other: Path; readonly conflict: Conflict }[],
  mayTurn: boolean,
): readonly CrossTestPair[] {
  const nearestFirst = partners.toSorted(
    (one, next) => sharedLength(owner, next.other) - sharedLength(owner, one.other),
  );
  const possible = ranked(nearestFirst, ({ other }) => other.endpoint.name).filter(({ other }) =>
    mayBorrow(owner, other),
  );
  // Most entries read what some other one writes, and few suffer from it.
  const furtherReads = possible.filter((one) => one.conflict.reason === 'read').slice(1);
  const tried = possible.filter((one) => !furtherReads.includes(one)).slice(0, MOST_CROSS_TEST_PAIRS.tried);
  return [
    ...tried.map(({ other, conflict }, turn): CrossTestPair => {
      const turns = mayTurn && turn < MOST_CROSS_TEST_PAIRS.turned && isLikely(conflict) && mayBorrow(other, owner);
      return { owner, other, tries: turns ? 'both ways' : 'one way' };
    }),
    ...nearestFirst.filter((one) => !tried.includes(one)).map(({ other }) => ({ owner, other })),
  ];
}

const mayBorrow = ({ sample: owner }: Path, { sample: other }: Path): boolean =>
  canBorrow(owner.invocation, other.invocation, owner.hasDjango) && !other.invocation.isGuessed;

/** The number of tables that the other entry names, and in which the owner has no row. A login counts too. */
function countMissing({ sample: owner }: Path, { sample: other }: Path): number {
  const tables = footprintIn(owner).rows.map(({ table }) => table);
  const { namings } = footprintIn(other);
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
