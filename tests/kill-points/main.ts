import { writeSync } from 'node:fs';
import { join } from 'node:path';
import {
  armStops,
  type Cluster,
  type DeployRequest,
  type Fault,
  type Healing,
  type Journal,
  RunHealing,
  recordHistory,
  type Undo,
} from '@qflow/core';
import { faultFrom } from '@qflow/plugin';
import { deploy } from '../../packages/chaos/environments/src/deployment/deploy.ts';
import { openDirectNetwork } from '../../packages/chaos/environments/src/deployment/testing/direct-network.ts';
import { processes } from '../../packages/chaos/environments/src/processes/processes.ts';
import { findLeftovers, recover } from '../../packages/chaos/host/src/undo/recovery.ts';
import { openUndoJournal } from '../../packages/chaos/host/src/undo/undo-journal.ts';
import type { WatchdogOrders } from '../../packages/chaos/host/src/undo/watchdog/orders.ts';
import { attachedTarget } from './attached-target.ts';
import { isOverProxies, type Life, type Misbehaviour } from './life.ts';
import { type Death, liveAll, type Outcome, type Step, type Steps } from './steps.ts';
import { tinyTarget } from './tiny-target.ts';

// Stands for the framework: lives lives of faults side by side, or undoes one each, as `recover` or as a watchdog, and kills
// itself once each is at its step to die at.

/** What the framework of kill points is told, for each life: one JSON argument. */
export interface KillOrders extends Death {
  /** One who undoes what an earlier one left: `recover`, or the watchdog over these orders, which is alone in its process. */
  readonly life: Life | 'recover' | WatchdogOrders;
  /** The nodes to attach to. */
  readonly attachTo: readonly number[];
  readonly directory: string;
  readonly state: string;
}

/** What one says that lived its life to the end. */
export interface Lived {
  readonly steps: readonly Step[];
  /** How often the disk was waited for. */
  readonly syncs: number;
}

await liveAll(
  new URL(import.meta.url).pathname,
  (JSON.parse(process.argv[2]!) as readonly KillOrders[]).map((orders) => ({
    ...orders,
    live: (steps: Steps) => livedBy(orders, steps),
  })),
);

async function livedBy(orders: KillOrders, steps: Steps): Promise<Lived> {
  const { life } = orders;
  if (life === 'recover') return recoverEverything(orders, steps);
  return 'leaseMs' in life ? watchOver(life, steps) : liveThrough(life, orders, steps);
}

/** What an earlier one left, undone by `recover`. */
async function recoverEverything({ state }: KillOrders, steps: Steps): Promise<Lived> {
  steps.begin();
  for (const leftover of findLeftovers(state).leftovers) {
    await recover(leftover);
  }
  steps.end();
  return { steps: steps.taken, syncs: 0 };
}

/** A watchdog reads its orders where it finds them, hears that its framework is gone, and ends by itself. */
async function watchOver(orders: WatchdogOrders, steps: Steps): Promise<never> {
  process.argv[2] = JSON.stringify(orders);
  process.on('exit', () => {
    const outcomes: readonly Outcome<Lived>[] = [{ lived: { steps: steps.taken, syncs: 0 } }];
    writeSync(1, JSON.stringify(outcomes));
  });
  steps.begin();
  await import('../../packages/chaos/host/src/undo/watchdog/main.ts');
  return new Promise(() => undefined);
}

async function liveThrough(
  lived: Life,
  { attachTo, directory, state, killAt }: KillOrders,
  steps: Steps,
): Promise<Lived> {
  const { fault, isAttached } = lived;
  const observed = recordHistory();
  const history: typeof observed = {
    ...observed,
    faultEvent(faultEvent) {
      observed.faultEvent(faultEvent);
      steps.pass(`fault event ${faultEvent.f}`);
    },
  };
  // Without a fault it is deploying and ending a cluster that is lived through; with one, all that is between.
  if (fault === null) {
    steps.begin();
  }
  const journal = await openUndoJournal(join(directory, 'undo.jsonl'));
  const request: DeployRequest = {
    target: isAttached ? attachedTarget(attachTo, directory) : tinyTarget(),
    size: 2,
    seed: 1,
    runId: 'kill-points',
    directory,
    undoJournal: journal.path,
    history,
  };
  const cluster = await (isAttached || isOverProxies(lived)
    ? processes({ state }).deploy(request)
    : deploy(request, { state }, { network: openDirectNetwork }));
  const syncsBefore = journal.syncs();
  if (fault !== null) {
    steps.begin();
    const lack = await harm(cluster, journal, faultFrom(fault), lived, steps);
    // One that is to die may do so before its proof, or after one that a busy machine has spoilt.
    if (killAt === null && lack !== null) {
      throw new Error(`The life of "${lived.name}" is not a whole one: ${lack}`);
    }
    steps.end();
  }
  const syncs = journal.syncs() - syncsBefore;
  await steps.around('stop', () => cluster.stop());
  await journal.close();
  return { steps: steps.taken, syncs };
}

/** From the arming to the healing. Resolves with what it lacks to be a whole life: a step that is not reached proves nothing. */
async function harm(
  cluster: Cluster,
  journal: Journal,
  fault: Fault,
  { isArmed, misbehaviour }: Life,
  steps: Steps,
): Promise<string | null> {
  const undo = (one: Undo): Promise<void> => steps.around(`undo ${one.undo}`, () => cluster.undo(one));
  const scope = new RunHealing({ journal, clock: cluster.clock, undo }).scope();
  const victims = cluster.nodes.slice(0, 1);
  if (isArmed) {
    const { signal } = new AbortController();
    const stop = { event: 'said', nth: 1 };
    await steps.around('arming', () => armStops(cluster, { victims, scope }, stop, 5_000, signal));
  }
  if (misbehaviour !== null) {
    await steps.around('injection', () => misbehaved(misbehaviour, cluster, fault, scope));
    await steps.around('healing', () => scope.now());
    return null;
  }
  const captured = await steps.around('injection', () => fault.inject(cluster, victims, scope));
  const proof = await steps.around('proof', () => fault.prove(cluster, victims, captured));
  await steps.around('healing', () => scope.now());
  const states = await Promise.all(victims.map((node) => cluster.processes!.state(node)));
  return proof.proved && states.every((one) => one === 'running') ? null : JSON.stringify({ proof, states });
}

/** How long a fault that hangs is waited for, once its harm is done. */
const hangsForMs = 50;

/** A fault that does its harm, and then throws, hangs, or has not written down how it is undone. */
async function misbehaved(how: Misbehaviour, cluster: Cluster, fault: Fault, scope: Healing): Promise<void> {
  const victims = cluster.nodes.slice(0, 1);
  switch (how) {
    case 'throws':
      await fault.inject(cluster, victims, scope);
      await Promise.reject(new Error('a bug of its own')).catch(() => undefined);
      return;
    case 'hangs':
      await fault.inject(cluster, victims, scope);
      await Promise.race([new Promise(() => undefined), cluster.clock.sleep(hangsForMs)]);
      return;
    case 'lies':
      await Promise.all(victims.map((node) => cluster.processes!.pause(node)));
      return;
  }
}
