import { expect, test } from 'vitest';
import { watchWaiting } from './waiting.ts';

/** A machine whose counters the test sets: how many milliseconds each process has waited for a core. */
function machine(nodes: number[][], waitedMs: Record<number, number>) {
  let nowMs = 0;
  const waiting = watchWaiting(
    () => nodes,
    () => nowMs,
    (name) => {
      const ms = waitedMs[Number.parseInt(name, 10)];
      return ms === undefined ? null : `5 ${ms * 1e6} 7\n`;
    },
  );
  return (ms: number, added: Record<number, number>): number => {
    nowMs += ms;
    for (const [pid, more] of Object.entries(added)) waitedMs[Number(pid)] = (waitedMs[Number(pid)] ?? 0) + more;
    return waiting.read();
  };
}

test('tells the mean share of the nodes, and leaves out what they waited before', () => {
  expect(machine([[1], [2]], { 1: 9_000, 2: 9_000 })(2_000, { 1: 2_000, 2: 1_000 })).toBe(0.75);
});

test('a shell around a server does not halve its share', () => {
  expect(machine([[1, 2]], { 1: 0, 2: 0 })(2_000, { 2: 1_600 })).toBe(0.8);
});

test('between two windows the last one counts', () => {
  const after = machine([[1]], { 1: 0 });

  expect([after(500, { 1: 500 }), after(1_500, { 1: 500 }), after(500, {}), after(1_500, {})]).toEqual([
    0, 0.5, 0.5, 0,
  ]);
});

test('a node that has started anew counts from its start', () => {
  const nodes = [[1]];
  const after = machine(nodes, { 1: 9_000 });
  nodes[0] = [2];

  expect(after(2_000, { 2: 500 })).toBe(0.25);
});

test.each([[[]], [[[1]]]])('says 0 of the nodes %j where the machine tells nothing', (nodes) => {
  expect(machine(nodes, {})(2_000, {})).toBe(0);
});
