import type { Json } from '@qflow/checkers';
import type { Cluster, ClusterNode, Fault } from '@qflow/core';
import {
  control,
  describeSelection,
  type FaultOptions,
  faultSchema,
  intensityField,
  processorTaken,
  type ThreadTimes,
} from '@qflow/core';
import { runawaySteps, runawayStepsSchema } from './runaway-steps.ts';

const { ratePerSecond } = runawayStepsSchema.shape;
export const busyStepsSchema = faultSchema('busy-steps', { ratePerSecond, ...intensityField });

export interface BusyStepsOptions extends FaultOptions {
  /** Flows that are started at these nodes together, at intensity 0.5; the step of each computes until it is ended. */
  readonly ratePerSecond: number;
  readonly intensity?: number | undefined;
}

const POLL_MS = 50;
const COUNTED_WITHIN_MS = 8_000;
/** More than a node takes to begin with steps. */
const BUSY_MS = 500;

/**
 * Starts steps that take all the processor time that nodes can have.
 *
 * Proved by what the kernel counts for each thread; healed by aborting what is under way.
 */
export function busySteps(options: BusyStepsOptions): Fault {
  const data = busyStepsSchema.parse({ kind: 'busy-steps', ...options });
  const { nodes, ratePerSecond: rate, intensity: hard } = data;
  const steps = runawaySteps({ nodes, does: ['loops', 'module-loops'], ratePerSecond: rate, intensity: hard });

  return {
    ...steps,
    name: 'busy-steps',
    wording: { cluster: 'processors kept busy' },
    data,
    needs: [...steps.needs, processorTaken.name],
    describe: () => `keep the processors of ${describeSelection(nodes)} busy with steps that only compute`,
    atIntensity: (intensity) => busySteps({ ...options, intensity }),

    async inject(cluster, victims, healing) {
      const before = await timesOf(cluster, victims);
      const captured = await steps.inject(cluster, victims, healing);
      return { ...(captured as object), before: before as unknown as Json };
    },

    async prove(cluster, victims, captured) {
      const begun = await steps.prove(cluster, victims, captured);
      if (!begun.proved) return begun;
      const { before } = captured as unknown as { readonly before: readonly ThreadTimes[] };
      const endNs = cluster.clock.nowNs() + COUNTED_WITHIN_MS * 1e6;
      for (;;) {
        const now = await timesOf(cluster, victims);
        const idle = victims.find((_, place) => total(now[place]!) - total(before[place]!) < BUSY_MS);
        if (idle === undefined) {
          const evidence = victims.map(({ name }, place): Json => ({ node: name, ...now[place]! }));
          return { proved: true, evidence: { processor: evidence } };
        }
        if (cluster.clock.nowNs() >= endNs)
          return { proved: false, reason: `the kernel counted little for ${idle.name}` };
        await cluster.clock.sleep(POLL_MS);
      }
    },
  };
}

const total = ({ servingMs, steppedBackMs }: ThreadTimes): number => servingMs + steppedBackMs;

const timesOf = (cluster: Cluster, nodes: readonly ClusterNode[]): Promise<readonly ThreadTimes[]> =>
  Promise.all(
    nodes.map(
      async (node) => (await control(cluster, 'harms').account(processorTaken, node)) as unknown as ThreadTimes,
    ),
  );
