import type { Json } from '@qflow/checkers';
import type { Cluster, ClusterNode, Fault, Proof } from '@qflow/core';
import {
  control,
  describeSelection,
  type FaultOptions,
  faultSchema,
  hardness,
  harmEach,
  intensityField,
  leftOn,
} from '@qflow/core';
import { type Lies, liesSchema, lying } from '../capabilities/lying.ts';
import { qflowControl } from '../controls/controls.ts';
import { qflowExtension } from '../extension.ts';

const { tamper, replay, reorder, reorderByMs, withhold, equivocate, spoil, garble, impersonate } = liesSchema.shape;
const fields = {
  tamper: tamper.default(0),
  replay: replay.default(0),
  reorder: reorder.default(0),
  reorderByMs,
  withhold: withhold.default(0),
  equivocate,
  spoil,
  garble: garble.unwrap().default(0),
  impersonate,
  isObstinate: liesSchema.shape.isObstinate.unwrap().exactOptional(),
};

type Shares = Omit<Lies, 'seed' | 'garble'> & { readonly garble: number };

/** What shows in what the others hear: they refuse it, or prove it. Of what is kept back they notice only that a leader is silent. */
const shown = ['tamper', 'equivocate', 'spoil', 'garble', 'impersonate'] as const;
const isShown = (lies: Pick<Shares, (typeof shown)[number]>): boolean => shown.some((what) => lies[what] > 0);

export const lieSchema = faultSchema('lie', { ...fields, ...intensityField }).refine(
  (lies) => lies.withhold > 0 || isShown(lies),
  `needs some of ${shown.join(', ')} or withhold: nobody notices the other lies`,
);

export interface LieOptions extends FaultOptions {
  /** Shares of the messages of a Byzantine node, at intensity 0.5; see `liesSchema`. */
  readonly tamper?: number | undefined;
  readonly replay?: number | undefined;
  readonly reorder?: number | undefined;
  readonly reorderByMs?: number | undefined;
  readonly withhold?: number | undefined;
  readonly equivocate?: number | undefined;
  readonly spoil?: number | undefined;
  readonly garble?: number | undefined;
  readonly impersonate?: number | undefined;
  readonly isObstinate?: boolean | undefined;
  readonly intensity?: number | undefined;
}

const shares = ['tamper', 'replay', 'reorder', 'withhold', 'equivocate', 'spoil', 'garble', 'impersonate'] as const;
const POLL_MS = 50;
/** How long the others may take to notice something of each Byzantine node. */
const NOTICED_WITHIN_MS = 5_000;

/**
 * Makes nodes lie to their peers: they alter, repeat, reorder, withhold or contradict their own messages.
 *
 * The nodes are honest and have valid keys; their ports to the network are not. It is proved by what the others refuse
 * and whom they blame for it, or, where a node only withholds, by their giving it up as a leader.
 */
export function lie(options: LieOptions): Fault {
  const checked = lieSchema.parse({ kind: 'lie', ...options });
  const { nodes, intensity } = checked;
  const lies = harder(checked, hardness(intensity));
  const told = shares.filter((what) => lies[what] > 0);
  const noticedBy = (cluster: Cluster, node: ClusterNode): ReadonlyMap<string, number> =>
    qflowControl(cluster, 'witnesses')[isShown(lies) ? 'refusals' : 'givenUp'](node);
  const noticed = (cluster: Cluster, node: ClusterNode): number => sumOf(noticedBy(cluster, node));
  return {
    name: 'lie',
    wording: { nodes: 'made to lie' },
    data: checked,
    needs: [lying.name],
    extension: qflowExtension,
    traits: ['loses-data', 'needs-lossless-links'],
    nodes,
    describe: () =>
      `make ${describeSelection(nodes)} lie: ${told.map((what) => `${what} ${(lies[what] * 100).toFixed(1)} %`).join(', ')} of ${lies.isObstinate === true ? 'the kinds of its messages' : 'what it sends'}`,
    atIntensity: (wanted) => lie({ ...options, intensity: wanted }),

    async inject(cluster, victims, healing) {
      const before = victims.map((node) => [node.name, noticed(cluster, node)] as const);
      await harmEach(cluster, victims, healing, lying, () => ({
        lies: { ...lies, seed: cluster.random.between(0, 2 ** 31 - 1) },
      }));
      return Object.fromEntries(before);
    },

    async prove(cluster, victims, captured) {
      const before = captured as Readonly<Record<string, number>>;
      const untouched = (): ClusterNode | undefined =>
        victims.find((node) => noticed(cluster, node) <= (before[node.name] ?? 0));
      for (let waitedMs = 0; waitedMs < NOTICED_WITHIN_MS && untouched() !== undefined; waitedMs += POLL_MS) {
        await cluster.clock.sleep(POLL_MS);
      }
      const unseen = untouched();
      if (unseen !== undefined) {
        return { proved: false, reason: `in ${NOTICED_WITHIN_MS} ms nobody noticed anything of ${unseen.name}` };
      }
      const evidence: Record<string, Json> = {};
      for (const node of victims) {
        const told = await control(cluster, 'harms').account(lying, node);
        evidence[node.name] = { told, noticedBy: Object.fromEntries(noticedBy(cluster, node)) };
      }
      return { proved: true, evidence };
    },

    async proveHealed(cluster, victims): Promise<Proof> {
      const left = await leftOn(cluster, victims, lying);
      return left === null ? { proved: true, evidence: { lying: [] } } : { proved: false, reason: left };
    },
  };
}

/** How many messages of each of them the others have refused so far, by name. */
export const refusalsOf = (cluster: Cluster, nodes: readonly ClusterNode[]): Readonly<Record<string, number>> =>
  Object.fromEntries(
    nodes.map((node) => [node.name, sumOf(qflowControl(cluster, 'witnesses').refusals(node))] as const),
  );

const sumOf = (counts: ReadonlyMap<string, number>): number =>
  [...counts.values()].reduce((sum, count) => sum + count, 0);

function harder(lies: Omit<Shares, 'results' | 'misguides' | 'rewrites'>, factor: number): Shares {
  const scaled = (share: number): number => Math.min(1, share * factor);
  return {
    tamper: scaled(lies.tamper),
    replay: scaled(lies.replay),
    reorder: scaled(lies.reorder),
    reorderByMs: lies.reorderByMs,
    withhold: scaled(lies.withhold),
    equivocate: scaled(lies.equivocate),
    spoil: scaled(lies.spoil),
    garble: scaled(lies.garble),
    impersonate: scaled(lies.impersonate),
    ...(lies.isObstinate === true ? { isObstinate: true } : {}),
    results: 0,
    misguides: [],
    rewrites: false,
  };
}
