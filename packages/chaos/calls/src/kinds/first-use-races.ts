import { priorityOf } from '../cases/case.ts';
import type { Pair } from '../cases/subject.ts';
import { nameOfFact } from '../instruments/effects/facts.ts';
import { entryIn } from '../instruments/harness/reference.ts';
import { isOneOf } from '../instruments/trace/call.ts';
import { judged } from './attempts/judged.ts';
import type { Kind } from './kind.ts';
import { type RaceSpec, specsOfPairs } from './pair-races.ts';
import { learnOrders, type Orders } from './races/orders.ts';
import { raceOf } from './races/race.ts';
import { caseOfFirstUse, type FirstUse, firstUsesOf, specOfFirstUse } from './start/first-use.ts';

/** Two first requests, on items that have nothing else in common. */
export const firstUseRaces: Kind<RaceSpec, { uses: readonly FirstUse[]; orders: readonly Orders[] }> = {
  name: 'first-use-races',
  noun: 'races of first uses',
  description: 'Races two first requests after a start.',
  suites: ['races'],
  needs: ['concurrency', 'deployments'],
  breaks: 'deployment',
  async learn(context) {
    const uses = await firstUsesOf(context, 'races');
    const orders: Orders[] = [];
    for (const { fresh } of uses) {
      const entry = entryIn(fresh);
      const name = entry.effect === 'read' ? 'read' : entry.name;
      const pair: Pair = { ...fresh.scenario, names: [name, `another ${name}`], entries: [entry, entry], held: [0] };
      orders.push(await learnOrders(context, pair));
    }
    return { uses, orders };
  },
  plan: ({ uses = [], orders = [] }) =>
    specsOfPairs(orders).flatMap((spec) => {
      const use = uses[spec.pair]!;
      const { trace, differing, tables } = use;
      // The read before a write of the set-up has decided on it.
      const checks = trace.filter(({ kind }, at) => {
        const next = trace[at + 1];
        return kind === 'read' && next?.kind === 'write' && differing.includes(next);
      });
      const ofOddRows = trace.filter(({ touches }) => touches.some((table) => tables.includes(table)));
      if (!isOneOf(spec.point, [...checks, ...differing, ...ofOddRows])) return [];
      const isTelling = spec.action === 'hold' && isOneOf(spec.point, [...checks, ...differing.slice(0, 1)]);
      return specOfFirstUse(use, { ...spec, ...(isTelling && priorityOf(0)) });
    }),
  caseOf(spec, _, { uses, orders }) {
    const use = uses[spec.pair]!;
    const race = raceOf(use.context, orders[spec.pair]!, spec);
    // A set-up that ran twice may leave its damage in memory, where only the next request meets it.
    const attempt = use.context.verifier.checked(race.attempt, true);
    return caseOfFirstUse({ ...race, attempt }, (violation, { steps }) => {
      const failed = steps.flatMap(({ call }) => (call?.outcome === 'error' ? call : []));
      const race = { failed, ofEachProcess: use.ofEachProcess.map(nameOfFact) };
      return judged(use.context, { of: 'first-use', violation, setUp: use.differing, race });
    });
  },
};
