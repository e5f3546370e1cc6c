import { type TimeLimit, timeLimitOf } from '../budget/time-limit.ts';
import type { Checker } from '../checker.ts';
import type { Json } from '../history/history.ts';
import { keyOf, type ValueKey } from '../history/value-key.ts';
import { inconclusive, type Verdict } from '../verdict.ts';
import { isolationAdvice } from './advice.ts';
import { type Anomaly, anomalyOf, judged } from './anomaly.ts';
import { anomalousCycles, type Cycle } from './cycles.ts';
import { reasonsOf } from './forced-orders.ts';
import { EdgeList, graphOf, WR } from './graph.ts';
import { type AnomalyName, type CycleName, forbids, LEVELS, type Level, respects } from './levels.ts';
import type { TransactionOptions } from './list-append.ts';
import { addProcessOrder, addRealtimeOrder } from './orders.ts';
import { type RegisterVersions, versionsOf, writesOf } from './register-versions.ts';
import { type Orders, type Semantics, saturate } from './saturation.ts';
import type { VersionNames } from './story.ts';
import { judgedWithout, strayOf, type Transaction, type Transactions, transactionsOf } from './transaction.ts';
import { weakAnomalies } from './weak-levels.ts';

export interface RwRegisterOptions extends TransactionOptions {
  /** What every key holds before it is written; null by default. */
  readonly initial?: Json;
  /** Where nobody knows that, a history that only another value explains is inconclusive. True by default. */
  readonly isInitialKnown?: boolean;
}

/**
 * Transactions on registers show no anomaly that the asked consistency level forbids.
 *
 * Each value is written once to a key: operations `txn` with steps `["w", key, value]` and `["r", key, value]`,
 * `initial` for a key that was never written. The order of versions is unknown; it is found by what the reads force,
 * and where that leaves something open, by looking for a serial order.
 */
export function rwRegister(options: RwRegisterOptions = {}): Checker {
  const { level = 'strict-serializable', budget, initial = null, isInitialKnown = true } = options;
  return {
    name: 'rw-register',
    meaning: 'Transactions on registers show no anomaly that the asked consistency level forbids.',
    category: 'safety',
    advice: isolationAdvice,
    isFinalOnceFailed: true,
    relaxedTo({ isolation }) {
      return isolation === undefined || options.level !== undefined
        ? this
        : rwRegister({ ...options, level: isolation });
    },

    check(history) {
      const timeLimit = timeLimitOf(budget);
      const transactions = transactionsOf(history);
      const stray = strayOf(transactions, 'append', 'list-append');
      if (stray !== undefined) return inconclusive(stray);
      const verdict = judge(transactions, level, timeLimit, () => initial);
      if (verdict.verdict !== 'fail' || isInitialKnown) return verdict;

      const initials = unwrittenValues(transactions);
      const [first] = initials.values();
      if (first === undefined) return verdict;
      const other = judge(transactions, level, timeLimit, (key) => initials.get(keyOf(key))?.value ?? initial);
      if (other.verdict === 'fail') return verdict;
      const [key, value] = [JSON.stringify(first.key), JSON.stringify(first.value)];
      return inconclusive(
        `only if ${key} held ${value} at first are the reads explained: if it did, say so by --initial ${value}`,
      );
    },
  };
}

