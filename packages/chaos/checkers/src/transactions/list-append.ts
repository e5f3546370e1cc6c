import type { Budget } from '../budget/budget.ts';
import { type TimeLimit, timeLimitOf } from '../budget/time-limit.ts';
import type { Checker } from '../checker.ts';
import type { Json } from '../history/history.ts';
import { keyOf, type ValueKey } from '../history/value-key.ts';
import { inconclusive, type Verdict } from '../verdict.ts';
import { isolationAdvice } from './advice.ts';
import { type Anomaly, anomalyOf, judged } from './anomaly.ts';
import { anomalousCycles } from './cycles.ts';
import { EdgeList, graphOf, RW, WR, WW } from './graph.ts';
import { type AnomalyName, forbids, type Level, respects } from './levels.ts';
import { internalAnomalies } from './list-internal.ts';
import { lostUpdates, orderUnseen } from './list-unseen.ts';
import { type Append, appendTo, type Key, type Keys, listVersions, withoutOwn } from './list-versions.ts';
import { addProcessOrder, addRealtimeOrder } from './orders.ts';
import {
  judgedWithout,
  listOf,
  strayOf,
  type Transaction,
  type Transactions,
  type Twin,
  transactionsOf,
} from './transaction.ts';
import { weakAnomalies } from './weak-levels.ts';

export interface TransactionOptions {
  /** What the system promises; `strict-serializable` by default. */
  readonly level?: Level;
  /** Without one, a check goes on until it is done. */
  readonly budget?: Budget;
}

/**
 * Transactions on lists show no anomaly that the asked consistency level forbids.
 *
 * Operations `txn` append unique elements to lists and read whole lists, with steps `["append", key, element]` and
 * `["r", key, elements]`. A read shows the order of all versions before it, so that dependencies are known and
 * anomalies are cycles: Kingsbury and Alvaro, "Elle" (2020).
 */
export function listAppend(options: TransactionOptions = {}): Checker {
  const { level = 'strict-serializable', budget } = options;
  return {
    name: 'list-append',
    meaning: 'Transactions on lists show no anomaly that the asked consistency level forbids.',
    category: 'safety',
    advice: isolationAdvice,
    isFinalOnceFailed: true,
    relaxedTo({ isolation }) {
      return isolation === undefined || options.level !== undefined
        ? this
        : listAppend({ ...options, level: isolation });
    },

    check(history) {
      const timeLimit = timeLimitOf(budget);
      const transactions = transactionsOf(history);
      const stray = strayOf(transactions, 'w', 'rw-register');
      if (stray !== undefined) return inconclusive(stray);
      return judge(transactions, level, timeLimit);
    },
  };
}

function judge(transactions: Transactions, level: Level, timeLimit: TimeLimit): Verdict {
  const { kept, aborted } = transactions;
  const committed = kept.filter(({ operation }) => operation.outcome === 'ok').length;
  const found: Anomaly[] = [...internalAnomalies(kept)];
  const { keys, twins } = keysOf(kept, aborted);
  if (twins.length > 0) return judgedWithout(twins, transactions, (others) => judge(others, level, timeLimit));
  const giveUp = () => judged('list-append', level, committed, found, timeLimit.reason());
  if (timeLimit.isOver()) return giveUp();
  findLongest(keys, kept, found);

  const edges = new EdgeList();
  const names = addVersions(keys, kept, edges, found);
  if (timeLimit.isOver()) return giveUp();
  addReads(keys, kept, aborted, edges, found);
  if (timeLimit.isOver()) return giveUp();
  const orders = respects(level);
  addProcessOrder(edges, kept);
  const nodes = orders.realtime ? addRealtimeOrder(edges, kept) : kept.length;

  const cycles = anomalousCycles(graphOf(edges, nodes), orders, timeLimit);
  found.push(...cycles.map((cycle) => anomalyOf(cycle, edges, kept, names)));
  found.push(...lostUpdates(keys, kept));
  const unseen = SNAPSHOTS.get(level);
  let isOpen = false;
  if (unseen !== undefined && !found.some(({ name }) => forbids(level, name))) {
    const { contradicted, ...rest } = orderUnseen(keys, kept, edges, nodes, orders, timeLimit);
    isOpen = rest.isOpen;
    const why = `${unseen}: two transactions appended to the same list, and neither can have committed first`;
    if (contradicted !== undefined) found.push({ name: unseen, why, operations: contradicted });
  }
  // What breaks a weak level breaks a stronger one too, so that there is nothing to look for where nothing was found.
  const open = tooManyUnseen(keys, level) ?? (isOpen ? 'the order of appends that nobody saw is open' : undefined);
  if (found.length === 0 || timeLimit.isOver())
    return judged('list-append', level, committed, found, timeLimit.reason() ?? open);
  const weak = weakAnomalies(kept, listVersions(keys, kept), timeLimit, edges);
  found.push(...weak.found);
  const why = timeLimit.reason() ?? (level === 'causal' ? weak.unjudged : undefined) ?? open;
  return judged('list-append', level, committed, found, why);
}

