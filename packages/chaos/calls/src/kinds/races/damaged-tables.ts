import type { Case } from '../../cases/case.ts';
import { storedDifferences } from '../../cases/violation.ts';
import { factOf } from '../../instruments/effects/compare.ts';
import { getOrInsert } from '../../instruments/get-or-insert.ts';
import { isFailure } from '../../judge/levels.ts';
import type { Orders } from './orders.ts';

const byPair = new WeakMap<Orders, Map<Case, readonly string[]>>();

/** The tables whose rows the races of a pair have left wrong so far. */
export const damagedTablesOf = (orders: Orders): readonly string[] => [...(byPair.get(orders)?.values() ?? [])].flat();

/** Lets later cases know the damage of this race. Its last attempt counts, since new masks may explain an earlier one. */
export const notingDamage = (orders: Orders, race: Case): Case => ({
  ...race,
  async attempt() {
    const attempt = await race.attempt();
    const rows = attempt?.violations.filter(isFailure).flatMap(storedDifferences) ?? [];
    const tables = rows.map((pair) => factOf(pair).subject);
    getOrInsert(byPair, orders, () => new Map()).set(race, tables);
    return attempt;
  },
});
