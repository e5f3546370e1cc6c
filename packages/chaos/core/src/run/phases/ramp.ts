import type { MeasuredMetric } from '../../result/result.ts';
import { conditionsOf } from '../../safety/conditions.ts';
import type { Production } from '../../safety/production.ts';
import { rampSteps } from '../../safety/ramp-steps.ts';
import { SignalWatch } from '../../safety/signal-watch.ts';
import type { Stage } from '../stage.ts';
import { FailedForGood } from '../verdict/failed-for-good.ts';
import { runCheck } from '../verdict/run-check.ts';
import { restartExited } from './exits.ts';
import { whenAborted } from './harm.ts';
import { recoversBetweenRounds } from './recovery.ts';

/**
 * In production, smaller faults come before the timeline, and each step needs the signals to hold after the one before.
 * Resolves with false if the system did not recover from one.
 */
export async function ramp(stage: Stage, { budget, rampPauseMs }: Production): Promise<boolean> {
  const { cluster, experiment, rules, probes, host, schedule, settings, injector, cut } = stage;
  stage.signals = new SignalWatch(
    {
      ...{ cluster, experiment, probes, host },
      // The deadline is that of the timeline, which watches it itself.
      conditions: conditionsOf(experiment, rules).filter(({ stop }) => stop !== 'deadline'),
      tally: stage.load!.tally,
      harmMs: schedule.harmMs,
      onStop: (reason) => cut.abort(reason),
    },
    budget,
  );
  await stage.signals.begin();
  stage.enter('ramp', null);

  const stopped = whenAborted(cut.signal);
  stopped.catch(() => undefined);
  for (const step of rampSteps(schedule, cluster, settings.intensity)) {
    for (const fault of step) {
      stage.injecting = injector.run(fault, cut.signal);
      await Promise.race([stage.injecting, stopped]);
      requireVerified(stage);
      await restartExited(stage);
      if (!(await recoversBetweenRounds(stage))) return false;
      await stage.signals.hold(0, cut.signal);
    }
    await stage.signals.hold(rampPauseMs, cut.signal);
    requireNoViolation(stage);
  }
  return true;
}

/** A step without a verified effect says nothing about the next one. */
function requireVerified({ injector }: Stage): void {
  for (const { description, proof, healed } of injector.usedRecords()) {
    const failed = [proof, healed].find(({ proved }) => !proved);
    if (failed !== undefined) throw new Error(`the ramp could not verify "${description}": ${failed.reason}`);
  }
}

function requireNoViolation({ experiment, history }: Stage): void {
  const final = experiment.checks.filter(
    ({ isFinalOnceFailed, timing }) => isFinalOnceFailed === true && timing !== true,
  );
  const failed = final.find((check) => runCheck(check, history.soFar()).verdict === 'fail');
  if (failed !== undefined) throw new FailedForGood(failed.name);
}

/** In production, the experiment's charge to the budget. */
export function budgetMetrics({ signals }: Stage): Record<string, MeasuredMetric> {
  if (signals === undefined) return {};
  const definition = 'Time in which a signal was out of bounds, rounded up. It is charged to the weekly budget.';
  return { badSeconds: { value: signals.badSeconds, unit: 's', n: 1, interval: null, definition } };
}