function entryOf(keys: Keys, key: Json): Key {
  const name = keyOf(key);
  let known = keys.get(name);
  if (known === undefined) {
    known = { key, appends: new Map(), longest: [], longestNode: -1, unseen: [] };
    keys.set(name, known);
  }
  return known;
}

function keysOf(
  kept: readonly Transaction[],
  aborted: readonly Transaction[],
): { readonly keys: Keys; readonly twins: readonly Twin[] } {
  const keys: Keys = new Map();
  const twins: Twin[] = [];
  const collect = ({ steps, operation }: Transaction, node: number) => {
    const lastOf = new Map<Key, Append>();
    for (const [f, keyName, element] of steps) {
      if (f === 'r') continue;
      const key = entryOf(keys, keyName);
      const name = keyOf(element);
      const append: Append = { element, node, isFinal: true, version: -1, isSeen: false };
      const earlier = lastOf.get(key);
      if (earlier !== undefined) earlier.isFinal = false;
      lastOf.set(key, append);
      const other = key.appends.get(name);
      if (other !== undefined && other.node !== -1 && node !== -1) {
        twins.push({ key: keyName, value: element, operations: [kept[other.node]!.operation, operation] });
      }
      if (other === undefined || other.node === -1) key.appends.set(name, append);
    }
  };
  kept.forEach(collect);
  for (const transaction of aborted) collect(transaction, -1);
  return { keys, twins };
}

function findLongest(keys: Keys, kept: readonly Transaction[], found: Anomaly[]): void {
  kept.forEach(({ steps, operation }, node) => {
    if (operation.outcome !== 'ok') return;
    const own = new Map<ValueKey, Json[]>();
    for (const [f, keyName, value] of steps) {
      if (f !== 'r') {
        appendTo(own, keyName, value);
        continue;
      }
      const elements = withoutOwn(value, own.get(keyOf(keyName)));
      const key = entryOf(keys, keyName);
      if (elements.length > key.longest.length) {
        key.longest = elements;
        key.longestNode = node;
      }
    }
  });

  for (const key of keys.values()) {
    const seen = new Set<ValueKey>();
    for (const element of key.longest) seen.add(keyOf(element));
    if (seen.size === key.longest.length) continue;
    found.push({
      name: 'duplicate-elements',
      why: `a read of ${JSON.stringify(key.key)} saw an element twice`,
      operations: [kept[key.longestNode]!.operation],
    });
  }
}

