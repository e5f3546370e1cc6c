/**
 * Makes unchanged nodes equivocate, after Bano and others, "Twins: BFT Systems Made Robust" (2021).
 *
 * A twin is a second process with the keys, the data and the address of a node. A division gives the twin some of the peers, and leaves the
 * rest to the node. Both are honest, but they hear different messages, and so sign different ones under one key.
 *
 * Take n1 to n4 with a quorum of three, twins of n3 and n4, and the division `{ peers: [n2], apart: true }`. One part is n1, n3 and n4, and
 * the other is n2 with the two twins. Each part has a quorum, so the chain forks.
 */
import * as z from 'zod';
import { TWINS } from '../../cluster/clones.ts';
import type { Cluster, ClusterNode } from '../../cluster/cluster.ts';
import type { DirectedLink } from '../../cluster/controls.ts';
import { describeSelection } from '../../cluster/selection.ts';
import type { Fault, FaultData } from '../fault.ts';
import { control, faultDataSchema, type OptionsOf } from '../fault-options.ts';
import type { SearchUsage } from '../search-usage.ts';
import { CONNECTS_WITHIN_MS, POLL_MS, preparedClones, provedConnected, provedEnded } from './clones.ts';

const divisionSchema = z.strictObject({
  /** The nodes that reach the twins in place of the originals. Default: the later half of the other nodes. */
  peers: z.array(z.string()).min(1).max(64).exactOptional(),
  /** Whether the two parts are also cut off from each other. Default: where each then has a quorum. */
  apart: z.boolean().exactOptional(),
  /** The time until the next division. The first follows the last. */
  forMs: z.number().min(100).max(3_600_000).default(5_000),
});

type Division = z.output<typeof divisionSchema>;
type Members = Pick<Cluster, 'nodes' | 'tolerance'>;

export const twinSchema = faultDataSchema('twin', { divisions: z.array(divisionSchema).min(1).max(64).prefault([{}]) });

interface Captured {
  readonly rule: string;
  readonly twins: readonly string[];
}

/** Starts a second process with the identity of each node, and gives each of the two its own part of the peers. */
export function twin(options: OptionsOf<typeof twinSchema>): Fault {
  const data = twinSchema.parse({ kind: 'twin', ...options });
  const { nodes, divisions } = data;
  const turns = divisions.length === 1 ? '' : `, with ${divisions.length} divisions of the peers in turn`;
  return {
    name: 'twin',
    wording: { nodes: 'doubled by a twin' },
    data: data as FaultData,
    needs: [TWINS, 'links.cut'],
    byzantine: 'for-good',
    nodes,
    timeoutMs: CONNECTS_WITHIN_MS,
    describe: () => `start a twin of ${describeSelection(nodes)}${turns}`,
    cuts: (cluster, victims) => divisions.flatMap((division) => linksCutBy(division, cluster, victims)),

    async inject(cluster, victims, healing) {
      const [links, clones] = [control(cluster, 'links'), control(cluster, 'clones')];
      const id = links.newRuleId();
      // The rule is undone after the twins. So no division can follow its removal.
      await healing.register({ undo: 'lift', harm: 'links.cut', on: id, process: links.holder('cut')! });
      const twins = await preparedClones(cluster, victims, TWINS, healing);
      const rule = { id, rule: { kind: 'cut' }, seed: 0, twins: victims.map(({ name }) => name) } as const;
      const divide = (division: Division) => links.apply({ ...rule, links: linksCutBy(division, cluster, victims) });

      await divide(divisions[0]!);
      await Promise.all(twins.map((name) => clones.start(name)));
      // A rule that fails to change is removed, which `isInForce` sees.
      if (divisions.length > 1)
        inTurn(cluster, divisions, divide, () => clones.isRunning(twins[0]!)).catch(() => undefined);
      return { rule: id, twins: [...twins] };
    },

    prove: (cluster, _, captured) => provedConnected(cluster, (captured as unknown as Captured).twins),

    async isInForce(cluster, captured) {
      const { rule, twins } = captured as unknown as Captured;
      const rules = await control(cluster, 'links').rules();
      return rules.some(({ id }) => id === rule) && twins.every((name) => control(cluster, 'clones').isRunning(name));
    },

    proveHealed: async (cluster, _, captured) => provedEnded(cluster, (captured as unknown as Captured).twins),
  };
}

async function inTurn(
  { clock }: Cluster,
  divisions: readonly Division[],
  divide: (division: Division) => Promise<void>,
  goesOn: () => boolean,
): Promise<void> {
  for (let turn = 0; ; turn++) {
    const endNs = clock.nowNs() + divisions[turn % divisions.length]!.forMs * 1e6;
    while (goesOn() && clock.nowNs() < endNs) await clock.sleep(POLL_MS);
    if (!goesOn()) return;
    await divide(divisions[(turn + 1) % divisions.length]!);
  }
}

/** The links that the original nodes lose by a division. @throws RangeError for peers that the cluster lacks */
function linksCutBy(
  division: Division,
  { nodes, tolerance }: Members,
  victims: readonly ClusterNode[],
): readonly DirectedLink[] {
  const all = nodes.map(({ name }) => name);
  const unknown = division.peers?.find((name) => !all.includes(name));
  if (unknown !== undefined) throw new RangeError(`"peers" names ${unknown}, which is not among ${all.length} nodes`);
  const doubled = victims.map(({ name }) => name);
  const honest = all.filter((name) => !doubled.includes(name));
  const peers = division.peers?.filter((name) => honest.includes(name)) ?? honest.slice(Math.ceil(honest.length / 2));
  if (peers.length === 0)
    throw new RangeError('the twins would have no peer; name another node in "peers", or double fewer');
  const others = honest.filter((name) => !peers.includes(name));
  const isApart = division.apart ?? Math.min(peers.length, others.length) + doubled.length >= all.length - tolerance;
  return [...doubled, ...(isApart ? others : [])].flatMap((one) =>
    peers.flatMap((peer) => [
      { from: one, to: peer },
      { from: peer, to: one },
    ]),
  );
}

const MOST_DRAWN = 3;

/** For a search: up to three divisions, each with any part of the honest nodes. */
export const drawDivisions: NonNullable<SearchUsage['draw']> = (random, honest, durationsMs) => {
  const pick = <Item>(items: readonly Item[]): Item => items[random.between(0, items.length - 1)]!;
  const divisions = Array.from({ length: random.between(1, MOST_DRAWN) }, () => {
    const sure = pick(honest);
    const peers = honest.filter((name) => name === sure || random.unit() < 1 / honest.length);
    // The shortest duration would end before the peers have dialled again.
    return { peers, apart: random.unit() < 0.5, forMs: pick(durationsMs.slice(1)) };
  });
  return { options: { divisions }, forMs: divisions.reduce((sum, { forMs }) => sum + forMs, 0) };
};
