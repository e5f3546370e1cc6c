import {
  type Cluster,
  type ClusterNode,
  crash,
  describeSelection,
  type Extension,
  type Fault,
  type FaultData,
  type FaultOptions,
  faultSchema,
} from '@qflow/core';
import { LEAD, PROMOTE, stepName } from './options.ts';

const STEP_WITHIN_MS = 45_000;

/** The control of a cluster for its target's steps and hooks. */
export interface Operator {
  step(name: string, node: ClusterNode, withinMs: number): Promise<void>;
  beforeFinalReads(node: ClusterNode, withinMs: number): Promise<void>;
}

const operatorOf = ({ controls }: Cluster): Operator => controls!.operator as Operator;

export const capabilityOf = (step: string): string => `steps.${step}`;

export const operatorExtension = (steps: readonly string[]): Extension => ({
  capabilities: steps.map((step) => ({
    name: capabilityOf(step),
    command: `the target's step "${step}"`,
    undone: 'a step is not undone: the cluster ends with the experiment',
  })),
  hooks: {
    async beforeFinalReads({ cluster }) {
      await Promise.all(cluster.nodes.map((node) => operatorOf(cluster).beforeFinalReads(node, STEP_WITHIN_MS)));
    },
  },
});

/** The fault by which an operator would take this step. */
export const faultOfStep = (step: string): FaultData =>
  step === PROMOTE
    ? { kind: 'failover', nodes: 'leader' }
    : { kind: 'operator-step', step, nodes: { role: step === LEAD ? 'follower' : 'any', count: 1 } };

/** Runs one of the target's steps on each selected node. */
export function operatorStep({ nodes, step }: FaultOptions & { readonly step: string }): Fault {
  return {
    name: 'operator-step',
    wording: { nodes: step === LEAD ? 'made the leader' : `given the step "${step}"` },
    data: { kind: 'operator-step', step, nodes },
    needs: [capabilityOf(step)],
    nodes,
    timeoutMs: STEP_WITHIN_MS,
    describe: () => `run the step "${step}" on ${describeSelection(nodes)}`,

    async inject(cluster, victims) {
      await Promise.all(victims.map((node) => operatorOf(cluster).step(step, node, STEP_WITHIN_MS)));
      return { step, confirmedBy: victims.map(({ name }) => name) };
    },

    // `inject` has thrown unless each server confirmed the step.
    prove: async (_cluster, _victims, evidence) => ({ proved: true, evidence }),
  };
}

/** Kills the primary and promotes another node. One fault does both, so that no schedule leaves two primaries running. */
export function failover({ nodes }: FaultOptions): Fault {
  const kill = crash({ nodes });
  return {
    name: 'failover',
    wording: { nodes: 'killed and replaced by a standby' },
    data: { kind: 'failover', nodes },
    needs: [capabilityOf(PROMOTE), ...kill.needs],
    nodes,
    timeoutMs: STEP_WITHIN_MS,
    describe: () => `kill ${describeSelection(nodes)} and promote a standby`,

    async inject(cluster, victims, healing) {
      const others = (await cluster.observe(5_000)).filter(
        ({ node }) => !victims.some(({ name }) => name === node.name),
      );
      const primary = others.find(({ leader }) => leader !== undefined);
      if (primary !== undefined) throw new Error(`${primary.node.name} is the primary; select the leader`);
      const standby = others.find(({ answered }) => answered)?.node;
      if (standby === undefined) throw new Error('no standby responds');
      await kill.inject(cluster, victims, healing);
      await operatorOf(cluster).step(PROMOTE, standby, STEP_WITHIN_MS);
      return standby.name;
    },

    async prove(cluster, victims, promoted) {
      const killed = await kill.prove(cluster, victims, null);
      return killed.proved ? { proved: true, evidence: { killed: killed.evidence, promoted } } : killed;
    },
  };
}

export const stepFaults = {
  'operator-step': { make: operatorStep, schema: faultSchema('operator-step', { step: stepName }) },
  failover: { make: failover, schema: faultSchema('failover', {}) },
};
