import { expect, test } from 'vitest';
import { command } from '../command/command.ts';
import { exportedSystem } from './own-system.ts';

const target = command({ tolerance: () => 1, nodes: { start: () => ({ executable: 'true', arguments: [] }) } });
const mine = { name: 'mine', check: () => ({ verdict: 'pass' }) };

test('checks beside the default export, or on the target itself, run once', async () => {
  const other = { ...mine, name: 'other' };
  const checksOf = async (exported: Record<string, unknown>) => (await exportedSystem(exported)).checks;

  expect(await checksOf({ default: target, checks: [mine] })).toEqual([mine]);
  expect(await checksOf({ default: { ...target, checks: [mine] } })).toEqual([mine]);
  expect(await checksOf({ default: { target, checks: [other] }, checks: [mine] })).toEqual([other, mine]);
  expect(await checksOf({ default: { target, checks: [mine] }, checks: [mine], check: mine })).toEqual([mine]);
});

test('a module exports a target, by default or by name, alone or with what belongs to it', async () => {
  const checks: never[] = [];

  expect(await exportedSystem({ default: target })).toEqual({ target });
  expect(await exportedSystem({ default: async () => ({ target, checks }) })).toEqual({ target, checks });
  expect(await exportedSystem({ target, checks, forOthers: 1 })).toMatchObject({ target, checks });
});

test.each([
  [{ default: 7 }, /has to export a target, or \{ target, program, operations, experiments/],
  [{ tarhet: target }, /has to export a target/],
  [{ default: { target, cheks: [] } }, /it exports "cheks", which is unknown/],
  [{ default: { target, checks: 1 } }, /"checks" has to be a list/],
  [{ default: target, checks: mine }, /"checks" has to be a list/],
  [{ default: target, checkers: [mine] }, /"checkers" would never run/],
  [{ target, check: mine }, /"check" would never run/],
  [{ target, checks: [() => mine] }, /checks\[0\] is no check/],
])('says what is wrong with %o', async (exported, message) => {
  await expect(exportedSystem(exported)).rejects.toThrow(message);
});
