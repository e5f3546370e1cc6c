import type { CaseSelection } from '@qflow/core';
import { describe, expect, test } from 'vitest';
import type { CaseSpec } from '../cases/case.ts';
import { budgets } from '../kinds/attempts/budget.ts';
import { callFaults } from '../kinds/call-faults.ts';
import { kills } from '../kinds/kills.ts';
import type { Kind, Outline } from '../kinds/kind.ts';
import { pairRaces } from '../kinds/pair-races.ts';
import { refusedLogins } from '../kinds/refused-logins.ts';
import { series } from '../kinds/series.ts';
import { calls } from '../testing/shorthand.ts';
import { Planner } from './planner.ts';

const abilities = { concurrency: true, kills: true, connections: true, background: true, deployments: true } as const;
const plannerFor = (selection?: CaseSelection) => new Planner({ abilities, budget: budgets.brief }, selection);

function outlineWith(shapes: readonly string[]): Outline {
  const own = calls(...shapes);
  const pairs = [
    { names: ['POST /orders', 'its duplicate'], first: 'POST /orders', calls: [own, own], held: [0] },
  ] as const;
  return { name: 'POST /orders', label: '', calls: own, read: [], twoItems: [], hasInvariant: false, pairs };
}

/** The cases that run, the most telling first. */
const chosen = (kind: Kind, shapes: readonly string[], planner = plannerFor()) =>
  planner
    .select(kind.plan(outlineWith(shapes)).map((spec) => ({ spec })))
    .map(({ spec }) => spec)
    .sort((one, other) => one.rank - other.rank);
const shapesOf = (specs: readonly CaseSpec[]) => specs.map(({ point }) => point!.shape);

const request = ['read users', 'read plans', 'read stock', 'write stock', 'read prices', 'write orders', 'read news'];

test('a pair that runs with its second endpoint has the names that it has with its first', () => {
  const own = calls('write stock');
  const pairs = [
    { names: ['PUT /stock', 'POST /orders'], first: 'PUT /stock', calls: [own, own], held: [0, 1] },
  ] as const;

  expect(pairRaces.plan({ ...outlineWith([]), pairs }).map(({ fault, call }) => `${fault}: ${call}`)).toEqual([
    'with POST /orders: server → db: write stock',
    'with PUT /stock: (POST /orders) server → db: write stock',
  ]);
});

describe('under a brief budget', () => {
  test('the last read before each write is held first, and then the commit between the writes', () => {
    expect(shapesOf(chosen(pairRaces, request))).toEqual(['read stock', 'read prices', 'write stock', 'read users']);
  });

  test.each([
    ['an atomic statement', { canHoldCommit: true }, ['hold-commit']],
    ['a stored function', { canHoldCommit: true, kind: 'read', isDurable: false, mayWrite: true }, ['hold-commit']],
    ['an atomic call without a commit', { protocol: 'redis' }, ['hold']],
    ['a procedure', { hasSeveralStatements: true }, []],
  ] as const)('the own races of %s', (_, traits, actions) => {
    const own = [{ ...calls('write stock')[0]!, shape: 'update stock set amount = ?', ...traits }];
    const pairs = [{ ...outlineWith([]).pairs[0]!, calls: [own, own] }];
    const all = pairRaces.plan({ ...outlineWith([]), pairs }).map((spec) => ({ spec }));

    const specs = plannerFor()
      .select(all)
      .map(({ spec }) => spec);

    expect(specs).toMatchObject(actions.map((action) => ({ action, isOwnRace: true })));
  });

  test('errors go to the writes, and to the reads of written tables', () => {
    const errors = chosen(callFaults, request).filter(({ fault }) => fault === 'error');

    expect(shapesOf(errors)).toEqual(['write stock', 'write orders', 'read stock']);
  });

  test('no kill follows the last commit', () => {
    expect(shapesOf(chosen(kills, ['write stock', 'write orders']))).toEqual(['write stock']);
  });

  test('one series fails the first write', () => {
    expect(chosen(series, request)).toMatchObject([{ fault: '21 errors', point: { shape: 'write stock' } }]);
  });

  test('each link refuses its logins once in a run', () => {
    const planner = plannerFor();

    expect(chosen(refusedLogins, request, planner)).toHaveLength(1);
    expect(shapesOf(chosen(refusedLogins, ['write users', 'POST /mails'], planner))).toEqual(['POST /mails']);
  });

  test('--all-cases and --case know no quota', () => {
    const only = 'with its duplicate: server → db: read news';

    expect(chosen(pairRaces, request, plannerFor('all'))).toHaveLength(request.length);
    expect(shapesOf(chosen(pairRaces, request, plannerFor({ only })))).toEqual(['read news']);
  });
});
