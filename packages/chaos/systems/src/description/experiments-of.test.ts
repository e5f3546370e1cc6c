import { completedOperations, noLostWrites, recovered } from '@qflow/checkers';
import { at, crash, experiment, register, seconds } from '@qflow/core';
import { expect, test } from 'vitest';
import { command } from '../command/command.ts';
import { experimentsOf } from './experiments-of.ts';

const everybodys = experiment({
  name: 'nodes/leader-failure',
  question: 'Is it?',
  expectation: 'It is.',
  cluster: { nodes: 7 },
  workload: register(),
  timeline: [at(0, crash({ nodes: 'leader' }))],
  recovery: { withinMs: 1_000 },
  checks: [noLostWrites(), recovered({ withinMs: seconds(3) }), completedOperations({ atLeast: 1 })],
});

const target = (size: number) =>
  command({
    size,
    tolerance: (nodes) => Math.floor((nodes - 1) / 2),
    nodes: { start: () => ({ executable: 'true', arguments: [] }) },
  });

test('a system of one node is asked what it has when the node is back, not whether others serve', () => {
  const [alone] = experimentsOf({ target: target(1) }, [everybodys]);
  const [among] = experimentsOf({ target: target(3) }, [everybodys]);

  expect(alone).toMatchObject({
    beyondTolerance: { nodes: 1 },
    checks: [{ name: 'no-lost-writes' }, { name: 'completed-operations' }],
    leftOut: [{ what: 'recovered' }],
  });
  expect(among!.beyondTolerance).toBeUndefined();
  expect(among!.checks).toHaveLength(3);
});

test('nobody is asked for a compare-and-set that the system does not have', () => {
  const [asked] = experimentsOf({ target: target(3), operations: ['read', 'write'] }, [everybodys]);

  expect(asked!.workload.options).toMatchObject({ mix: { read: 0.4, cas: 0 } });
});
