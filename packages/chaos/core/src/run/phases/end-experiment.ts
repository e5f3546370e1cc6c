import { bounded, messageOf } from '../../cluster/bounded.ts';
import type { ResidueFinding } from '../../cluster/residue.ts';
import { policyOf } from '../../experiment/run-policy.ts';
import { recordLinkTraffic } from '../../history/link-traffic.ts';
import { healWithinMs, stopLoadOnceUncared } from '../phase-bounds.ts';
import { ExperimentOver, type Stage } from '../stage.ts';
import { logsOf } from '../verdict/log-evidence.ts';

/** Ends an experiment, whatever became of it: heals, looks for residue, ends the cluster. Never throws; says what is left. */
export async function putAway(
  stage: Stage,
  interruption?: AbortSignal,
  endObserving?: () => Promise<void>,
): Promise<readonly ResidueFinding[]> {
  const { cluster, injector, healing, processes, settings } = stage;
  const { clock } = cluster;
  const found: ResidueFinding[] = [];
  const failed = (what: string, remedy: string, thrown: unknown): void => {
    found.push({ kind: 'framework', what: `${what} failed: ${messageOf(thrown)}`, remedy });
  };
  const attempt = async (what: string, remedy: string, withinMs: number, work: () => Promise<unknown>) => {
    try {
      await bounded(clock, withinMs, what, work);
    } catch (thrown) {
      failed(what, remedy, thrown);
    }
  };
  // A timer more would change the fingerprint of a simulated run, in which nothing hangs unnoticed.
  const attemptIfReal: typeof attempt = (what, remedy, withinMs, work) =>
    cluster.fingerprint === undefined ? attempt(what, remedy, withinMs, work) : (work() as Promise<void>);
  const recover = 'run "qflow-chaos recover"';

  const { cutAtNs } = stage;
  if (!stage.cut.signal.aborted) stage.cut.abort(new ExperimentOver());
  // The watchdog may also take over while the faults are removed.
  const over = new AbortController();
  if (cluster.fingerprint === undefined) void stopLoadOnceUncared(stage, over.signal).catch(() => undefined);
  if (settings.autoRecovery) {
    // Cut short before the phase of healing: it takes place here.
    if (!healing.isClosed) stage.history.phase('heal');
    await attemptIfReal('removing the faults', recover, healWithinMs(stage), () => injector.healAll());
    // Faults that are under way end within their own bounds, and are undone once more when they do.
    await attempt('waiting for the faults to end', recover, 60_000 + stage.startsWithinMs, () => stage.injecting);
    if (cutAtNs !== null && found.length === 0) tellAbort(stage, cutAtNs);
    if (stage.signals !== undefined) await stage.signals.end(interruption);
    // A watchdog that takes over ends the deployed nodes with their faults, and `stop` verifies that. Commands act beyond them.
    const isEnded = stage.target.attached === undefined && (cluster.uncared?.() ?? null) !== null;
    found.push(
      ...healing.residue((thrown, kind) => (isEnded ? kind === 'command' : stage.supervisor.leavesLeftover(thrown))),
    );
    if (!isEnded)
      await attempt('the scan for leftovers', recover, 30_000, async () => found.push(...(await cluster.residue())));
  } else if (healing.hasCommands) {
    healing.close();
    await attemptIfReal('removing the faults', recover, healWithinMs(stage), async () =>
      found.push(...(await healing.undoCommands())),
    );
  }
  await stage.host.readWithin(clock, 5_000).catch((thrown) => failed('reading the host', 'none is needed', thrown));
  injector.end();
  over.abort();
  if (stage.load !== null) {
    // An operation ends at its own time-out at the latest.
    const { load } = stage;
    await attempt('ending the workload', 'none is needed', stage.experiment.workload.timeoutMs + 5_000, () =>
      load.stop(),
    );
  }
  processes.close();
  if (endObserving !== undefined) {
    await attemptIfReal('ending the observation', 'none is needed', 30_000, () =>
      endObserving().catch(() => undefined),
    );
  }
  if (policyOf(stage.experiment).diagnosesByRequests) stage.logs = await logsOf(cluster);
  if (cluster.services !== undefined) await recordLinkTraffic(cluster, stage.history);
  await attempt('ending the cluster', recover, 30_000 + stage.startsWithinMs, () => cluster.stop());
  stage.end();
  return found;
}

/** How long the harm outlived the decision to take it back. Not known where some of it is still there: that is residue. */
function tellAbort(stage: Stage, cutAtNs: number): void {
  const { healing, cluster, experiment } = stage;
  if (healing.residue().length > 0) return;
  const liftedAtNs = Math.max(cutAtNs, healing.liftedAtNs() ?? cutAtNs);
  const abort = { harmRemovedMs: (liftedAtNs - cutAtNs) / 1e6, readyMs: (cluster.clock.nowNs() - cutAtNs) / 1e6 };
  stage.abort = abort;
  stage.onProgress({ kind: 'harm-removed', id: experiment.name, ...abort });
}
