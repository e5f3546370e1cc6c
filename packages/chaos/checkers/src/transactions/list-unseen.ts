import type { TimeLimit } from '../budget/time-limit.ts';
import type { Operation } from '../history/operations.ts';
import { keyOf } from '../history/value-key.ts';
import type { Anomaly } from './anomaly.ts';
import { EdgeList, PROCESS, RW, WW } from './graph.ts';
import type { Append, Keys } from './list-versions.ts';
import { Reachability } from './reachability.ts';
import type { Orders } from './saturation.ts';
import { listOf, type Transaction } from './transaction.ts';

/** What came of ordering appends that nobody saw. */
export interface UnseenOrder {
  /** Two transactions of which neither can have come first. */
  readonly contradicted: readonly Operation[] | undefined;
  /** Whether some order is left open, for want of a guess that leads to none. */
  readonly isOpen: boolean;
}

type Pair = readonly [Append, Append];

/**
 * Orders appends to one key that no read shows, as snapshots need them: one of the two writers committed first, and no
 * cycle may come of that but with two anti-dependencies in a row. To a serial order it makes no difference.
 */
export function orderUnseen(
  keys: Keys,
  kept: readonly Transaction[],
  edges: EdgeList,
  nodes: number,
  orders: Orders,
  timeLimit: TimeLimit,
): UnseenOrder {
  const ways = twoCopies(edges, nodes, orders);
  const reachability = new Reachability(ways, nodes, 2, kept, orders.realtime);
  const precede = ([one, other]: Pair) => {
    ways.add(one.node, other.node, WW, -1);
    ways.add(one.node + nodes, other.node, WW, -1);
    reachability.catchUp();
  };
  const mayPrecede = ([one, other]: Pair) => !reachability.reaches(other.node, one.node, [one.node + nodes]);
  const operationsOf = ([one, other]: Pair) => [kept[one.node]!.operation, kept[other.node]!.operation];

  let open = [...keys.values()].flatMap(({ unseen }) => pairsOf(unseen));
  for (let before = -1; before !== open.length;) {
    before = open.length;
    const left: Pair[] = [];
    for (const pair of open) {
      if (timeLimit.isOver()) return { contradicted: undefined, isOpen: true };
      const turned: Pair = [pair[1], pair[0]];
      const isFirst = mayPrecede(pair);
      const isSecond = mayPrecede(turned);
      if (!isFirst && !isSecond) return { contradicted: operationsOf(pair), isOpen: false };
      if (isFirst && isSecond) left.push(pair);
      else precede(isFirst ? pair : turned);
    }
    open = left;
  }

  // What nothing forces is guessed: in the order in which the transactions ended.
  for (const pair of open) {
    if (timeLimit.isOver()) return { contradicted: undefined, isOpen: true };
    const turned: Pair = [pair[1], pair[0]];
    if (mayPrecede(pair)) precede(pair);
    else if (mayPrecede(turned)) precede(turned);
    else return { contradicted: undefined, isOpen: true };
  }
  return { contradicted: undefined, isOpen: false };
}

function pairsOf(unseen: readonly Append[]): readonly Pair[] {
  return unseen.flatMap((one, at) =>
    unseen.slice(at + 1).flatMap((other): Pair[] => (one.node === other.node ? [] : [[one, other]])),
  );
}

/** Each node twice, the second time as come to by an anti-dependency: from there no other leads on. */
function twoCopies({ from, to, kind, length }: EdgeList, nodes: number, { process }: Orders): EdgeList {
  const ways = new EdgeList();
  for (let edge = 0; edge < length; edge += 1) {
    if (kind[edge] === PROCESS && !process) continue;
    if (kind[edge] === RW) {
      ways.add(from[edge]!, to[edge]! + nodes, RW, -1);
    } else {
      ways.add(from[edge]!, to[edge]!, kind[edge]!, -1);
      ways.add(from[edge]! + nodes, to[edge]!, kind[edge]!, -1);
    }
  }
  return ways;
}

/**
 * Transactions that read the same list and appended to it, neither seeing the other. Where one of the appends was seen,
 * a cycle shows it.
 */
export function lostUpdates(keys: Keys, kept: readonly Transaction[]): readonly Anomaly[] {
  const found: Anomaly[] = [];
  for (const { key, unseen } of keys.values()) {
    const updated = new Map<number, Operation>();
    for (const { node } of unseen) {
      const { operation, steps } = kept[node]!;
      const first = steps.find((step) => keyOf(step[1]) === keyOf(key));
      if (operation.outcome !== 'ok' || first === undefined || first[0] !== 'r') continue;
      const { length } = listOf(first[2]);
      const other = updated.get(length);
      updated.set(length, operation);
      if (other === undefined || other === operation) continue;
      const why = `lost-update: two transactions read the same of ${JSON.stringify(key)} and appended to it`;
      found.push({ name: 'lost-update', why, operations: [other, operation] });
    }
  }
  return found;
}
