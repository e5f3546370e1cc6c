import type { Json } from '@qflow/ports';
import * as z from 'zod';
import { messageOf } from '../cluster/bounded.ts';
import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import type { DiskControl } from '../cluster/controls.ts';
import { logFlipped } from '../cluster/harms/log-flipped.ts';
import { describeSelection } from '../cluster/selection.ts';
import type { Fault } from './fault.ts';
import { control, faultDataSchema, type OptionsOf } from './fault-options.ts';

export const damageLogSchema = faultDataSchema('damage-log', {
  /** `tear`: half a record at the end, as after a crash. `flip`: one bit in the middle, with sound records after it. */
  how: z.enum(['tear', 'flip']),
  /** Which of a node's logs, in the order of their names: 0 is the first, 1 the last. Default: the one that its target names. */
  log: z.number().min(0).max(1).optional(),
});

const RECORDS_WITHIN_MS = 5_000;
const POLL_MS = 50;

/**
 * Kills nodes and damages their logs: it tears off the last record, or flips a bit.
 *
 * After either the node is started. One that refuses a flipped bit is healed by emptying its disk and starting it.
 * Whether a node uses a damaged log without a word is for the checks to find.
 */
export function damageLog({ nodes, how, log }: OptionsOf<typeof damageLogSchema>): Fault {
  const which = log === undefined ? 'the log' : 'one of the logs';
  return {
    name: 'damage-log',
    wording: { nodes: 'killed and their logs damaged' },
    data: { kind: 'damage-log', nodes, how, ...(log === undefined ? {} : { log }) },
    needs: [
      'processes.kill',
      'processes.restart',
      ...(how === 'tear' ? ['disks.tear' as const] : (['disks.flip', 'disks.wipe'] as const)),
    ],
    // The proof of a flipped bit starts the node.
    needsNoProcess: how === 'tear',
    nodes,
    describe: () =>
      how === 'tear'
        ? `kill ${describeSelection(nodes)} and tear the end of ${which}`
        : `kill ${describeSelection(nodes)} and flip a bit in the middle of ${which}`,

    async inject(cluster, victims, healing) {
      const processes = control(cluster, 'processes');
      const disks = control(cluster, 'disks');
      if (disks.hasRecordsFor !== undefined) await untilLogsHaveRecords(cluster, victims, { how, log });
      // Undone last in, first out: the disks are emptied, then the nodes started.
      await Promise.all([
        ...victims.map(({ name }) => healing.register({ undo: 'processes.start', node: name })),
        ...(how === 'flip'
          ? victims.map(({ name }) => healing.register({ undo: 'lift', harm: logFlipped.name, on: name }))
          : []),
      ]);
      await Promise.all(victims.map((node) => processes.kill(node)));
      const found = await lookAt(disks, victims, log);
      await Promise.all(victims.map((node) => disks[how](node, log)));
      return found;
    },

    async prove(cluster, victims, captured) {
      const disks = control(cluster, 'disks');
      const before = captured as unknown as readonly Look[];
      const after = await lookAt(disks, victims, log);
      const whole = after.findIndex(({ digest }, place) => digest === before[place]?.digest);
      if (whole >= 0) return { proved: false, reason: `the log of ${victims[whole]!.name} reads as before` };
      return how === 'tear'
        ? { proved: true, evidence: { before: captured, after: [...after] } }
        : { proved: true, evidence: { before: captured, after: [...after], starts: await tryStart(cluster, victims) } };
    },
  };
}

/** A node whose disk was just wiped has no record to damage yet. If none comes, the damage fails and names that cause. */
async function untilLogsHaveRecords(
  { clock, disks }: Cluster,
  victims: readonly ClusterNode[],
  { how, log }: Omit<OptionsOf<typeof damageLogSchema>, 'nodes'>,
): Promise<void> {
  const endNs = clock.nowNs() + RECORDS_WITHIN_MS * 1e6;
  // A running node may remove a file while it is read.
  const hasRecords = (node: ClusterNode) => disks?.hasRecordsFor?.(node, how, log).catch(() => false);
  for (const node of victims) {
    while (!(await hasRecords(node)) && clock.nowNs() < endNs) await clock.sleep(POLL_MS);
  }
}

/** What the file system says of a node's disk. */
interface Look {
  readonly [field: string]: Json;
  readonly bytes: number;
  readonly digest: string;
}

const lookAt = (disks: DiskControl, nodes: readonly ClusterNode[], log: number | undefined): Promise<Look[]> =>
  Promise.all(
    nodes.map(async (node) => ({ bytes: await disks.usedBytes(node), digest: await disks.logDigest(node, log) })),
  );

/** What each node did when it was started over its damaged log: `started`, or its words of refusal. */
async function tryStart(cluster: Cluster, victims: readonly ClusterNode[]): Promise<Readonly<Record<string, string>>> {
  const processes = control(cluster, 'processes');
  const starts: Record<string, string> = {};
  for (const node of victims) {
    try {
      await processes.start(node);
      starts[node.name] = 'started';
    } catch (refusal) {
      starts[node.name] = `refused: ${messageOf(refusal)}`;
    }
  }
  return starts;
}
