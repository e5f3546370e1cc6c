import type { Random } from '@qflow/ports';
import { maxBy } from 'es-toolkit/array';
import { groupsOf } from '../groups.ts';
import type { Cluster, ClusterNode, Observation } from './cluster.ts';
import { countOf, describeSelection, type NodeSelection, serviceNamedBy } from './selection.ts';
import { ofHonestNodes, serviceIn } from './services.ts';

const POLL_MS = 50;

/** Nobody fits the selection now. */
export class NoVictim extends Error {
  override readonly name = 'NoVictim';
}

/** Nobody does as long as others are harmed. */
export class TooFewLeft extends NoVictim {}

export interface SelectionContext {
  /** Nodes that are harmed already, asked for as long as a leader is waited for: a role never picks them again. */
  readonly harmed: Pick<ReadonlySet<string>, 'has'>;
  /** Whom earlier entries hit, by label. */
  readonly hit: ReadonlyMap<string, readonly ClusterNode[]>;
  readonly random: Random;
  /** How long to wait for a leader that most nodes agree on. */
  readonly withinMs: number;
  readonly signal: AbortSignal;
  /** Given where no node ever says who leads: the index of the node whose turn it is to be hit in place of a leader. */
  readonly turn?: { next: number } | undefined;
}

/** The nodes that a selection means now. @throws NoVictim */
export async function select(
  cluster: Cluster,
  selection: NodeSelection,
  context: SelectionContext,
): Promise<readonly ClusterNode[]> {
  if (selection === 'all') return cluster.nodes;
  if (typeof selection === 'object' && 'names' in selection) {
    return selection.names.map((name) => {
      const node = cluster.nodes.find((candidate) => candidate.name === name);
      if (node === undefined) throw new NoVictim(`there is no node "${name}" among ${namesOf(cluster.nodes)}`);
      return node;
    });
  }
  if (typeof selection === 'object' && 'sameAs' in selection) {
    const nodes = context.hit.get(selection.sameAs);
    if (nodes === undefined) throw new NoVictim(`"${selection.sameAs}" has no victim yet`);
    return nodes;
  }

  if (typeof selection === 'object' && 'nextTo' in selection) return [nextTo(selection.nextTo, cluster, context)];

  const role = selection === 'leader' ? 'leader' : selection.role;
  const { nodes, tolerance } = serviceIn(cluster, serviceNamedBy(selection));
  const count = countOf(selection, tolerance, nodes.length);
  const free = nodes.filter(({ name }) => !context.harmed.has(name));
  if (role === 'any' || (role === 'follower' && context.turn !== undefined)) {
    return sample(free, count, selection, context);
  }
  if (context.turn !== undefined) return inTurn(cluster, free, count, selection, context.turn);

  const leader = await currentLeader(cluster, nodes, context);
  const followers = free.filter(({ name }) => name !== leader.name);
  if (role === 'follower') return sample(followers, count, selection, context);
  // Whoever leads, and who would lead with it: any others, since leaders rotate.
  return [leader, ...sample(followers, count - 1, selection, context)];
}

/** Sooner or later one of them leads. */
function inTurn(
  { nodes }: Cluster,
  free: readonly ClusterNode[],
  count: number,
  selection: NodeSelection,
  turn: { next: number },
): readonly ClusterNode[] {
  if (free.length < count) throw new TooFewLeft(tooFew(free, selection));
  const distance = ({ index }: ClusterNode): number => (index - turn.next + nodes.length) % nodes.length;
  const chosen = free.toSorted((one, other) => distance(one) - distance(other)).slice(0, count);
  turn.next = ((chosen.at(-1)?.index ?? 0) + 1) % nodes.length;
  return chosen;
}

/** The first unharmed node after those that an entry hit, in the order in which clients turn to nodes. */
function nextTo(label: string, { nodes }: Cluster, { hit, harmed }: SelectionContext): ClusterNode {
  const last = hit.get(label)?.at(-1);
  if (last === undefined) throw new NoVictim(`"${label}" has no victim yet`);
  const inOrder = [...nodes.slice(last.index + 1), ...nodes.slice(0, last.index)];
  const next = inOrder.find(({ name, service }) => service === last.service && !harmed.has(name));
  if (next === undefined) throw new NoVictim(`every other node than ${last.name} is faulty already`);
  return next;
}

/** The unharmed node that most of those who answer take for their leader. Ties go to the lower index. */
async function currentLeader(
  cluster: Cluster,
  nodes: readonly ClusterNode[],
  context: SelectionContext,
): Promise<ClusterNode> {
  const endNs = cluster.clock.nowNs() + context.withinMs * 1e6;
  for (;;) {
    const observed = ofHonestNodes(cluster, await cluster.observe(1_000));
    const named = leaderOf(observed.filter(({ node }) => nodes.some(({ name }) => name === node.name)));
    const leader = nodes.find(({ name }) => name === named && !context.harmed.has(name));
    if (leader !== undefined) return leader;
    if (cluster.clock.nowNs() >= endNs) {
      throw new NoVictim(`no healthy node led within ${context.withinMs} ms`);
    }
    await cluster.clock.sleep(POLL_MS, context.signal);
  }
}

/** Whom most observations name as leader, or undefined. */
export function leaderOf(observations: readonly Observation[]): string | undefined {
  const votes = observations.flatMap(({ answered, leader }) => (answered && leader !== undefined ? leader : []));
  return maxBy(
    groupsOf(votes, (name) => name),
    ({ length }) => length,
  )?.[0];
}

function sample(
  from: readonly ClusterNode[],
  count: number,
  selection: NodeSelection,
  { random }: SelectionContext,
): readonly ClusterNode[] {
  if (from.length < count) throw new TooFewLeft(tooFew(from, selection));
  // The first steps of a Fisher–Yates shuffle.
  const pool = [...from];
  for (let place = 0; place < count; place++) {
    const other = random.between(place, pool.length - 1);
    [pool[place], pool[other]] = [pool[other]!, pool[place]!];
  }
  return pool.slice(0, count);
}

const tooFew = (left: readonly ClusterNode[], selection: NodeSelection): string =>
  `${describeSelection(selection)} cannot be picked: only ${namesOf(left) || 'none'} are left`;

const namesOf = (nodes: readonly ClusterNode[]): string => nodes.map(({ name }) => name).join(', ');
