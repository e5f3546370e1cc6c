import { failedChecks } from '@qflow/core';
import { type Rules, soundRules } from '@qflow/engine';
import { simulation } from '@qflow/environments';
import { qflow } from '@qflow/targets';
import { expect, test } from 'vitest';
import { runOnce } from '../detection/run.ts';
import { scenariosWith } from './scenarios.ts';

const { consensus, epochs } = soundRules;

test.each<{ bug: string; rules: Partial<Rules>; step: string; check: string }>([
  {
    bug: 'nodes without a vote report ready',
    rules: { consensus: { ...consensus, rejoinsWhenIdle: false, countsOnlyVoters: false } },
    step: 'wipe',
    check: 'honest-health',
  },
  {
    bug: 'an emptied node never rejoins an idle cluster',
    rules: { consensus: { ...consensus, rejoinsWhenIdle: false } },
    step: 'wipe',
    check: 'back-to-steady-state',
  },
  {
    bug: 'a removed validator takes writes',
    rules: { epochs: { ...epochs, refusesWhenRemoved: false } },
    step: 'remove-member',
    check: 'removed-member-refuses',
  },
])(
  'a generated scenario fails $check where $bug, and passes the sound engine',
  { timeout: 600_000 },
  async ({ rules, step, check }) => {
    const environment = simulation();
    for (const scenario of scenariosWith(step, 2, environment)) {
      const { result } = await runOnce({
        ...scenario,
        environment,
        target: qflow({ rules: { ...soundRules, ...rules } }),
      });
      if (!failedChecks(result).includes(check)) continue;

      const { result: sound } = await runOnce({ ...scenario, environment, target: qflow() });
      expect(sound.verdict, sound.reason).toBe('pass');
      return;
    }
    expect.fail('no scenario found it');
  },
);
