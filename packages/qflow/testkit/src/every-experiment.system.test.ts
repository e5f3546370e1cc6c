import { expect, test } from 'vitest';
import { soundRun } from './detection/sound-runs.ts';
import { simulatedExperiments } from './simulated-experiments.ts';

test.each(simulatedExperiments.map(({ name }) => name))('%s passes in simulation', async (name) => {
  const { verdict, reason } = await soundRun(name, 1);

  expect(verdict, reason).toBe('pass');
});

/** Events by which the reports of these experiments name how the system helped itself, from the first seed. */
const helped: Readonly<Record<string, readonly string[]>> = {
  // Retry with backoff, and a lost executor replaced.
  'nodes/single-failure': ['retry-waiting', 'step-reassigned'],
  // Degraded service.
  'nodes/cascading-failures': ['quorum-lost'],
  'nodes/recovery-and-rejoin': ['log-set-aside'],
  'nodes/failure-during-state-sync': ['sync-resumed'],
  'network/healing-and-reconciliation': ['documents-merged'],
  'distributed/event-ordering': ['events-caught-up'],
};

test.each(Object.entries(helped))('the report of %s names how the system helped itself: %j', async (name, events) => {
  expect((await soundRun(name, 1)).mechanisms).toEqual(expect.arrayContaining([...events]));
});
