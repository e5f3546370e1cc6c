import type { Observation } from '../../cluster/cluster.ts';
import { policyOf } from '../../experiment/run-policy.ts';
import { SUCCESS_TOLERANCE } from '../../metrics/outages.ts';
import { NotSteady, type RecoveryOutcome, type Stage } from '../stage.ts';
import { failsWhenIdle, overloadIn } from './application.ts';
import { convergence, rehearsesFinalReads } from './convergence.ts';
import { falseHealthOf } from './health.ts';
import { livenessOf } from './liveness.ts';
import { refusalHint } from './refusal-hint.ts';
import { steadyService } from './steady-service.ts';

const POLL_MS = 50;
/** To look costs the nodes work: whatever takes long is looked at less often, to within this share of the time that it takes. */
const LOOKED_AT_WITHIN = 0.05;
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
  const { cluster, experiment, cut } = stage;
  const { withinMs } = experiment.recovery;
  const { decidesNothing = false } = experiment.workload;
  const isQuiet = experiment.configuration?.endsQuietly === true;
  const observed = async (): Promise<readonly Observation[]> => {
    await stage.hook?.('whileRecovering');
    const observations = await cluster.observe(OBSERVE_WITHIN_MS);
    // A node that lost its disk votes again once the others have decided more, which they do not where nobody asks.
    return decidesNothing || isQuiet ? observations.map(withoutVotes) : observations;
  };
  stage.enter('recovery', withinMs);
  const startMs = cluster.clock.nowNs() / 1e6;
  const promises = experiment.terms?.promises;
  /** Time spent on confirming a step that had been reached: it does not count against the system. */
  let confirmingMs = 0;
  const tookMs = (): number => cluster.clock.nowNs() / 1e6 - startMs - confirmingMs;
  const pause = (): Promise<void> => cluster.clock.sleep(Math.max(POLL_MS, tookMs() * LOOKED_AT_WITHIN), cut.signal);
  stage.load!.tally.expectProgressFrom(startMs);

  const reachedAfterMs: Record<string, number> = {};
  let missing: string | null = null;
  /** Waits for one step, unless an earlier one was missed. */
  const reach = async (step: string, lacks: () => string | null | Promise<string | null>): Promise<void> => {
    while (missing === null) {
      const lookedAtMs = tookMs();
      const what = await lacks();
      if (what === null) {
        if (promises !== undefined) confirmingMs += tookMs() - lookedAtMs;
        reachedAfterMs[step] = tookMs();
        return;
      }
      if (tookMs() > withinMs) missing = what;
      else await pause();
    }
  };

  if (isQuiet) await stage.load!.stop();
  else if (promises === undefined) await reach('served', () => servedAgain(stage, startMs));
  else {
    const steady = await steadyService(stage);
    if ('missing' in steady) {
      missing = steady.missing;
      if (steady.isRefusal) {
        stage.recovery = { isRecovered: false, missing, withinMs, reachedAfterMs, isRefusal: true };
      }
    } else {
      // Steady service is timed by when requests were sent, and cannot have begun before the first response.
      reachedAfterMs.served = Math.max(steady.afterMs, (stage.load!.tally.firstServedAtMs ?? startMs) - startMs);
      confirmingMs = tookMs() - reachedAfterMs.served;
    }
  }
  await reach('answering', async () => answering(await observed()));
  await stage.load!.stop();
  // A quiet end must stay quiet: a probe would wake the node that forgot to catch up.
  if (!isQuiet && (missing !== null || experiment.timeline.some(({ quiet, whenReady }) => quiet || whenReady))) {
    const beforeMs = tookMs();
    stage.falseHealth = await falseHealthOf(stage, withinMs - beforeMs);
    confirmingMs += tookMs() - beforeMs;
  }
  await stage.host.read();
  await reach('caughtUp', async () => caughtUp(await observed()));
  if (rehearsesFinalReads(stage)) {
    const beforeMs = tookMs();
    const beforeNs = cluster.clock.nowNs();
    const found = await convergence(stage, beforeNs + (withinMs - beforeMs) * 1e6);
    const afterMs = 'missing' in found || found.isAtOnce ? beforeMs : beforeMs + (found.readAtNs - beforeNs) / 1e6;
    confirmingMs += tookMs() - afterMs;
    if ('missing' in found) {
      // Otherwise the checks alone tell of the loss.
      if (promises?.consistency === 'eventual') missing ??= `the nodes have not converged: ${found.missing}`;
    } else if (missing === null) {
      reachedAfterMs.converged = afterMs;
      if (!found.isAtOnce && afterMs > withinMs) {
        missing = `acknowledged writes were late, and none is lost: the last showed after ${Math.round(afterMs)} ms`;
        stage.recovery ??= {
          isRecovered: false,
          missing,
          withinMs,
          reachedAfterMs,
          ...(found.isBacklog && { isBacklog: true }),
        };
      }
    }
  }
  // An earlier recovery that was missed stands, whatever came later.
  stage.recovery ??= outcomeOf(missing, tookMs(), withinMs, reachedAfterMs);
  if (policyOf(experiment).diagnosesByRequests && !stage.recovery.isRecovered) {
    const overload = overloadIn(stage.history.soFar());
    // An overloaded server may shed load with prompt errors, too, but not once the load has stopped.
    const fails = (overload === null || stage.recovery.isRefusal === true) && (await failsWhenIdle(stage));
    if (overload !== null && !fails) throw new NotSteady(overload);
    if (fails) stage.recovery = { ...stage.recovery, isRefusal: true };
  }
  const hint =
    stage.recovery.isRecovered || 'served' in reachedAfterMs ? undefined : refusalHint(stage.history.soFar());
  if (hint !== undefined && !stage.recovery.isRecovered) stage.recovery = { ...stage.recovery, hint };
  // Late or not, what is read in the end says what is lost, and not what is still on its way.
  const isVirtual = experiment.isSwarm === true && cluster.fingerprint !== undefined;
  const settledByMs = tookMs() + (isVirtual ? FOR_GOOD_MS : SETTLED_WITHIN_MS);
  while (missing !== null && tookMs() < settledByMs && caughtUp(await observed()) !== null) {
    await pause();
  }
  const forGood = missing === null || !isVirtual ? null : apart(await observed());
  if (forGood !== null && !stage.recovery.isRecovered) stage.recovery = { ...stage.recovery, forGood };
  // Where nobody asks, nobody is served.
  if (isQuiet) return;
  const servedAtMs = stage.load!.tally.firstServedAtMs;
  const firstServedAfterMs = servedAtMs === null ? null : servedAtMs - startMs;
  stage.liveness = livenessOf({ firstServedAfterMs, withinMs }, cluster, await cluster.observe(OBSERVE_WITHIN_MS));
}

