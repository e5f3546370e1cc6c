import type { TimeLimit } from '../budget/time-limit.ts';
import { componentsOf, type EdgeList, type Graph, graphOf, PROCESS, WR, WW } from './graph.ts';
import { addProcessOrder } from './orders.ts';
import type { KeyVersions, RegisterVersions } from './register-versions.ts';
import type { Shown } from './story.ts';
import type { Transaction } from './transaction.ts';
import { type Because, cycleIn, ForcedOrder, missedAll } from './weak-cycle.ts';

/** Above so many entries the clocks of causality would not fit. */
const CLOCK_ENTRIES = 60e6;

/**
 * Transactions that show that somebody missed a write that came causally before, by reads and by the order within
 * processes: `undefined` when there are none, `'too many'` when the processes are too many to keep clocks of.
 */
export function causalViolation(
  kept: readonly Transaction[],
  versions: RegisterVersions,
  timeLimit: TimeLimit,
  base: EdgeList,
): Shown | 'too many' | undefined {
  const { readsOf, writesOf } = versions;
  const forced = new ForcedOrder(base);
  addProcessOrder(forced.edges, kept);
  const graph = graphOf(forced.edges, kept.length);
  const because: Because = (story, reader, missed) => {
    const way = wayIn(graph, missed, reader).slice(1, -1);
    const by = way.length === 0 ? '' : `, by way of ${way.map((node) => story.name(node)).join(', ')}`;
    return `${story.name(missed)} came causally before it${by}`;
  };
  if (componentsOf(graph, WR | WW | PROCESS).count > 0) {
    return cycleIn(forced, kept, versions, kept.length, timeLimit, because);
  }

  const processes = [...new Set(kept.map(({ operation }) => operation.process))];
  if (processes.length * kept.length > CLOCK_ENTRIES) return 'too many';
  const rowOf = new Map(processes.map((process, row) => [process, row]));
  const { clocks, turn } = clocksOf(kept, versions, rowOf);

  // Per key and process, the writers in their order: the last one within the past of a reader is what it may not miss.
  const writers = new Map<KeyVersions, Map<number, number[]>>();
  kept.forEach(({ operation }, node) => {
    for (const { key } of writesOf[node]!) {
      const ofKey = writers.get(key) ?? new Map<number, number[]>();
      writers.set(key, ofKey);
      const row = rowOf.get(operation.process)!;
      const ofRow = ofKey.get(row);
      if (ofRow === undefined) ofKey.set(row, [node]);
      else ofRow.push(node);
    }
  });

  const width = processes.length;
  for (const [node, read] of readsOf.entries()) {
    for (const version of read) {
      const { key, writer } = version;
      for (const [row, ofRow] of writers.get(key) ?? []) {
        const seen = clocks[node * width + row]!;
        const missed = lastWithin(ofRow, turn, seen, node);
        if (missed === -1 || missed === writer) continue;
        if (writer === -1) return missedAll(kept, versions, node, version, missed, because);
        forced.add(missed, node, version);
      }
    }
  }
  return cycleIn(forced, kept, versions, kept.length, timeLimit, because);
}

/** The transactions on a shortest way from one to another by reads and by the order within processes. */
function wayIn({ nodes, list, start, edges }: Graph, from: number, to: number): readonly number[] {
  const cameFrom = new Int32Array(nodes).fill(-1);
  const queue = [from];
  for (const node of queue) {
    if (node === to) break;
    for (let at = start[node]!; at < start[node + 1]!; at += 1) {
      const next = list.to[edges[at]!]!;
      if (list.kind[edges[at]!] === WW || next === from || cameFrom[next] !== -1) continue;
      cameFrom[next] = node;
      queue.push(next);
    }
  }
  const way = [to];
  for (let node = cameFrom[to]!; node !== -1; node = cameFrom[node]!) way.push(node);
  return way.reverse();
}

/** For each transaction, how many of each process came causally before it, itself included. */
function clocksOf(kept: readonly Transaction[], versions: RegisterVersions, rowOf: ReadonlyMap<number, number>) {
  const width = rowOf.size;
  const clocks = new Int32Array(kept.length * width);
  const turn = new Int32Array(kept.length);
  const turns = new Int32Array(width);
  const before = new Int32Array(kept.length).fill(-1);
  const last = new Int32Array(width).fill(-1);
  kept.forEach(({ operation }, node) => {
    const row = rowOf.get(operation.process)!;
    turns[row]! += 1;
    turn[node] = turns[row]!;
    before[node] = last[row]!;
    last[row] = node;
  });

  const isDone = new Uint8Array(kept.length);
  const pending: number[] = [];
  for (let root = 0; root < kept.length; root += 1) {
    pending.push(root);
    while (pending.length > 0) {
      const node = pending[pending.length - 1]!;
      const sources = versions.readsOf[node]!.map(({ writer }) => writer).filter((writer) => writer !== -1);
      if (before[node] !== -1) sources.push(before[node]!);
      const waiting = isDone[node] === 1 ? [] : sources.filter((source) => isDone[source] === 0);
      if (waiting.length > 0) {
        pending.push(...waiting);
        continue;
      }
      pending.pop();
      if (isDone[node] === 1) continue;
      isDone[node] = 1;
      for (const source of sources) {
        for (let row = 0; row < width; row += 1) {
          const seen = clocks[source * width + row]!;
          if (seen > clocks[node * width + row]!) clocks[node * width + row] = seen;
        }
      }
      clocks[node * width + rowOf.get(kept[node]!.operation.process)!] = turn[node]!;
    }
  }
  return { clocks, turn };
}

function lastWithin(ofRow: readonly number[], turn: Int32Array, seen: number, self: number): number {
  let low = 0;
  let high = ofRow.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (turn[ofRow[middle]!]! <= seen) low = middle + 1;
    else high = middle;
  }
  const found = ofRow[low - 1] ?? -1;
  return found === self ? (ofRow[low - 2] ?? -1) : found;
}
