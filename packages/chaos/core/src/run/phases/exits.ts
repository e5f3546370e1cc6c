import { policyOf } from '../../experiment/run-policy.ts';
import { idOfExit } from '../../result/causes.ts';
import type { Stage } from '../stage.ts';
import { acceptedIn } from '../verdict/accepted.ts';
import { FailedForGood } from '../verdict/failed-for-good.ts';
import { runMs } from './steady-service.ts';

const POLL_MS = 500;

function acceptsExits(stage: Stage): boolean {
  const { experiment, cluster } = stage;
  const { decide } = acceptedIn(stage);
  return cluster.nodes.some(
    ({ name }) => decide({ id: idOfExit(experiment.name, policyOf(experiment).checks.exits, name) }).entry,
  );
}

/** Starts the nodes that have exited by themselves, where the experiment or the user allows exits. */
export async function restartExited(stage: Stage): Promise<void> {
  const { experiment, supervisor, history } = stage;
  if (experiment.allowsExits !== true && !acceptsExits(stage)) return;
  await supervisor.restartExited();
  if (supervisor.unexpectedExits(history.soFar()).length > 0) stage.restoredAtMs = runMs(stage);
}

/**
 * Ends an application's experiment once a process has exited: each later wait would only run into its bound. Where the user
 * accepts exits, it restarts the process as a supervisor would.
 */
export async function watchForExits(stage: Stage): Promise<void> {
  const { cluster, history, supervisor, experiment, cut } = stage;
  const { endsOnExit, checks } = policyOf(experiment);
  const revives = acceptsExits(stage) && cluster.fingerprint === undefined;
  if (!(endsOnExit || revives) || experiment.allowsExits === true) return;
  const exited = new Set<string>();
  for (let position = 0; !cut.signal.aborted;) {
    const events = history.soFar().events.slice(position);
    position += events.length;
    for (const { event } of supervisor.unexpectedExits({ events })) exited.add(event.node);
    if (exited.size > 0 && !revives) return cut.abort(new FailedForGood(checks.exits));
    for (const node of exited) {
      exited.delete(node);
      void supervisor.revive(node).then((runs) => runs || exited.add(node));
    }
    await cluster.clock.sleep(POLL_MS, cut.signal).catch(() => undefined);
  }
}
