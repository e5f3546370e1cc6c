import { isPhase } from '@qflow/checkers';
import { messageOf } from '../../cluster/bounded.ts';
import type { PlannedOperation } from '../../cluster/client.ts';
import type { ClusterNode } from '../../cluster/cluster.ts';
import { serversOf } from '../../cluster/services.ts';
import { NotStartedAgain, type Stage } from '../stage.ts';
import { workloadRunOf } from './application.ts';
import { comesBack } from './late-outage.ts';
import { requestsFromNow } from './requests.ts';
import { tellHoldings } from './tell-holdings.ts';

const ATTEMPTS = 3;
/** The target's hook runs between them, early enough for nodes to catch up before the reads. */
const IDLE_PARTS = 5;

/** Reads everything through every node once the rest is quiet, to see what is still there. */
export async function finalReads(stage: Stage): Promise<void> {
  const { workload } = stage.experiment;
  stage.enter('final-reads', null);
  // Their connections would be among what the nodes hold.
  stage.processes.rest();
  if (workload.idleMs !== undefined && stage.cluster.fingerprint !== undefined) {
    await idle(stage, workload.idleMs);
    await stage.hook?.('afterIdle');
  }
  if (stage.cluster.fingerprint === undefined) await stage.hook?.('beforeFinalReads');
  const requests = requestsFromNow(stage.history);
  if (workload.settle !== undefined) {
    const healed = stage.history.soFar().events.findLast((event) => isPhase(event) && event.phase === 'recovery')!;
    await workload.settle(workloadRunOf(stage), healed.time + stage.experiment.recovery.withinMs * 1e6);
  }
  const unread = await readAll(stage, workload.finalReads());
  if (await comesBack(stage, requests())) {
    await Promise.all(serversOf(stage.cluster).map((node, place) => readAll(stage, unread[place]!, [node])));
  }
  await tellHoldings(stage);
  if (workload.ownReads !== undefined) {
    await restartAll(stage);
    await readAll(stage, workload.ownReads());
  }
  await stage.cluster.renew?.();
}

async function idle(stage: Stage, forMs: number): Promise<void> {
  for (let part = 0; part < IDLE_PARTS; part++) {
    if (part > 0) await stage.hook?.('whileRecovering');
    await stage.cluster.clock.sleep(forMs / IDLE_PARTS, stage.cut.signal);
  }
}

/** All at once. Gives back for each node the reads that it did not serve. */
export async function readAll(
  stage: Stage,
  reads: readonly PlannedOperation[],
  nodes = serversOf(stage.cluster),
): Promise<readonly (readonly PlannedOperation[])[]> {
  // A real client may take minutes over a large set; closing it ends the read.
  const cancel = (): void => stage.processes.close();
  if (stage.cluster.fingerprint === undefined) stage.cut.signal.addEventListener('abort', cancel, { once: true });
  const areServed = await Promise.all(nodes.flatMap((node) => reads.map((read) => untilRead(stage, node, read))));
  stage.cut.signal.removeEventListener('abort', cancel);
  return nodes.map((_, turn) => reads.filter((_read, place) => !areServed[turn * reads.length + place]));
}

/** All at once: what a node then says of itself it can have from nowhere but its disk. @throws NotStartedAgain */
async function restartAll({ cluster }: Stage): Promise<void> {
  const { nodes, processes } = cluster;
  if (processes === undefined) return;
  // One that has died by itself is for the checks: it must not cut the run short before them.
  const states = await Promise.all(nodes.map((node) => processes.state(node)));
  const living = nodes.filter((_, place) => states[place] !== 'gone');
  await Promise.all(living.map((node) => processes.terminate(node)));
  const starts = await Promise.allSettled(living.map((node) => processes.start(node)));
  const refused = starts.find((start) => start.status === 'rejected');
  if (refused === undefined) return;
  // Without its watchdog the framework starts nobody: that is no fault of the system.
  const isOwnFailure = (cluster.uncared?.() ?? null) !== null;
  throw isOwnFailure ? refused.reason : new NotStartedAgain(messageOf(refused.reason), { cause: refused.reason });
}

async function untilRead(
  { experiment, processes, cut }: Stage,
  node: ClusterNode,
  read: PlannedOperation,
): Promise<boolean> {
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    cut.signal.throwIfAborted();
    const { type } = await processes.applyAt(node, read, experiment.workload.timeoutMs);
    if (type === 'ok') return true;
  }
  return false;
}
