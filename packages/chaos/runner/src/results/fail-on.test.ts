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
    );
    return { ...described, exitCode: 1, run: { ...result.run, target: { ...result.run.target, name } } };
  };
  const after = (record: RunRecord, later: ChaosTestResults) =>
    exitCodeUnder('regression', later, { runs: [{ record, directory: 'x' }], strange: [] }, () => undefined);

  expect(after(recordOf(of('cart.yaml')), of('shop.yaml'))).toBe(1);
  expect(after(recordOf(of('cart.yaml')), of('./cart.yaml'))).toBe(0);
  expect(after(recordOf(of('old.yaml', 'cart')), of('new.yaml', 'cart'))).toBe(0);
  expect(after({ ...recordOf(of('cart.yaml')), source: undefined }, of('cart.yaml'))).toBe(0);
});