function judge(
  transactions: Transactions,
  level: Level,
  timeLimit: TimeLimit,
  initialOf: (key: Json) => Json,
): Verdict {
  const { kept: told } = transactions;
  const committed = told.filter(({ operation }) => operation.outcome === 'ok').length;
  const found: Anomaly[] = [];
  const writes = writesOf(transactions, initialOf);
  if (writes.twins.length > 0) {
    return judgedWithout(writes.twins, transactions, (others) => judge(others, level, timeLimit, initialOf));
  }
  const versions = versionsOf(transactions, writes, initialOf, found);
  const kept = withEnds(told, versions);

  // Weak levels are decided by what was read, without any search for the order of versions.
  if (WEAK.includes(level)) {
    found.push(...circularReads(kept, versions, STAGES[0]!, timeLimit));
    const isOfReads = level === 'read-uncommitted' || level === 'read-committed';
    const weak = isOfReads ? undefined : weakAnomalies(kept, versions, timeLimit);
    found.push(...(weak?.found ?? []));
    const why = timeLimit.reason() ?? (level === 'causal' ? weak?.unjudged : undefined);
    return judged('rw-register', level, committed, found, why);
  }

  // A serial order in real time keeps the promise of every level at once, snapshots in real time that of all snapshots:
  // time leaves far less open than the reads alone.
  const isKept = (semantics: Semantics) => found.length === 0 && isStrict(kept, versions, semantics, timeLimit);
  if (isKept('serial') || (SNAPSHOTS.includes(level) && isKept('snapshot'))) {
    return judged('rw-register', level, committed, found);
  }

  found.push(...weakAnomalies(kept, versions, timeLimit).found);
  const isDecided = found.some(({ name }) => forbids(level, name));
  const { cycles, undecided } = cyclesOf(kept, versions, level, timeLimit, isDecided);
  found.push(...cycles);
  const open = undecided === 0 ? undefined : `the reads leave the order of ${undecided} pairs of versions open`;
  return judged('rw-register', level, committed, found, timeLimit.reason() ?? open);
}

/** Keys of which one value was read that nobody wrote, and no other such: each may have held it from the start. */
function unwrittenValues(
  transactions: Transactions,
): ReadonlyMap<ValueKey, { readonly key: Json; readonly value: Json }> {
  const writes = writesOf(transactions, () => null);
  const unwritten = new Map<ValueKey, { readonly key: Json; readonly value: Json }>();
  const several = new Set<ValueKey>();
  for (const { steps, operation } of transactions.kept) {
    if (operation.outcome !== 'ok') continue;
    for (const [f, key, value] of steps) {
      if (f !== 'r' || writes.get(key, value) !== undefined) continue;
      const name = keyOf(key);
      const known = unwritten.get(name);
      if (known !== undefined && keyOf(known.value) !== keyOf(value)) several.add(name);
      unwritten.set(name, { key, value });
    }
  }
  for (const [name, { value }] of unwritten) if (several.has(name) || value === null) unwritten.delete(name);
  return unwritten;
}

/** One of unknown outcome that was seen had surely happened when the first that saw it ended. */
function withEnds(told: readonly Transaction[], { writesOf }: RegisterVersions): readonly Transaction[] {
  return told.map((transaction, node) => {
    const { operation } = transaction;
    if (operation.completedAt !== Number.POSITIVE_INFINITY) return transaction;
    const ends = writesOf[node]!.flatMap(({ readers }) => readers.map((reader) => told[reader]!.operation.completedAt));
    const completedAt = ends.reduce((first, end) => Math.min(first, end), Number.POSITIVE_INFINITY);
    return { ...transaction, operation: { ...operation, completedAt } };
  });
}

function isStrict(
  kept: readonly Transaction[],
  versions: RegisterVersions,
  semantics: Semantics,
  timeLimit: TimeLimit,
): boolean {
  const { isAcyclic, undecided } = saturate(kept, versions, { process: true, realtime: true }, semantics, timeLimit);
  return isAcyclic && undecided === 0;
}

interface Stage extends Orders {
  readonly suffix: '' | '-process' | '-realtime';
}

const STAGES: readonly Stage[] = [
  { suffix: '', process: false, realtime: false },
  { suffix: '-process', process: true, realtime: false },
  { suffix: '-realtime', process: true, realtime: true },
];

interface Told {
  readonly cycles: readonly Anomaly[];
  /** Pairs of versions whose order is open and would decide about the level. */
  readonly undecided: number;
}

/**
 * Cycles by the fewest orders and the weakest model that make them one: what is wrong without real time is not put down
 * to it, nor what snapshots rule out to the want of a serial order.
 */
