import { STEP } from '../../instruments/effects/facts.ts';
import { hasTime } from '../../instruments/effects/generated.ts';
import { isWrittenBy } from '../../instruments/effects/roles.ts';
import type { Difference } from '../grader.ts';

const columnsIn = (clause = ''): readonly string[] => [...clause.matchAll(/(\w+) = /g)].map(([, column]) => column!);

/**
 * Whether a row differs only in the version of an optimistic lock, and in times.
 *
 * `update books set title = ?, version = version + 1 where id = ? and version = ?` raises by one a column that it also compares.
 * A count that guards itself has that form too. So a run without a fault must also change something other than that column and times.
 */
export function movesOnlyVersion({ pair, fact, paths, after, outcomes, calls = [] }: Difference): boolean {
  if (after !== 'fault' || fact.kind !== 'changed' || pair[1] === undefined) return false;
  const guards = calls.flatMap((call) => {
    const [, set, where] = (isWrittenBy(fact, call) && /^update .*? set (.*) where (.*)/.exec(call.shape)) || [];
    return columnsIn(set).filter((column) => columnsIn(where).includes(column));
  });
  const usual = outcomes[0]?.find((line) => line.name === pair[1]!.name && line.fact.row === fact.row);
  const isTime = (path: string): boolean => hasTime(pair[1]!.fact.fields.get(path)?.join() ?? '');
  const isVersion = (path: string): boolean =>
    guards.includes(path.toLowerCase()) && usual?.fields.get(path) === `${STEP}1`;
  const guardsOtherData = [...(usual?.fields.keys() ?? [])].some((path) => !isVersion(path) && !isTime(path));
  return guardsOtherData && paths.some(isVersion) && paths.every((path) => isVersion(path) || isTime(path));
}
