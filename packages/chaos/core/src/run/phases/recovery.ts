import type { Observation } from '../../cluster/cluster.ts';
import { ofHonestNodes } from '../../cluster/services.ts';
import { policyOf } from '../../experiment/run-policy.ts';
import { lengthOf } from '../../metrics/outages.ts';
import { isServed } from '../../workloads/driver.ts';
import { NotSteady, type Stage } from '../stage.ts';
import { failsWhenIdle, overloadIn } from './application.ts';
import { convergence, rehearsesFinalReads } from './convergence.ts';
import { falseHealthOf } from './health.ts';
import { livenessOf } from './liveness.ts';
import { answering, apart, behind, caughtUp, withoutVotes } from './node-states.ts';
import { Steps } from './recovery-steps.ts';
import { refusalHint } from './refusal-hint.ts';
import { sentBetween } from './requests.ts';
import { runMs, servesAgain, steadyService, timeEarlierRecoveries } from './steady-service.ts';

/** A node that has just come back on a busy machine is slow to answer; one that is down refuses at once. */
const OBSERVE_WITHIN_MS = 3_000;
/** What was asked last reaches every node in this time, or not at all. */
const SETTLED_WITHIN_MS = 5_000;
/** Where time costs nothing it can be waited for: what has not come to rest by then never will, whatever the links are like. */
const FOR_GOOD_MS = 30_000;

/**
 * Waits until the system is as before: served as in the baseline with every node in one condition and, once the
 * workload has ended, at one height. What is missing at the bound stands in the stage; the checks decide what it means.
 */
export async function recovery(stage: Stage): Promise<void> {
  const { cluster, experiment } = stage;
  const { withinMs } = experiment.recovery;
  const isQuiet = experiment.configuration?.endsQuietly === true;
  const observed = async (): Promise<readonly Observation[]> => {
    await stage.hook?.('whileRecovering');
    return statesOf(stage, isQuiet);
  };
  stage.enter('recovery', withinMs);
  timeEarlierRecoveries(stage);
  const steps = new Steps(stage);

  const atFirst = isQuiet ? [] : await statesOf(stage);
  if (isQuiet) await stage.load!.stop();
  else steps.take('served', await steadyService(stage, steps.fromMs));
  await steps.reach('answering', 'the fault', async () => {
    const now = await observed();
    return answering(now) ?? behind(now, atFirst);
  });
  await Promise.all([stage.load!.stop(), ...stage.openProbes]);
  // A quiet end must stay quiet: a probe would wake the node that forgot to catch up.
  if (!isQuiet && (steps.missed !== null || experiment.timeline.some(({ quiet, whenReady }) => quiet || whenReady))) {
    stage.falseHealth = await falseHealthOf(stage, steps.leftMs);
  }
  await stage.host.read();
  await steps.reach('caughtUp', 'the load', async () => caughtUp(await observed()));
  if (rehearsesFinalReads(stage)) await converge(stage, steps);
  steps.record();
  await diagnose(stage);

  // Late or not, what is read in the end says what is lost, and not what is still on its way.
  const isVirtual = experiment.isSwarm === true && cluster.fingerprint !== undefined;
  const settledByMs = runMs(stage) + (isVirtual ? FOR_GOOD_MS : SETTLED_WITHIN_MS);
  while (steps.missed !== null && runMs(stage) < settledByMs && caughtUp(await observed()) !== null) {
    await steps.pause();
  }
  const forGood = steps.missed === null || !isVirtual ? null : apart(await observed());
  if (forGood !== null && stage.recovery?.isRecovered === false) stage.recovery = { ...stage.recovery, forGood };
  // Where nobody asks, nobody is served.
  if (isQuiet) return;
  const progress = { firstServedAfterMs: firstServedAfterMs(stage, steps.fromMs), withinMs };
  stage.liveness = livenessOf(progress, cluster, ofHonestNodes(cluster, await cluster.observe(OBSERVE_WITHIN_MS)));
}

/** Whether the system serves again in time after a round, with every node back. A failure is recorded in the stage. */
export async function recoversBetweenRounds(stage: Stage): Promise<boolean> {
  if (!(await servesAgain(stage))) return false;
  const steps = new Steps(stage);
  steps.take('served', { afterMs: lengthOf(stage.recoveries.get(steps.fromMs)!) });
  await steps.reach('answering', 'the fault', async () => answering(await statesOf(stage)));
  stage.recoveries.set(steps.fromMs, steps.interval);
  stage.recovery ??= steps.missed;
  return steps.missed === null;
}

/** A node that lost its disk votes again once the others have decided more, which they do not where nobody asks. */
async function statesOf({ cluster, experiment }: Stage, isQuiet = false): Promise<readonly Observation[]> {
  const observations = ofHonestNodes(cluster, await cluster.observe(OBSERVE_WITHIN_MS));
  return experiment.workload.decidesNothing === true || isQuiet ? observations.map(withoutVotes) : observations;
}

async function converge(stage: Stage, steps: Steps): Promise<void> {
  const beforeNs = stage.cluster.clock.nowNs();
  const removalNs = stage.history.startNs() + steps.fromMs * 1e6;
  const found = await convergence(stage, beforeNs + steps.leftMs * 1e6, removalNs);
  if (steps.missed !== null) return;
  if ('missing' in found) {
    // Otherwise the checks alone tell of the loss.
    const isPromised = stage.experiment.terms?.promises?.consistency === 'eventual';
    if (isPromised) steps.miss(`the nodes have not converged: ${found.missing}`);
    return;
  }
  const waitedMs = found.isAtOnce ? 0 : (found.readAtNs - beforeNs) / 1e6;
  const afterMs = Math.max(steps.tookMs + waitedMs, found.lagMs);
  steps.take('converged', { afterMs });
  if (steps.leftMs >= 0) return;
  const missing = `acknowledged writes were late, and none is lost: the last showed after ${Math.round(afterMs)} ms`;
  steps.miss(missing, { tookMs: afterMs, ...(found.isBacklog && { isBacklog: true }) });
}

/** Tells a missed recovery from an overload, and adds the hint that the responses suggest. @throws NotSteady for an overload */
async function diagnose(stage: Stage): Promise<void> {
  let { recovery: missed } = stage;
  if (missed?.isRecovered !== false) return;
  if (policyOf(stage.experiment).diagnosesByRequests) {
    const overload = overloadIn(stage.history.soFar());
    // An overloaded server may shed load with prompt errors, too, but not once the load has stopped.
    const fails = (overload === null || missed.isRefusal === true) && (await failsWhenIdle(stage));
    if (overload !== null && !fails) throw new NotSteady(overload);
    if (fails) missed = { ...missed, isRefusal: true };
  }
  const hint = 'served' in missed.reachedAfterMs ? undefined : refusalHint(stage.history.soFar());
  const isStandstill =
    stage.experiment.configuration?.endsQuietly !== true && firstServedAfterMs(stage, stage.phase.startedAtMs) === null;
  stage.recovery = { ...missed, ...(hint !== undefined && { hint }), ...(isStandstill && { isStandstill }) };
}

function firstServedAfterMs(stage: Stage, fromMs: number): number | null {
  const firstNs = sentBetween(stage.requests(), stage.history.startNs() + fromMs * 1e6)
    .flatMap(({ invocation, completion }) =>
      invocation.due !== undefined && completion !== undefined && isServed(completion) ? completion.time : [],
    )
    .reduce((earliest, time) => Math.min(earliest, time), Infinity);
  return firstNs === Infinity ? null : runMs(stage, firstNs) - fromMs;
}
