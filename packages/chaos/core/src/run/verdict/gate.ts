import { describeDamage } from '../../baseline/damage.ts';
import { acceptingEntry, type Gated, newDamageOf } from '../../baseline/matching.ts';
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
  readonly whyNew?: string;
}

const MOST_NAMED = 3;
const NO_TIME =
  'Only a warning, since the run that wrote the baseline file had no time for this path. A full run fails on it.';

/** Decides on one finding by `accept` and the baseline file. */
export function decide(found: Gated, entries: readonly Entry[], traffic?: KnownTraffic): Decision {
  const live = entries.filter(({ isExpired }) => !isExpired);
  const lackingIn = (damage: Gated['damage'] = []) => newDamageOf({ ...found, damage }, live, traffic?.isSame);
  const entry = acceptingEntry(found, entries, traffic?.isSame) ?? byName(found, live);
  if (entry !== undefined) return { entry };
  if (traffic === undefined || newDamageOf(found, entries, traffic.isSame).length === 0) return {};

  const lacking = lackingIn(found.damage);
  const cases = found.seenIn?.filter(({ damage }) => lackingIn(damage).length > 0) ?? [];
  const suite = lacking[0]?.trigger === 'race' ? 'races' : 'calls';
  const parts = cases.map((one) => traffic.untestedIn(one, suite));
  const names = [...new Set(lacking.map(describeDamage))];
  const more = names.length > MOST_NAMED ? `, and ${names.length - MOST_NAMED} more` : '';
  const isUntested = parts.length > 0 && !parts.includes(undefined);
  const isUnreached = isUntested && cases.every((one) => traffic.isBeyondItsTime(one, suite));
  return {
    whyNew: `The baseline file lacks: ${names.slice(0, MOST_NAMED).join('; ')}${more}.${isUntested ? ` This ${parts[0]} was not tested before, so the bug may be old.` : ''}`,
    ...(isUnreached && !found.onlyWarns && { excuse: NO_TIME }),
  };
}

function byName({ id }: Gated, entries: readonly Entry[]): Entry | undefined {
  const ofCheck = (name?: string) => entries.findLast(({ check, finding }) => check === name && finding === undefined);
  return (
    entries.find(({ finding, damage }) => finding === id && damage === undefined) ??
    ofCheck(checkOfFinding(id)) ??
    (checkOfFinding(id) === WHOLE_TRAFFIC ? undefined : ofCheck(EVERY_CHECK))
  );
}
