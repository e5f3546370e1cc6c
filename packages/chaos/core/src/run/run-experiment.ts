import { messageOf } from '../cluster/bounded.ts';
import type { ResidueFinding } from '../cluster/residue.ts';
import type { CaseRun } from '../experiment/cases.ts';
import { recordHistory } from '../history/record.ts';
import { overloadOf } from './overload.ts';
import { guardPhases } from './phase-bounds.ts';
import { baseline } from './phases/baseline.ts';
import { type DeployAnother, runCases } from './phases/cases.ts';
import { deploy, type ExperimentRequest } from './phases/deploy.ts';
import { putAway } from './phases/end-experiment.ts';
import { watchForExits } from './phases/exits.ts';
import { finalReads } from './phases/final-reads.ts';
import { followChain } from './phases/follow-chain.ts';
import { harm, heal } from './phases/harm.ts';
import { invariantBeforeFaults } from './phases/invariant.ts';
import { ramp } from './phases/ramp.ts';
import { readableNodes } from './phases/read-probes.ts';
import { recovery } from './phases/recovery.ts';
import { steadyState } from './phases/steady-state.ts';
import { watch } from './phases/watch.ts';
import type { Stage } from './stage.ts';
import { NeverEnds } from './verdict/endless.ts';
import { closing, type ExperimentOutcome, neverDeployed } from './verdict/experiment-outcome.ts';
import { watchForFailure } from './verdict/failed-for-good.ts';
import { logsOf } from './verdict/log-evidence.ts';
import { isCausedBySystem } from './verdict/system-cause.ts';

/** Runs one experiment through its phases, and judges what it left in the history. Never throws. */
export async function runExperiment(request: ExperimentRequest): Promise<ExperimentOutcome> {
  const { place, environment } = request;
  const history = recordHistory(
    place.historyLine && ((line) => place.historyLine!(line)),
    place.historyEvent && ((event) => place.historyEvent!(event)),
  );

  let stage: Stage | undefined;
  let cut: unknown;
  let residue: readonly ResidueFinding[] = [];
  const run = async (): Promise<void> => {
    stage = await deploy(request, history);
    const endObserving = place.watch?.(stage.cluster);
    cut = await (stage.cluster.fingerprint === undefined ? runGuardedPhases : runPhases)(request, stage);
    residue = await putAway(stage, request.signal, endObserving);
    residue = [...residue, ...[...stage.others.values()].flatMap((other) => other.residue)];
  };
  try {
    await (environment.guard?.(run) ?? run());
  } catch (thrown) {
    if (stage !== undefined && !(thrown instanceof NeverEnds)) throw thrown;
    cut = request.signal?.aborted ? request.signal.reason : thrown;
  }
  const outcome = stage === undefined ? neverDeployed(request, history, cut) : closing(request, stage, cut, residue);
  const { detail } = outcome;
  // A starved host does not explain the errors of a system.
  const { isHostStarved, ...unexcused } = detail;
  return {
    ...outcome,
    detail: isCausedBySystem(detail, stage, cut) ? { ...unexcused, isCausedBySystem: true } : detail,
    overload: stage === undefined ? null : overloadOf(stage, cut, detail.verdict),
  };
}

/** A further deployment is an experiment without checks, so that it is guarded, healed and ended like any other. */
const deployerOf =
  ({ another, onProgress, ...request }: ExperimentRequest, stage: Stage): DeployAnother =>
  async (name, work, ofWorker) => {
    let logs: Stage['logs'];
    let working: Promise<void> | undefined;
    const run = (other: CaseRun): Promise<void> => {
      working = work(other).finally(async () => {
        logs = await logsOf(other.cluster);
      });
      return working;
    };
    // The experiment itself watches the host, and its stop ends this deployment too.
    const experiment = {
      ...stage.experiment,
      checks: [],
      stopConditions: [],
      cases: { ...stage.experiment.cases!, run },
    };
    const environment: ExperimentRequest['environment'] = {
      ...another!.environment,
      deploy: (wanted) => another!.environment.deploy({ ...wanted, ofWorker }),
    };
    const place = await another!.open(name);
    const { detail } = await runExperiment({ ...request, experiment, environment, place, signal: stage.cut.signal });
    stage.others.set(name, { logs, residue: detail.residue });
    await place.close();
    await (working ?? Promise.reject(new Error(`${name} could not be deployed: ${detail.reason}`)));
  };

async function runGuardedPhases(request: ExperimentRequest, stage: Stage): Promise<unknown> {
  const over = new AbortController();
  const givenUp = guardPhases(stage, request.production?.rampPauseMs ?? 0, over.signal).catch((reason) => reason);
  try {
    return await Promise.race([runPhases(request, stage), givenUp]);
  } finally {
    over.abort();
  }
}

/** Resolves with the reason for which the run was cut short, if it was. */
async function runPhases(request: ExperimentRequest, stage: Stage): Promise<unknown> {
  const { production } = request;
  let cut: unknown;
  const decisive = new AbortController();
  try {
    // A chain that has forked never recovers, so each later wait would only run into its bound.
    if (request.endsOnFailure === true || request.target.hasChain) void watchForFailure(stage, decisive.signal);
    await steadyState(stage);
    if (stage.experiment.cases !== undefined)
      return await runCases(stage, stage.experiment.cases, request.another && deployerOf(request, stage));
    if (stage.experiment.terms !== undefined) stage.readable = await readableNodes(stage, request.target.workloads);
    const endWatching = watch(stage, request.target.extension?.hooks);
    const endChain = request.target.hasChain && (await followChain(stage));
    await baseline(stage);
    void watchForExits(stage);
    const { invariant } = stage.experiment.workload;
    if (invariant !== undefined) await invariantBeforeFaults(stage, invariant);
    if (production === undefined || (await ramp(stage, production))) await harm(stage);
    if (request.settings.autoRecovery) {
      await heal(stage);
      await recovery(stage);
      decisive.abort();
      endWatching();
      await finalReads(stage);
      if (endChain) await endChain();
      if (production !== undefined && stage.recovery?.isRecovered)
        await stage.signals?.hold(production.rampPauseMs, stage.cut.signal);
    }
  } catch (thrown) {
    // Whoever cut the run short has said why; what it broke off says less.
    cut = (stage.cut.signal.aborted ? stage.cut.signal.reason : thrown) ?? new Error(messageOf(thrown));
  } finally {
    decisive.abort();
  }
  return cut;
}
