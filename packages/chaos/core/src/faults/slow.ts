import type { Json } from '@qflow/checkers';
import * as z from 'zod';
import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import { slowed, type Turns } from '../cluster/harms/slowed.ts';
import { describeSelection } from '../cluster/selection.ts';
import type { Fault, Proof } from './fault.ts';
import { control, type FaultOptions, faultDataSchema, harmEach } from './fault-options.ts';

const share = z.number().min(0).max(1);
const options = {
  /** Length of a turn of standing still and running, in milliseconds. */
  everyMs: z.number().min(20).max(60_000).default(200),
  /** The share of each turn that the node stands still, at intensity 0 and at intensity 1: between them in proportion. */
  stoppedShare: z.tuple([share.gt(0), share.lt(1)]).default([0.2, 0.8]),
  intensity: share.default(0.5),
};

export const slowSchema = faultDataSchema('slow', options);

export type SlowOptions = FaultOptions &
  Partial<{
    readonly everyMs: number;
    readonly stoppedShare: readonly [atLeast: number, atMost: number];
    readonly intensity: number;
  }>;

/** What the kernel says of a slowed node is asked so many times, over whole turns that take at least so long. */
const SAMPLES = 40;
const SAMPLED_MS = 400;
/** How far the share that was seen may be from the one that was asked for. */
const SHARE_TOLERANCE = 0.25;

/**
 * Stops nodes and resumes them in turns, many times a second or with long stalls.
 *
 * Needs no privilege, as limits of the processor do. The heal ends the turns and resumes the nodes.
 */
export function slow(asked: SlowOptions): Fault {
  const { nodes, everyMs, stoppedShare, intensity } = slowSchema.parse({ kind: 'slow', ...asked });
  const [least, most] = stoppedShare;
  const stopped = least + (most - least) * intensity;
  const turns: Turns = { stoppedMs: Math.round(everyMs * stopped), runningMs: Math.round(everyMs * (1 - stopped)) };

  return {
    name: 'slow',
    wording: { nodes: 'slowed down' },
    data: { kind: 'slow', nodes, everyMs, stoppedShare, intensity },
    safe: true,
    needs: [slowed.name],
    nodes,
    describe: () => `slow ${describeSelection(nodes)}: stopped for ${turns.stoppedMs} of every ${everyMs} ms`,
    atIntensity: (wanted) => slow({ nodes, everyMs, stoppedShare, intensity: wanted }),

    async inject(cluster, victims, healing) {
      await harmEach(cluster, victims, healing, slowed, () => turns);
      return { ...turns };
    },

    prove: (cluster, victims) => provedSlow(cluster, victims, turns),
  };
}

/** Each victim stands still for about the share of the time that was asked for, as the kernel sees it. */
async function provedSlow(cluster: Cluster, victims: readonly ClusterNode[], turns: Turns): Promise<Proof> {
  const processes = control(cluster, 'processes');
  const everyMs = turns.stoppedMs + turns.runningMs;
  const sampledMs = everyMs * Math.ceil(SAMPLED_MS / everyMs);
  const stopped = new Map<string, number>(victims.map(({ name }) => [name, 0]));
  for (let sample = 0; sample < SAMPLES; sample++) {
    for (const node of victims) {
      const state = await processes.state(node);
      if (state === 'gone') return { proved: false, reason: `${node.name} is gone` };
      if (state === 'paused') stopped.set(node.name, stopped.get(node.name)! + 1);
    }
    await cluster.clock.sleep(sampledMs / SAMPLES);
  }

  const wanted = turns.stoppedMs / everyMs;
  const shares = victims.map(({ name }) => ({ node: name, share: stopped.get(name)! / SAMPLES }));
  const off = shares.find(({ share: seen }) => Math.abs(seen - wanted) > SHARE_TOLERANCE || seen === 0 || seen === 1);
  if (off !== undefined) {
    return {
      proved: false,
      reason: `${off.node} stood still for ${percent(off.share)} of the time, not ${percent(wanted)}`,
    };
  }
  return { proved: true, evidence: { ...turns, samples: SAMPLES, stoppedShare: shares as Json } };
}

const percent = (value: number): string => `${Math.round(value * 100)} %`;