/** Numbers the versions that were seen, and orders their writers. */
function addVersions(keys: Keys, kept: readonly Transaction[], edges: EdgeList, found: Anomaly[]) {
  const keyOfVersion: Json[] = [];
  const valueOfVersion: Json[] = [];
  const lastWriter = new Map<Key, number>();
  // One of unknown outcome committed if any of it was seen.
  const happened = new Set<number>();
  for (const key of keys.values()) {
    let before = -1;
    let dirty: Json | undefined;
    for (const element of key.longest) {
      const version = keyOfVersion.length;
      keyOfVersion.push(key.key);
      valueOfVersion.push(element);
      const append = key.appends.get(keyOf(element));
      if (append === undefined) {
        found.push({
          name: 'unwritten-read',
          why: `a read of ${JSON.stringify(key.key)} saw ${JSON.stringify(element)}, which nobody appended`,
          operations: [kept[key.longestNode]!.operation],
        });
        before = -1;
        continue;
      }
      append.version = version;
      append.isSeen = true;
      if (append.node === -1) {
        dirty ??= element;
        continue;
      }
      happened.add(append.node);
      if (dirty !== undefined) {
        found.push({
          name: 'dirty-update',
          why: `dirty-update: ${JSON.stringify(element)} was appended to ${JSON.stringify(key.key)} behind ${JSON.stringify(dirty)}, whose transaction aborted`,
          operations: [kept[append.node]!.operation, kept[key.longestNode]!.operation],
        });
        dirty = undefined;
      }
      if (before !== -1) edges.add(before, append.node, WW, version);
      before = append.node;
    }
    lastWriter.set(key, before);
  }

  // What committed and was not seen by the longest read came after all that it saw.
  for (const key of keys.values()) {
    const before = lastWriter.get(key)!;
    key.unseen = unseenOf(key, kept, happened);
    for (const append of key.unseen) {
      const version = keyOfVersion.length;
      keyOfVersion.push(key.key);
      valueOfVersion.push(append.element);
      append.version = version;
      if (before !== -1) edges.add(before, append.node, WW, version);
      if (key.longestNode !== -1) edges.add(key.longestNode, append.node, RW, version);
    }
  }
  return {
    key: (version: number): Json => keyOfVersion[version] ?? null,
    value: (version: number): Json => valueOfVersion[version] ?? null,
  };
}

/** Orders readers after the writers of what they saw, and before the writers of what they did not see. */
function addReads(
  keys: Keys,
  kept: readonly Transaction[],
  aborted: readonly Transaction[],
  edges: EdgeList,
  found: Anomaly[],
): void {
  const abortedOf = new Map<string, Transaction>();
  for (const transaction of aborted) {
    for (const [f, key, element] of transaction.steps) {
      if (f !== 'r') abortedOf.set(JSON.stringify([key, element]), transaction);
    }
  }

  kept.forEach(({ steps, operation }, node) => {
    if (operation.outcome !== 'ok') return;
    const own = new Map<ValueKey, Json[]>();
    for (const [f, keyName, value] of steps) {
      if (f !== 'r') {
        appendTo(own, keyName, value);
        continue;
      }
      const key = entryOf(keys, keyName);
      const elements = withoutOwn(value, own.get(keyOf(keyName)));
      const strays = firstDifference(elements, key.longest);
      if (strays !== -1) {
        found.push({
          name: 'incompatible-order',
          why: `two reads of ${JSON.stringify(keyName)} saw orders of which neither begins the other`,
          operations: [kept[key.longestNode]!.operation, operation],
        });
        continue;
      }

      const last = elements.length === 0 ? undefined : key.appends.get(keyOf(elements[elements.length - 1]!));
      for (const element of elements) {
        if (aborted.length === 0) break;
        const append = key.appends.get(keyOf(element));
        if (append === undefined || append.node !== -1) continue;
        const writer = abortedOf.get(JSON.stringify([keyName, element]))!;
        found.push({
          name: 'G1a',
          why: `G1a: a transaction read ${JSON.stringify(element)} of ${JSON.stringify(keyName)}, which was appended by one that aborted`,
          operations: [writer.operation, operation],
        });
        break;
      }
      const misplaced =
        last === undefined ? undefined : misplacedOwn(value, elements, last, key, own.get(keyOf(keyName)));
      if (misplaced !== undefined) {
        const what = `a transaction read ${JSON.stringify(value)} of ${JSON.stringify(keyName)}`;
        found.push({
          name: misplaced,
          why: `${misplaced}: ${what}, where ${MISPLACED[misplaced]}`,
          operations: [operation],
        });
      }
      if (last !== undefined && last.node !== -1 && last.node !== node) {
        edges.add(last.node, node, WR, last.version);
        if (!last.isFinal) {
          found.push({
            name: 'G1b',
            why: `G1b: a transaction read ${JSON.stringify(last.element)} of ${JSON.stringify(keyName)}, which its writer appended to again`,
            operations: [kept[last.node]!.operation, operation],
          });
        }
      }

      const nextElement = key.longest[elements.length];
      if (nextElement === undefined) {
        // As long as the longest: what nobody saw came after it too.
        if (node !== key.longestNode) addUnseen(key, node, edges);
        continue;
      }
      const next = key.appends.get(keyOf(nextElement));
      if (next !== undefined && next.node !== -1) edges.add(node, next.node, RW, next.version);
    }
  });
}

