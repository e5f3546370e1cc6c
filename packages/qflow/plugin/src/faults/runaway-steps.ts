import type { Json } from '@qflow/checkers';
import type { Cluster, ClusterNode, Fault } from '@qflow/core';
import { type FaultOptions, faultSchema, hardness, intensityField } from '@qflow/core';
import * as z from 'zod';
import { stepsRunAway } from '../capabilities/steps-run-away.ts';
import { qflowControl, type RunawaysSeen } from '../controls/controls.ts';
import { qflowExtension } from '../extension.ts';
import { type RunawayKind, runawayFlow, runawayKinds } from './runaway-flow.ts';

const fields = {
  does: z.array(z.enum(runawayKinds)).min(1).readonly(),
  ratePerSecond: z.number().positive().max(1_000),
};

export const runawayStepsSchema = faultSchema('runaway-steps', { ...fields, ...intensityField });

export interface RunawayStepsOptions extends FaultOptions {
  /** What the steps do, one execution after the other. */
  readonly does: readonly RunawayKind[];
  /** Executions that are started at these nodes together, at intensity 0.5. */
  readonly ratePerSecond: number;
  readonly intensity?: number | undefined;
}

const POLL_MS = 50;
const PROVED_WITHIN_MS = 8_000;
/** More than a node has workers. */
const CROWD = 5;

/** On a real cluster, the starts of a quarter of a second may be open. More would overload a slow machine's consensus, not its workers. */
const mostOpenAt = (ratePerSecond: number): number => Math.max(15, Math.ceil(ratePerSecond / 4));

/**
 * Starts flows whose steps never end or take all they can get, as any client may.
 *
 * It is proved by what the nodes report that they were given to run. The heal aborts what is under way.
 */
export function runawaySteps(options: RunawayStepsOptions): Fault {
  const checked = runawayStepsSchema.parse({ kind: 'runaway-steps', ...options });
  const { nodes, does, intensity } = checked;
  const ratePerSecond = checked.ratePerSecond * hardness(intensity);

  return {
    name: 'runaway-steps',
    wording: { cluster: 'cluster given steps that never end' },
    data: checked,
    needs: [stepsRunAway.name],
    extension: qflowExtension,
    nodes,
    describe: () => `hand in ${ratePerSecond.toFixed(0)} flows a second whose step has to be ended: ${does.join(', ')}`,
    atIntensity: (wanted) => runawaySteps({ ...options, intensity: wanted }),
    // Every node is to live through it.
    cuts: () => [],

    async inject(cluster, victims, healing) {
      const steps = qflowControl(cluster, 'steps');
      const owner = steps.newOwner();
      await healing.register({ undo: 'lift', harm: stepsRunAway.name, on: owner, endsWithCluster: true });
      const flows = does.map((kind) => runawayFlow(kind, owner));
      const mostOpen = cluster.fingerprint === undefined ? mostOpenAt(ratePerSecond) : Infinity;
      await steps.runAway({ owner, flows, ratePerSecond, mostOpen, nodes: victims });
      return { owner, flows: flows.map(({ definition }) => definition.id) };
    },

    async prove(cluster, _, captured) {
      const { owner, flows } = captured as unknown as Captured;
      const lacking = async (): Promise<string | null> => {
        const seen = qflowControl(cluster, 'steps').seen(owner);
        const unseen = flows.find((flow) => !seen.begun.has(flow));
        if (unseen !== undefined) return `no node has begun a step of "${unseen}"`;
        return does.includes('never-ends') ? uncrowded(cluster, seen) : null;
      };
      let lacks = await lacking();
      for (let waitedMs = 0; waitedMs < PROVED_WITHIN_MS && lacks !== null; waitedMs += POLL_MS) {
        await cluster.clock.sleep(POLL_MS);
        lacks = await lacking();
      }
      if (lacks !== null) return { proved: false, reason: lacks };
      const { mostAtOnce } = qflowControl(cluster, 'steps').seen(owner);
      return { proved: true, evidence: { begun: [...flows], mostAtOnce: Object.fromEntries(mostAtOnce) } };
    },

    async proveHealed(cluster, _, captured) {
      const { owner } = captured as unknown as Captured;
      const { underWay } = qflowControl(cluster, 'steps').seen(owner);
      return underWay === 0
        ? { proved: true, evidence: { underWay } }
        : { proved: false, reason: `${underWay} executions of ${owner} are still under way` };
    },
  };
}

type Captured = { readonly owner: string; readonly flows: readonly string[] } & Json;

/** The first node that runs, and has not had more of the steps at one time than it has workers; null when there is none. */
async function uncrowded({ nodes, processes }: Cluster, { mostAtOnce }: RunawaysSeen): Promise<string | null> {
  const most = (node: ClusterNode): number => mostAtOnce.get(node.name) ?? 0;
  for (const node of nodes.filter((one) => most(one) < CROWD)) {
    if ((await processes?.state(node)) === 'running') return `${node.name} had ${most(node)} of the steps at one time`;
  }
  return null;
}
