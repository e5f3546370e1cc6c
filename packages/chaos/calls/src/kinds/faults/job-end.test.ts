import { expect, test } from 'vitest';
import { analysis } from '../../testing/actors.ts';
import { simulate } from '../../testing/simulate.ts';

test.each([
  [undefined, []],
  ['stays-running', ['spend reports success, and its job gets stuck; status stays "running"']],
  ['keeps-part', []],
  ['keeps-fee', ['spend reports success, and its job never writes cards']],
] as const)('a job that may end as failed (bug: %s)', async (bug, titles) => {
  const { findings, rules } = await simulate('calls', analysis(bug));

  expect([...new Set(findings.flatMap(({ title, onlyWarns }) => (onlyWarns ? [] : title)))]).toEqual(titles);
  expect(rules.includes('failed-job')).toBe(bug === 'keeps-part');
});
