import { expect, test } from 'vitest';
import type { Subject } from '../cases/subject.ts';
import { budgets } from '../kinds/attempts/budget.ts';
import { kinds } from '../kinds/catalogue.ts';
import { Planner } from '../plan/planner.ts';
import { kindsFor, latePhasesOf } from './phases.ts';

const abilities = { concurrency: true, background: true, kills: true, connections: true, deployments: true } as const;
const planner = new Planner({ abilities, budget: budgets.brief });
const functionWith = (guessedAs?: string) =>
  ({ scenario: { entries: [{ kind: 'call', guessedAs }] } }) as never as Subject;

test('a guessed function gets the races of a named one, and no faults', () => {
  expect(kindsFor(functionWith('book'), planner, ['races', 'calls'])).toEqual(
    kindsFor(functionWith(), planner, ['races']),
  );
});

test('recorded traffic has its kills first among the late phases, and its fresh deployments last', () => {
  const phases = latePhasesOf(kinds, { entriesLastFor: 'restart', restarts: true });
  const names = phases.map(({ name, kind }) => kind?.name ?? name);

  expect([names[0], ...names.slice(-2)]).toEqual(['kills', 'first-use-races', 'first-use-faults']);
  expect(phases.filter(({ isOptional }) => !isOptional)).toEqual([phases[0]]);
});
