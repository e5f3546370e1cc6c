import type { ExperimentResult } from '@qflow/core';
import { expect } from 'vitest';
import { serving } from './servers.ts';

/** The keys of a production file. Its signal is breached once `output` shows the second step of the experiment `own/stopped`. */
export async function guardsFor(requiredLabels: object, output: () => string) {
  const url = await serving((_, response) => {
    const steps = output().match(/^own\/stopped: .*: verified$/gm)?.length;
    response.end(steps === 2 && !output().includes('cut short') ? '1' : '0');
  });
  const checks = [{ 'completed-operations': { atLeast: 5 } }];
  return {
    production: true,
    probes: { errors: { url } },
    safety: { requiredLabels, rampPause: '100ms', stopConditions: [{ stop: 'probe', probe: 'errors', above: 0 }] },
    experiments: [
      { name: 'own/passed', timeline: [{ fault: 'pause', for: '1s' }], checks },
      { name: 'own/stopped', timeline: [{ fault: 'partition', for: '40s' }], checks },
    ],
  };
}

export function expectRampAndStop(details: readonly ExperimentResult[], output: string): void {
  expect(
    details.map(({ verdict, faults }) => `${verdict} after ${faults.length}`),
    output,
  ).toEqual(['pass after 3', 'aborted after 2']);
  expect(details[1]?.reason).toContain('the probe "errors" says 1');
  process.stdout.write(
    `the partition was removed ${details[1]?.abort?.harmRemovedMs.toFixed(0)} ms after the breach\n`,
  );
}
