import type { FaultRecord } from '@qflow/core';
import { createRandom } from '@qflow/environments';
import { expect, test } from 'vitest';
import { armsOf, Knowledge, knowledgeSchema } from './knowledge.ts';
import type { Step } from './scenario.ts';

const step = (kind: string): Step => ({ fault: { kind }, gapMs: 0, forMs: 1_000 });

/** One fault from second 2 to second 3, and log lines by their second. */
function learn(knowledge: Knowledge, kind: string, lines: Readonly<Record<string, number>>): void {
  const fault = { injectedAtMs: 2_000, healedAtMs: 3_000, proof: { proved: true } } as FaultRecord;
  knowledge.learn(
    [step(kind)],
    { faults: [fault], phases: [{ phase: 'baseline', startedAtMs: 1_000, endedAtMs: 2_000 }] },
    Object.entries(lines).map(([text, second]) => ({ kind: 'log', text, timeNs: second * 1e9 })),
  );
}

test('prefers the fault that keeps showing something new, also after being stored', () => {
  const knowledge = new Knowledge();
  for (let run = 0; run < 8; run++) {
    learn(knowledge, 'pause', { resumed: 2.5 });
    learn(knowledge, 'crash', { [`repair ${run}`]: 2.5 });
  }
  const { bandit } = new Knowledge(knowledgeSchema.parse(JSON.parse(JSON.stringify(knowledge))));
  const random = createRandom(1);
  const chosen = Array.from({ length: 50 }, () =>
    bandit.choose(['pause', 'crash'], (kind) => armsOf(step(kind), undefined), random),
  );

  expect(chosen.filter((kind) => kind === 'crash').length).toBeGreaterThan(45);
});

test('offers a line as a moment only where it can come', () => {
  const knowledge = new Knowledge();
  learn(knowledge, 'crash', { booting: 0.5, compacting: 1.5, starting: 2.9, repairing: 3.5 });

  expect(knowledge.linesAfter('crash')).toEqual(['compacting', 'repairing']);
  expect(knowledge.linesAfter('pause')).toEqual(['compacting']);
});
