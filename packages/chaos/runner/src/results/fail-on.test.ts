import { readFileSync } from 'node:fs';
import { type ChaosTestResults, resultSchema } from '@qflow/core';
import { type RunRecord, recordOf } from '@qflow/report';
import { expect, test } from 'vitest';
import { exitCodeUnder, failOnFrom } from './fail-on.ts';

const fixture = new URL('../../../report/fixtures/result.json', import.meta.url);
const result = resultSchema.parse(JSON.parse(readFileSync(fixture, 'utf8')));
const ended = (exitCode: number): ChaosTestResults => ({ ...result, exitCode });
const none = { runs: [], strange: [] };
const known = { runs: [{ record: { ...recordOf(result), id: 'before' }, directory: 'x' }], strange: [] };

test('only what was chosen fails the run; aborts, residue and signals always do', () => {
  const notes: string[] = [];
  const under = (choice: string, code: number, history = none) =>
    exitCodeUnder(failOnFrom(choice), ended(code), history, (line) => notes.push(line));

  expect([0, 1, 3, 4, 5, 130].map((code) => under('inconclusive', code))).toEqual([0, 1, 3, 4, 5, 130]);
  expect([0, 1, 3, 4, 5, 130].map((code) => under('fail', code))).toEqual([0, 1, 0, 4, 5, 130]);
  expect(notes).toEqual([]);

  expect(under('regression', 1)).toBe(1);
  expect(notes).toEqual(['Regression: nodes/multiple-failures fails, and there is no run before to compare with']);
  expect(under('regression', 1, known)).toBe(0);
  expect(under('regression', 5, known)).toBe(5);
  expect(notes.at(-1)).toBe('No regression: what fails has failed before.');
});

test('anything else is misuse', () => {
  expect(() => failOnFrom('regresion')).toThrow('--fail-on is "regresion"; did you mean "regression"?');
  expect(failOnFrom()).toBe('inconclusive');
});

test('the failure of one unnamed system does not excuse that of another', () => {
  const of = (file: string, name = 'own-system'): ChaosTestResults => {
    const described = JSON.parse(
      JSON.stringify(result).replace(/"replay":"[^"]*/g, `$& --config ${file} --duration 8ms`),
      (key, value) => (key === 'rerun' ? undefined : value),
    );
    return resultSchema.parse({
      ...described,
      exitCode: 1,
      run: { ...result.run, target: { ...result.run.target, name } },
    });
  };
  const after = (record: RunRecord, later: ChaosTestResults) =>
    exitCodeUnder('regression', later, { runs: [{ record, directory: 'x' }], strange: [] }, () => undefined);

  expect(after(recordOf(of('cart.yaml')), of('shop.yaml'))).toBe(1);
  expect(after(recordOf(of('cart.yaml')), of('./cart.yaml'))).toBe(0);
  expect(after(recordOf(of('old.yaml', 'cart')), of('new.yaml', 'cart'))).toBe(0);
  expect(after({ ...recordOf(of('cart.yaml')), source: undefined }, of('cart.yaml'))).toBe(0);
});

test('a record takes the file of an unnamed system from the result, whatever its name', () => {
  const run = { ...result.run, target: { ...result.run.target, name: 'own-system' }, source: "./Bo's --shop.yaml" };

  expect(recordOf({ ...result, run }).source).toBe("Bo's --shop.yaml");
});

/** The fixture's run, with every experiment changed alike. */
function withDetails(changes: object, exitCode: number): ChaosTestResults {
  const text = JSON.stringify(ended(exitCode), (_, value) => (value?.replay ? { ...value, ...changes } : value));
  return resultSchema.parse(JSON.parse(text));
}

const finding = { name: 'drains', verdict: 'fail', reason: 'a request was dropped', evidence: [] };
const passed = withDetails({ verdict: 'pass' }, 0);

function under(failOn: string, later: ChaosTestResults, ...before: readonly ChaosTestResults[]): number {
  const runs = before.map((one) => ({ record: recordOf(one), directory: 'x' }));
  return exitCodeUnder(failOnFrom(failOn), later, { runs, strange: [] }, () => undefined);
}

test('a warning fails the run only where that is asked for', () => {
  const warned = withDetails({ verdict: 'pass', warnings: [finding] }, 0);

  expect(['warning', 'inconclusive', 'fail', 'regression'].map((one) => under(one, warned))).toEqual([1, 0, 0, 0]);
  expect([3, 4, 5].map((exitCode) => under('warning', { ...warned, exitCode }))).toEqual([1, 4, 5]);
  expect([0, 1, 3].map((exitCode) => under('warning', { ...passed, exitCode }))).toEqual([0, 1, 3]);
});

test('wrong data and errors fail a run, and --fail-on asks for less or for more', () => {
  const checkWith = (consequence: string) => ({
    ...finding,
    evidence: [{ type: 'finding', id: 'a-00000001', cause: 'a', cases: [], lanes: [], consequence }],
  });
  const failedWith = (consequence: string, otherwise = 'pass') =>
    withDetails(
      { verdict: 'fail', checks: [checkWith(consequence)], withoutFindings: { verdict: otherwise, reason: '' } },
      1,
    );
  const noted = withDetails({ verdict: 'pass', warnings: [checkWith('minor')] }, 0);
  const runs = [failedWith('data'), failedWith('crash'), noted];

  expect(runs.map((one) => under('inconclusive', one))).toEqual([1, 1, 0]);
  expect(runs.map((one) => under('error', one))).toEqual([1, 1, 0]);
  expect(runs.map((one) => under('wrong-data', one))).toEqual([1, 0, 0]);
  expect(runs.map((one) => under('warning', one))).toEqual([1, 1, 1]);
  expect(under('wrong-data', failedWith('crash', 'inconclusive'))).toBe(3);
});

test('an accepted failure is neither a warning nor a regression', () => {
  const accepted = withDetails({ verdict: 'pass', accepted: [{ ...finding, why: 'known' }] }, 0);

  expect(['warning', 'error', 'regression'].map((one) => under(one, accepted, passed))).toEqual([0, 0, 0]);
});

test('a pass that the system turns into no verdict is a regression, until there is a verdict again', () => {
  const unserved = withDetails({ verdict: 'inconclusive', isCausedBySystem: true }, 3);
  const starved = withDetails({ verdict: 'inconclusive' }, 3);
  const failed = withDetails({ verdict: 'fail' }, 1);

  expect(under('regression', unserved, passed)).toBe(1);
  expect(under('regression', unserved, passed, starved, unserved)).toBe(1);
  expect(under('regression', starved, passed)).toBe(0);
  expect(under('regression', unserved)).toBe(0);
  expect(under('regression', unserved, passed, failed)).toBe(0);
});

test('the failure of an experiment that this run lacks is no regression of this run', () => {
  const before = known.runs[0]!.record;
  const other = { ...before.experiments[0]!, id: 'own/other', verdict: 'fail' as const };
  const record = { ...before, experiments: [...before.experiments, other] };

  expect(exitCodeUnder('regression', ended(1), { ...known, runs: [{ record, directory: 'x' }] }, () => undefined)).toBe(
    0,
  );
});

test('a record tells a halt from a stop for safety', () => {
  expect(recordOf({ ...result, run: { ...result.run, isHalted: true } }).isHalted).toBe(true);
  expect(recordOf(ended(4)).isHalted).toBeUndefined();
});
