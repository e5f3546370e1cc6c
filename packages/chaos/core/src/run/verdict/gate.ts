import { type Damage, describeDamage, lackingDamage } from '../../baseline/damage.ts';
import { entryOfFinding, type Gated, newDamageOf } from '../../baseline/known-damage.ts';
import { REVISIONS } from '../../baseline/revision.ts';
import { WHOLE_TRAFFIC } from '../../result/endpoint.ts';
import { checkOfFinding } from '../../result/finding.ts';
import type { KnownTraffic } from '../../result/known-traffic.ts';
import { EVERY_CHECK, type SafetyRules } from '../../safety/rules.ts';

export type Entry = NonNullable<SafetyRules['accept']>[number];

export interface Decision {
  /** It accepts the finding. */
  readonly entry?: Entry;
  /** The reason why a failure only warns. */
  readonly excuse?: string;
  /** The run that wrote the baseline file could not see the finding. */
  readonly isExcused?: true;
  readonly whyNew?: string;
}

const MOST_NAMED = 3;
const excuses = {
  old: 'Only a warning, since the baseline file is from a version that could not see this. --update-baseline converts the file.',
  late: 'Only a warning, since the run that wrote the baseline file had no time for this path. A full run fails on it.',
};

/** Decides on one finding by `accept` and the baseline file. */
export function decide(found: Gated, entries: readonly Entry[], traffic?: KnownTraffic): Decision {
  const live = entries.filter(({ isExpired }) => !isExpired);
  const lackingIn = (damage: Gated['damage'] = []) => newDamageOf({ ...found, damage }, live, traffic?.isSame);
  const lacking = lackingIn(found.damage);
  const entry = (lacking.length === 0 ? byDamage(found, entries, traffic) : undefined) ?? byName(found, live);
  if (entry !== undefined) return { entry };
  if (traffic === undefined || newDamageOf(found, entries, traffic.isSame).length === 0) return {};
  const excused = (excuse: string): Decision => ({ isExcused: true, ...(!found.onlyWarns && { excuse }) });
  if (lacking.every((one) => wasOutOfSight(one, found, traffic))) return excused(excuses.old);
  if (traffic.isOld && found.seenIn !== undefined) return {};

  const cases = found.seenIn?.filter(({ damage }) => lackingIn(damage).length > 0) ?? [];
  const suite = lacking[0]?.trigger === 'race' ? 'races' : 'calls';
  const parts = cases.map((one) => traffic.untestedIn(one, suite));
  const names = [...new Set(lacking.map(describeDamage))];
  const more = names.length > MOST_NAMED ? `, and ${names.length - MOST_NAMED} more` : '';
  const isUntested = parts.length > 0 && !parts.includes(undefined);
  return {
    whyNew: `The baseline file lacks: ${names.slice(0, MOST_NAMED).join('; ')}${more}.${isUntested ? ` This ${parts[0]} was not tested before, so the bug may be old.` : ''}`,
    ...(isUntested && cases.every((one) => traffic.isBeyondItsTime(one, suite)) && excused(excuses.late)),
  };
}

/** Whether the release that wrote the file could not have seen this piece of damage in any of its cases. */
function wasOutOfSight(piece: Damage, { seenIn, isOfNewPath }: Gated, traffic: KnownTraffic): boolean {
  if (traffic.predates(piece.since ?? (seenIn && isOfNewPath ? REVISIONS.paths : undefined))) return true;
  const cases = seenIn?.filter(({ damage }) => damage.some((one) => overlap(one, piece))) ?? [];
  return cases.length > 0 && cases.every((one) => traffic.couldNotTest(one));
}

const overlap = ({ columns, ...one }: Damage, other: Damage): boolean =>
  !one.incidental && one.since === other.since && lackingDamage([one], [other]).length === 0;

/** A broken recording may lack any endpoint. Up to 0.5.0 it only warned. */
export const leavesRunOpen = (warning: string, traffic?: KnownTraffic): boolean =>
  warning === WHOLE_TRAFFIC && traffic?.predates(REVISIONS.tables) !== true;

/** For a finding without new damage. After the `until` of its own entry it fails, although others may have the same damage. */
function byDamage(found: Gated, entries: readonly Entry[], traffic?: KnownTraffic): Entry | undefined {
  const all = entries.filter(({ damage }) => damage !== undefined);
  const count = (some: readonly Entry[]): number => newDamageOf(found, some, traffic?.isSame).length;
  const own = entryOfFinding(found, all, traffic?.isSame) ?? all.find((one) => count([one]) < count([]));
  return own?.isExpired ? undefined : own;
}

function byName({ id, formerIds = [], isOfNewPath }: Gated, entries: readonly Entry[]): Entry | undefined {
  const byId = (one: string) => entries.find(({ finding, damage }) => finding === one && damage === undefined);
  const wide = (name?: string) => entries.findLast(({ check, finding }) => check === name && finding === undefined);
  // An entry for all warnings of a check does not hide one that has proved to be a failure.
  const former = formerIds.map((one) => byId(one) ?? (isOfNewPath ? undefined : wide(checkOfFinding(one))));
  return (
    byId(id) ??
    (former.includes(undefined) ? undefined : former[0]) ??
    wide(checkOfFinding(id)) ??
    (checkOfFinding(id) === WHOLE_TRAFFIC ? undefined : wide(EVERY_CHECK))
  );
}
