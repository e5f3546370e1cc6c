import { readFileSync } from 'node:fs';
import { type CaseFinding, type ChaosTestResults, type ExperimentResult, printRerun, resultSchema } from '@qflow/core';
import { expect, test } from 'vitest';
import { historyOfGroup, otherBugsBeside, repeatsOfGroup } from './repeats.ts';

const fixture = resultSchema.parse(
  JSON.parse(readFileSync(new URL('../../fixtures/result.json', import.meta.url), 'utf8')),
);

/** A race of `POST /NAME`, which `test_NAME` has shown. */
const findingOf = (name: string, group: string): CaseFinding => ({
  type: 'finding',
  id: name,
  group,
  consequence: 'data',
  cause: 'doubled',
  cases: [`case-${name}`],
  endpoints: [`POST /${name}`],
  tests: [`test_${name}`],
  seenIn: [{ endpoint: `POST /${name}`, path: 'p', damage: [] }],
  summary: 'two rows',
  cure: 'Lock the row.',
  lanes: [],
  steps: [],
  comparedWith: '',
  differences: [],
});

/** @param testsOfPath those in which the cases of each path have run */
function resultOf(
  findings: readonly CaseFinding[],
  testsOfPath: string[] | undefined,
  keys: Partial<ExperimentResult> = {},
): ChaosTestResults {
  const outcome = { requests: 1, cases: 1, outcome: 'failed' } as const;
  const path = { id: 'p', effect: 'adds', request: '', ...outcome, ...(testsOfPath && { tests: testsOfPath }) };
  const detail: ExperimentResult = {
    ...fixture.nodeFailure.details[0]!,
    id: 'races/tests',
    verdict: 'fail',
    rerun: {
      isOfTests: true,
      experiments: ['races/tests'],
      flags: [],
      testCommand: ['pytest'],
      repeatsInOneCase: true,
    },
    checks: [{ name: 'serial-order', verdict: 'fail', evidence: [...findings] }],
    endpoints: findings.map(({ id }) => ({ name: `POST /${id}`, ...outcome, paths: [path] })),
    ...keys,
  };
  return {
    ...fixture,
    nodeFailure: { ...fixture.nodeFailure, details: [detail] },
    networkPartition: fixture.byzantineNode,
  };
}

const commandsOfGroup = (id: string, results: ChaosTestResults[]) =>
  repeatsOfGroup(historyOfGroup(id, results).occurrences).map(({ rerun, selection }) => printRerun(rerun, selection));

const [a, b, other] = [findingOf('a', 'one'), findingOf('b', 'one'), findingOf('c', 'another')];
const ofBoth = "qflow-chaos test races/tests --endpoint 'POST /a' --endpoint 'POST /b'";

test('one command runs the endpoints of the whole group, with all tests that their cases have used', () => {
  expect(commandsOfGroup('a', [resultOf([a, b, other], ['test_partner'])])).toEqual([
    `${ofBoth} --all-tests --test 'test_a' --test 'test_partner' --test 'test_b' -- pytest`,
  ]);
});

test.each([
  ['are unknown', undefined],
  ['have a masked name', ['test_key[***]']],
])('all tests run where those of a path %s', (_, tests) => {
  expect(commandsOfGroup('a', [resultOf([a, b], tests)])).toEqual([`${ofBoth} -- pytest`]);
});

test('an earlier `again` of one case hides no member of the group, and a later whole run replaces it', () => {
  const first = resultOf([a, b], undefined);

  expect(commandsOfGroup('a', [resultOf([a], undefined, { isPartial: true }), first])).toEqual([`${ofBoth} -- pytest`]);
  expect(commandsOfGroup('a', [resultOf([a], undefined), first]).join()).not.toContain('POST /b');
});

test('a written operation runs its whole experiment', () => {
  const { endpoints, tests, seenIn, ...ofOperation } = a;
  const rerun = {
    isOfTests: false,
    experiments: ['races/pay'],
    flags: ['--seed', '1'],
    testCommand: [],
    repeatsInOneCase: true,
  };
  const keys = { id: 'races/pay', rerun };

  expect(commandsOfGroup('a', [resultOf([ofOperation], undefined, keys)])).toEqual([
    'qflow-chaos run races/pay --seed 1',
  ]);
});

test('a fix has to remove the findings on its line, but no other bug of its paths', () => {
  const at = (line: number, finding: CaseFinding) => ({ ...finding, places: [{ file: 'a.py', line }] });
  const all = [at(1, a), at(1, b), at(2, findingOf('further', 'one')), findingOf('unplaced', 'one'), other];

  expect(otherBugsBeside('a', resultOf(all, undefined)).toSorted()).toEqual(['c', 'further']);
});
