import { expect, test } from 'vitest';
import type { RunConfiguration } from '../../experiment/configuration.ts';
import { Coverer } from './coverer.ts';

const world = (faults: readonly object[]): RunConfiguration => ({
  nodes: 4,
  clients: 4,
  conditions: null,
  workload: null,
  baselineMs: 500,
  harmMs: 5_000,
  timeline: faults.map((fault) => ({
    label: null,
    starts: { atMs: 0 },
    fault: { kind: 'crash', ...fault },
    lastsMs: 100,
    repeats: null,
  })),
  isTimed: false,
});
const [crash, pause, wipe] = [{ kind: 'crash' }, { kind: 'pause' }, { kind: 'wipe' }];

test('it takes the faults that have not met yet, though each of them is known', () => {
  const coverer = new Coverer();
  const [known, other, unmet] = [world([crash, pause]), world([pause, wipe]), world([wipe, crash])];
  for (const one of [known, other, other, known]) coverer.choose([one]);
  coverer.choose([world([crash])]);

  expect(coverer.choose([known, unmet, other])).toBe(unmet);
});

test('other numbers make no other fault, and other options do', () => {
  const lie = (shares: object) => world([{ kind: 'lie', garble: 0, withhold: 0, ...shares }]);
  const coverer = new Coverer();
  const withholding = lie({ withhold: 0.5 });
  coverer.choose([lie({ garble: 0.2 })]);

  expect(coverer.choose([lie({ garble: 0.9 }), withholding])).toBe(withholding);
});