function cyclesOf(
  kept: readonly Transaction[],
  versions: RegisterVersions,
  level: Level,
  timeLimit: TimeLimit,
  /** The verdict stands: all that is left is to say how bad it is. */
  isDecided: boolean,
): Told {
  const demanded = respects(level);
  const wanted = STAGES.filter(
    ({ process, realtime }) => (demanded.process || !process) && (demanded.realtime || !realtime),
  );
  const cycles: Anomaly[] = [];
  const has = (...names: readonly CycleName[]) =>
    cycles.some(({ name }) => names.some((other) => name.startsWith(other)));
  let undecided = 0;
  for (const stage of wanted) {
    if (!has('G1c')) cycles.push(...circularReads(kept, versions, stage, timeLimit));
    if (has('G-single', 'G-nonadjacent')) continue;
    const isLast = !isDecided && stage === wanted[wanted.length - 1];
    const snapshot = contradiction(kept, versions, stage, 'snapshot', timeLimit, isLast && SNAPSHOTS.includes(level));
    cycles.push(...snapshot.cycles);
    if (snapshot.cycles.length > 0) continue;
    if (SNAPSHOTS.includes(level)) undecided = snapshot.undecided;
    if (has('G2')) continue;
    const serial = contradiction(kept, versions, stage, 'serial', timeLimit, isLast && SERIAL.includes(level));
    cycles.push(...serial.cycles);
    if (SERIAL.includes(level)) undecided = serial.undecided;
  }
  return { cycles, undecided };
}

const SNAPSHOTS: readonly Level[] = [
  'snapshot-isolation',
  'strong-session-snapshot-isolation',
  'strong-snapshot-isolation',
];
const SERIAL: readonly Level[] = [
  'repeatable-read',
  'serializable',
  'strong-session-serializable',
  'strict-serializable',
];
const WEAK: readonly Level[] = LEVELS.filter((level) => !SNAPSHOTS.includes(level) && !SERIAL.includes(level));

/** Transactions that read each from the other, in a ring: no order of versions has to be known for that. */
function circularReads(
  kept: readonly Transaction[],
  versions: RegisterVersions,
  stage: Stage,
  timeLimit: TimeLimit,
): readonly Anomaly[] {
  const edges = new EdgeList();
  for (const { writer, readers, number } of versions.all) {
    if (writer !== -1) for (const reader of readers) edges.add(writer, reader, WR, number);
  }
  if (stage.process) addProcessOrder(edges, kept);
  const nodes = stage.realtime ? addRealtimeOrder(edges, kept) : kept.length;
  const cycles = anomalousCycles(graphOf(edges, nodes), stage, timeLimit);
  return cycles.map((cycle) => anomalyOf(cycle, edges, kept, namesOf(versions)));
}

/**
 * The cycle that shows that no order of versions will do. Some of its orders were forced by the model itself, so that
 * it says nothing of a weaker one.
 */
function contradiction(
  kept: readonly Transaction[],
  versions: RegisterVersions,
  stage: Stage,
  semantics: Semantics,
  timeLimit: TimeLimit,
  isDemanded: boolean,
): Told {
  const { graph, isAcyclic, undecided } = saturate(kept, versions, stage, semantics, timeLimit, isDemanded);
  if (isAcyclic) return { cycles: [], undecided };
  const isMeant = ({ name }: Cycle) => semantics === 'serial' || !name.startsWith('G2');
  const cycle = anomalousCycles(graph, stage, timeLimit).find(isMeant);
  if (cycle === undefined) return { cycles: [], undecided: undecided + 1 };
  const plain = semantics === 'serial' ? 'G2' : cycle.name.startsWith('G-nonadjacent') ? 'G-nonadjacent' : 'G-single';
  const named = { ...cycle, name: `${plain}${stage.suffix}` as AnomalyName };
  const names = namesOf(versions);
  const explain = reasonsOf(graph, kept, versions, names, stage, semantics);
  return { cycles: [anomalyOf(named, graph.list, kept, names, explain)], undecided: 0 };
}

const namesOf = ({ all }: RegisterVersions): VersionNames => ({
  key: (version) => all[version]?.key.key ?? null,
  value: (version) => all[version]?.value ?? null,
});
