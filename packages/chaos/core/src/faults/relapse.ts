import type { Json } from '@qflow/checkers';
import * as z from 'zod';
import { TookTooLong } from '../cluster/bounded.ts';
import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import { stopArmed } from '../cluster/harms/stop-armed.ts';
import { nextToLog } from '../cluster/log-lines.ts';
import { describeSelection } from '../cluster/selection.ts';
import type { Fault } from './fault.ts';
import { control, faultDataSchema, type OptionsOf } from './fault-options.ts';
import { provedState } from './proved-state.ts';

const count = z.int().min(1).max(100);
export const relapseSchema = faultDataSchema('relapse', {
  /** What the node says at the moment of each death, and how often it has said so in that life. */
  event: z.string().min(1).exactOptional(),
  nth: count.exactOptional(),
  /** In place of `event`: text in a line of the node's log; `*` stands for any text. */
  log: z.string().min(1).max(1_000).exactOptional(),
  times: count,
}).refine(({ event, log }) => (event === undefined) !== (log === undefined), 'needs either "event" or "log"');

const POLL_MS = 5;
/** For all deaths together: less than an injection may take. */
const withinMs = 12_000;

/**
 * Kills nodes and empties their disks, then kills them again several times while they recover.
 *
 * Each further kill comes at the very moment at which the node reports the event, or right after it logs the line.
 */
export function relapse(options: OptionsOf<typeof relapseSchema>): Fault {
  const { nodes, log, event = log!, nth = 1, times } = options;
  return {
    name: 'relapse',
    wording: { nodes: 'killed again and again on their way back' },
    data: { kind: 'relapse', nodes, ...(log === undefined ? { event, nth } : { log }), times },
    needs: ['processes.kill', 'processes.restart', 'disks.wipe', ...(log === undefined ? ['trace.arm'] : [])],
    nodes,
    describe: () =>
      `kill ${describeSelection(nodes)}, empty their disks, and kill them ${times} times more at "${event}" as they come back`,

    async inject(cluster, victims, healing) {
      const processes = control(cluster, 'processes');
      const disks = control(cluster, 'disks');
      await Promise.all(victims.map(({ name }) => healing.register({ undo: 'processes.start', node: name })));
      await Promise.all(victims.map((node) => processes.kill(node)));
      await Promise.all(victims.map((node) => disks.wipe(node)));
      const deaths: Json[] = [];
      const endNs = cluster.clock.nowNs() + withinMs * 1e6;
      for (let death = 0; death < times; death += 1) {
        await Promise.all(
          victims.map((node) =>
            log === undefined ? dieAt(cluster, node, { event, nth }, endNs) : dieAtLine(cluster, node, log, endNs),
          ),
        );
        deaths.push(await Promise.all(victims.map((node) => disks.usedBytes(node))));
      }
      return { bytesAtDeaths: deaths };
    },

    // That each life came to its event was seen by the kernel: a process that does not stop there is no death.
    prove: (cluster, victims, deaths) => provedState(cluster, victims, 'gone', { deaths }),
  };
}

/** One life: from the start to the event. @throws TookTooLong when it does not get there */
async function dieAt(
  cluster: Cluster,
  node: ClusterNode,
  stop: { readonly event: string; readonly nth: number },
  endNs: number,
): Promise<void> {
  const processes = control(cluster, 'processes');
  await control(cluster, 'harms').apply(stopArmed, node, stop);
  let refusal: unknown = null;
  // It may stop before it listens, so its start is not waited for.
  const started = processes.start(node).catch((thrown: unknown) => {
    refusal = thrown;
  });
  let state = await processes.state(node);
  while (state !== 'paused') {
    if (refusal !== null) throw refusal;
    if (cluster.clock.nowNs() >= endNs) {
      // Its next life has nothing armed, so it is enough to end this one.
      if (state === 'running') await processes.kill(node);
      await started;
      throw new TookTooLong(`${node.name} until "${stop.event}"`, withinMs);
    }
    await cluster.clock.sleep(POLL_MS);
    state = await processes.state(node);
  }
  await processes.kill(node);
  await started;
}

/** Starts the node, and kills it as soon as it logs the line. @throws TookTooLong when the line does not come */
async function dieAtLine(cluster: Cluster, node: ClusterNode, pattern: string, endNs: number): Promise<void> {
  const processes = control(cluster, 'processes');
  let started: Promise<unknown> | undefined;
  const writer = await nextToLog(cluster, {
    pattern,
    withinMs: (endNs - cluster.clock.nowNs()) / 1e6,
    counts: ({ name }) => name === node.name,
    onWatching() {
      // The line may come before the node listens. A node that cannot start fails the restart at the end of the fault.
      started = processes.start(node).catch(() => undefined);
    },
  });
  if ((await processes.state(node)) !== 'gone') await processes.kill(node);
  await started;
  if (writer === undefined) throw new TookTooLong(`${node.name} until it logged "${pattern}"`, withinMs);
}