const MISPLACED = {
  'duplicate-elements': 'what it had appended itself stands twice',
  internal: 'its own appends do not stand at the end',
} as const;

/** What is wrong with the place of what a transaction had appended before it read, if anything is. */
function misplacedOwn(
  value: Json,
  others: readonly Json[],
  last: Append,
  { appends }: Key,
  own: readonly Json[] = [],
): keyof typeof MISPLACED | undefined {
  const isAmongOthers = own.some((element) => {
    const { isSeen, version } = appends.get(keyOf(element))!;
    return isSeen && version <= last.version;
  });
  if (!isAmongOthers) return undefined;
  return listOf(value).length > others.length ? 'duplicate-elements' : 'internal';
}

/** Models of snapshots, with what is said when they are broken by the order of appends that nobody saw. */
const SNAPSHOTS: ReadonlyMap<Level, AnomalyName> = new Map<Level, AnomalyName>([
  ['snapshot-isolation', 'G-single'],
  ['strong-session-snapshot-isolation', 'G-single-process'],
  ['strong-snapshot-isolation', 'G-single-realtime'],
]);

/** Most appends to one key that nobody saw and that are judged: the work grows with their square. */
const UNSEEN = 256;

/** The two weakest levels let a read miss any append. */
function tooManyUnseen(keys: Keys, level: Level): string | undefined {
  const crowded = [...keys.values()].find(({ unseen }) => unseen.length > UNSEEN);
  if (crowded === undefined || level === 'read-uncommitted' || level === 'read-committed') return undefined;
  return `more than ${UNSEEN} appends to ${JSON.stringify(crowded.key)} were never read, and only that many were judged`;
}

function addUnseen(key: Key, node: number, edges: EdgeList): void {
  for (const append of key.unseen) edges.add(node, append.node, RW, append.version);
}

/** Appends that committed though the longest read does not show them, those that ended first in front. */
function unseenOf(key: Key, kept: readonly Transaction[], happened: ReadonlySet<number>): readonly Append[] {
  if (key.appends.size === key.longest.length) return [];
  const endOf = ({ node }: Append) => kept[node]!.operation.completedAt;
  return [...key.appends.values()]
    .filter(({ isSeen, node }) => !isSeen && node !== -1)
    .filter(({ node }) => kept[node]!.operation.outcome === 'ok' || happened.has(node))
    .sort((one, other) => (endOf(one) < endOf(other) ? -1 : 1))
    .slice(0, UNSEEN + 1);
}

function firstDifference(elements: readonly Json[], longest: readonly Json[]): number {
  for (let place = 0; place < elements.length; place += 1) {
    const one = elements[place]!;
    const other = longest[place];
    if (one !== other && (other === undefined || keyOf(one) !== keyOf(other))) return place;
  }
  return -1;
}
