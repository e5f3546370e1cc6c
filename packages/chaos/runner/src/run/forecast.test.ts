import type { Experiment } from '@qflow/core';
import { expect, test } from 'vitest';
import { budgetOf } from './forecast.ts';

const request = { target: {}, environment: {}, settings: {} } as Parameters<typeof budgetOf>[1];
const trial = { readyAfterMs: 0, startsMs: {} };
const withCases = (more: object = {}) =>
  ({
    name: 'races/spend',
    timeline: [],
    checks: [],
    workload: {},
    cases: { needs: [], ...more },
  }) as unknown as Experiment;

test.each([
  ['all that the others do not need', 600, 2, {}, 540],
  ['an even share', 60, 2, {}, 20],
  ['enough to get to its cases', 60, 19, {}, 10],
  ['no more than is left', 4, 0, {}, 4],
  ['the bound of --quick', Infinity, 1, { selection: 'quick' }, 20],
  ['no bound without a flag', Infinity, 1, {}, undefined],
  ['no bound beside that of traffic', 60, 0, { rewinds: true }, undefined],
])('an experiment with cases gets %s', (_, leftS, later, cases, expectedS) => {
  const { casesMs } = budgetOf(() => leftS * 1_000, request, trial);

  expect(casesMs(withCases(cases), Array(later).fill(withCases()))).toBe(expectedS && expectedS * 1_000);
});