/** Whether the system serves again in time after a round, with every node back. A failure is recorded in the stage. */
export async function recoversBetweenRounds(stage: Stage): Promise<boolean> {
  const { cluster, experiment, cut } = stage;
  const { withinMs } = experiment.recovery;
  const startMs = cluster.clock.nowNs() / 1e6;
  for (;;) {
    await cluster.clock.sleep(5 * POLL_MS, cut.signal);
    const seen = await cluster.observe(OBSERVE_WITHIN_MS);
    const missing =
      servedAgain(stage, startMs) ??
      answering(experiment.workload.decidesNothing === true ? seen.map(withoutVotes) : seen);
    if (missing === null) return true;
    if (cluster.clock.nowNs() / 1e6 - startMs > withinMs + servedWindowMs(stage)) {
      stage.recovery = { isRecovered: false, missing, withinMs, reachedAfterMs: {} };
      return false;
    }
  }
}

/** A node that fails is not well, whatever it is asked for; whether it votes matters where there is something to vote on. */
const withoutVotes = ({ condition, ...observation }: Observation): Observation =>
  condition === 'failing' ? { ...observation, condition } : observation;

function outcomeOf(
  missing: string | null,
  tookMs: number,
  withinMs: number,
  reachedAfterMs: Readonly<Record<string, number>>,
): RecoveryOutcome {
  if (missing === null && tookMs <= withinMs) return { isRecovered: true, tookMs, reachedAfterMs };
  const late = `it was not as before: that took ${Math.round(tookMs)} ms`;
  return { isRecovered: false, missing: missing ?? late, withinMs, reachedAfterMs };
}

const servedWindowMs = ({ experiment }: Pick<Stage, 'experiment'>): number =>
  Math.max(500, (10 / experiment.workload.ratePerSecond) * 1_000);

/** Whether as many operations end served as fall due: what is under way for a while is not lost, and does not count as such. */
function servedAgain({ load, cluster, experiment, baselineShare }: Stage, startMs: number): string | null {
  const windowMs = servedWindowMs({ experiment });
  const toMs = cluster.clock.nowNs() / 1e6;
  const fromMs = toMs - windowMs;
  // Only what happens after the healing says that the system has recovered from it.
  if (fromMs < startMs) return 'the workload has not run long enough since the healing';

  const { due } = load!.tally.between(fromMs, toMs);
  const share = due === 0 ? 0 : load!.tally.endedBetween(fromMs, toMs) / due;
  const before = baselineShare ?? 1;
  if (share >= SUCCESS_TOLERANCE * before) return null;
  return `${percent(share)} of the operations are served, before the faults it was ${percent(before)}`;
}

const percent = (share: number): string => `${(share * 100).toFixed(0)} %`;

/** Every node answers, and all are in one condition, as far as the target knows it. */
function answering(observations: readonly Observation[]): string | null {
  const silent = observations.find(({ answered }) => !answered);
  if (silent !== undefined)
    return `${silent.node.name} does not answer${silent.cause === undefined ? '' : `: ${silent.cause}`}`;
  return unlike(observations, ({ condition }, first) => condition !== first.condition);
}

/** As above, and at rest: what only a quiet system can be. */
const caughtUp = (observations: readonly Observation[]): string | null =>
  answering(observations) ?? apart(observations);

/** Null with nothing left to do, all at one height, and with the same digests. */
function apart(observations: readonly Observation[]): string | null {
  const busy = observations.find(({ underWay = 0 }) => underWay > 0);
  return (
    (busy === undefined ? null : `${busy.node.name} says that ${busy.underWay} are still under way`) ??
    unlike(
      observations,
      (one, first) => one.height !== first.height || digestsDiffer(one.digests ?? {}, first.digests ?? {}),
    )
  );
}

const digestsDiffer = (one: Readonly<Record<string, string>>, other: typeof one): boolean =>
  Object.keys({ ...one, ...other }).some((part) => one[part] !== other[part]);

function unlike(
  observations: readonly Observation[],
  differs: (one: Observation, first: Observation) => boolean,
): string | null {
  const [first] = observations;
  const other = first === undefined ? undefined : observations.find((one) => differs(one, first));
  if (first === undefined || other === undefined) return null;
  return `${other.node.name} is ${show(other)}, ${first.node.name} ${show(first)}`;
}

const show = ({ height, condition, ...observed }: Observation): string =>
  [
    condition,
    height === undefined ? undefined : `at height ${height}`,
    ...Object.entries(observed.digests ?? {}).map(([part, digest]) => `with ${part} ${digest}`),
  ]
    .filter((part) => part !== undefined)
    .join(' ');
