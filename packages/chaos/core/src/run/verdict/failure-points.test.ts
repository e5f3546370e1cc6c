import { linearizable, noLostElements } from '@qflow/checkers';
import { expect, test } from 'vitest';
import { type Explanation, explained } from './explain.ts';
import { failurePointsOf } from './failure-points.ts';
import { frameworkChecks } from './framework-checks.ts';

const failed = (check: Explanation, evidence: object[] = []) =>
  explained([{ name: check.name, verdict: 'fail', reason: 'no', evidence }], [check]);

test.each<[string, Explanation, string, string]>([
  ['linearizability', linearizable(), 'safety', 'critical'],
  ['lost elements', noLostElements(), 'durability', 'critical'],
  ['recovery', frameworkChecks(null)[0]!, 'recovery', 'major'],
  ['no stated kind', { name: 'p99' }, 'other', 'major'],
  ['timing', { name: 'p99', timing: true }, 'performance', 'minor'],
  ['a stated severity', { name: 'p99', category: 'performance', severity: 'critical' }, 'performance', 'critical'],
  ['an unknown severity', { name: 'p99', severity: 'high' as never }, 'other', 'major'],
])('a failed check of %s has its category and severity', (_, check, category, severity) => {
  const points = failurePointsOf({ id: 'nodes/x', checks: failed(check), residue: [], faults: [] });

  expect(points).toMatchObject([{ category, severity }]);
});

test('advice follows from the evidence, and blames no node where that points nowhere', () => {
  const write = { type: 'ok', f: 'write', node: 'n7', time: 1 };
  const adviceAfterReadAt = (node: string) =>
    failed(linearizable(), [write, { type: 'ok', f: 'read', node, time: 2 }])[0]?.advice;

  expect(adviceAfterReadAt('n6')).toMatch(/promises\.consistency.* read mode .*: n6 answered without what n7 /);
  expect(adviceAfterReadAt('n7')).toMatch(/promises\.consistency.* consistency level/);
  expect(adviceAfterReadAt('n7')).not.toMatch(/n7|read mode/);
});

test('advice that throws leaves the failure as it is', () => {
  expect(failed({ name: 'p99', advice: () => JSON.parse('') })).toEqual(failed({ name: 'p99' }));
});
