import { isPhase } from '@qflow/checkers';
import { simulation } from '@qflow/environments';
import { anythingAtOnce } from '@qflow/plugin';
import { qflow } from '@qflow/targets';
import { expect, test } from 'vitest';
import { experimentNamed } from './detection/experiment-named.ts';
import { runOnce } from './detection/run.ts';

// Whoever presses Ctrl-C has found no fault in a sound system.

/** Events of the history, counted from the moment at which the harm begins. */
const moments = [300, 1_200] as const;

test.each([
  anythingAtOnce,
  ...[
    // Documents differ, and blocks are on their way.
    'distributed/crdt-conflicts',
    'resources/bandwidth-exhaustion',
    // Whoever was healed has not voted again.
    'nodes/recovery-and-rejoin',
    'nodes/failure-during-state-sync',
  ].map(experimentNamed),
])('$name fails at no moment at which it is cut short', async (experiment) => {
  for (const moment of moments) {
    const cut = new AbortController();
    let events = 0;
    const { result } = await runOnce({
      experiment,
      environment: simulation(),
      target: qflow(),
      seed: 1,
      signal: cut.signal,
      historyEvent(event) {
        if (events > 0 || (isPhase(event) && event.phase === 'harm')) events += 1;
        if (events === moment) cut.abort(new Error('enough'));
      },
    });
    expect([moment, result.verdict, result.reason]).toEqual([moment, 'inconclusive', 'the run was cut short: enough']);
  }
});
