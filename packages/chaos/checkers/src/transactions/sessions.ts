import type { TimeLimit } from '../budget/time-limit.ts';
import { type EdgeList, PROCESS } from './graph.ts';
import type { AnomalyName } from './levels.ts';
import type { KeyVersions, RegisterVersions, Version } from './register-versions.ts';
import type { Shown, Story } from './story.ts';
import type { Transaction } from './transaction.ts';
import { type Because, cycleIn, ForcedOrder, missedAll } from './weak-cycle.ts';

type Guarantee = 'monotonic-reads' | 'monotonic-writes' | 'read-your-writes' | 'writes-follow-reads';

export interface Broken {
  readonly name: Guarantee & AnomalyName;
  readonly what: string;
  readonly shown: Shown;
}

/** Writers of one key that a session came across, in the order in which it did. */
interface Encounters {
  readonly writers: number[];
  /** Turn of the session at which it met each of them first. */
  readonly turns: number[];
  readonly placeOf: Map<number, number>;
}

/**
 * The session guarantees of Terry et al., "Session Guarantees for Weakly Consistent Replicated Data" (1994). Each says
 * which writers of a key a read may not miss: they come before the one that it saw.
 * - read your writes: those of the reader's own session;
 * - monotonic reads: those that the reader's session saw before;
 * - monotonic writes: those that the session of a writer that the reader saw had written before;
 * - writes follow reads: those that the session of such a writer had seen until then.
 */
export function brokenGuarantees(
  kept: readonly Transaction[],
  versions: RegisterVersions,
  base: EdgeList,
  timeLimit: TimeLimit,
): readonly Broken[] {
  const sessions = sessionsOf(kept, versions);
  const { turnOf } = sessions;
  const session = (node: number) => kept[node]!.operation.process;
  const own = (node: number, key: KeyVersions) => met(sessions.own, session(node), key, turnOf[node]! - 1);
  const seen = (node: number, key: KeyVersions, until: number) => met(sessions.seen, session(node), key, until);
  const writersSeen = (read: readonly Version[]) => new Set(read.flatMap(({ writer }) => (writer < 0 ? [] : [writer])));

  /** The first transaction of the same client, up to one, that read from a writer. */
  const sightOf = (writer: number, until: number) =>
    versions.readsOf.findIndex(
      (read, node) =>
        node <= until && session(node) === session(until) && read.some((version) => version.writer === writer),
    );
  const inSight = (story: Story, writer: number, until: number) => {
    const sight = sightOf(writer, until);
    return sight === until ? '' : `, in ${story.name(sight)}`;
  };
  const sourcesOf = (reader: number) => [...writersSeen(versions.readsOf[reader]!)];

  const judged: readonly (readonly [Guarantee, string, Order, MustSee, Because])[] = [
    [
      'read-your-writes',
      'a transaction missed what its own client had written before',
      'none',
      (node, _, key) => [own(node, key)],
      (story, _, missed) => `its own client had run ${story.name(missed)} before`,
    ],
    [
      'monotonic-reads',
      'a transaction missed what its own client had seen before',
      'none',
      (node, _, key) => [seen(node, key, turnOf[node]! - 1)],
      (story, reader, missed) => `its client had seen ${story.name(missed)} before${inSight(story, missed, reader)}`,
    ],
    [
      'monotonic-writes',
      'a transaction saw a write and missed one that the same client had made before it',
      'of writes',
      (_, writers, key) => [...writers].map((writer) => own(writer, key)),
      (story, reader, missed) => {
        const source = sourcesOf(reader).find((writer) => writer > missed && session(writer) === session(missed));
        return `it saw ${story.name(source ?? reader)}, which the client of ${story.name(missed)} ran later`;
      },
    ],
    [
      'writes-follow-reads',
      'a transaction saw a write and missed one that its writer had seen before',
      'of reads before writes',
      (_, writers, key) => [...writers].map((writer) => seen(writer, key, turnOf[writer]!)),
      (story, reader, missed) => {
        const source = sourcesOf(reader).find((writer) => sightOf(missed, writer) !== -1) ?? reader;
        const where = inSight(story, missed, source);
        return `it saw ${story.name(source)}, whose client had seen ${story.name(missed)} by then${where}`;
      },
    ],
  ];

  const broken: Broken[] = [];
  for (const [name, what, order, mustSee, because] of judged) {
    const forced = new ForcedOrder(base);
    const chains = chainsIn(forced.edges, kept.length);
    if (order === 'of writes') addWrites(forced.edges, kept, versions);
    if (order === 'of reads before writes') addReadsBeforeWrites(forced.edges, kept, versions, chains);
    const missed = missedInitially(versions, writersSeen, mustSee);
    if (missed === undefined) force(versions, forced, chains, writersSeen, mustSee, timeLimit);
    const shown =
      missed === undefined
        ? cycleIn(forced, kept, versions, chains.nodes(), timeLimit, because)
        : missedAll(kept, versions, missed.reader, missed.initial, missed.writer, because);
    if (shown !== undefined) broken.push({ name, what, shown });
  }
  return broken;
}

/** What of the order in which a session works the guarantee lays down for all. */
type Order = 'none' | 'of writes' | 'of reads before writes';

/** The writers of a key that a read by `node` may not miss; `writers` are those that it reads from. */
type MustSee = (node: number, writers: ReadonlySet<number>, key: KeyVersions) => readonly Met[];

/** The first so many of some encounters. */
interface Met {
  readonly encounters: Encounters;
  readonly count: number;
}

type BySession = Map<number, Map<KeyVersions, Encounters>>;

function sessionsOf(kept: readonly Transaction[], { readsOf, writesOf }: RegisterVersions) {
  const own: BySession = new Map();
  const seen: BySession = new Map();
  const turns = new Map<number, number>();
  const turnOf = new Int32Array(kept.length);
  kept.forEach(({ operation: { process } }, node) => {
    const turn = (turns.get(process) ?? 0) + 1;
    turns.set(process, turn);
    turnOf[node] = turn;
    for (const { writer } of readsOf[node]!) {
      if (writer === -1) continue;
      for (const { key } of writesOf[writer]!) encounter(seen, process, key, writer, turn);
    }
    for (const { key } of writesOf[node]!) encounter(own, process, key, node, turn);
  });
  return { own, seen, turnOf };
}

function encounter(all: BySession, process: number, key: KeyVersions, writer: number, turn: number): void {
  let ofSession = all.get(process);
  if (ofSession === undefined) {
    ofSession = new Map();
    all.set(process, ofSession);
  }
  let known = ofSession.get(key);
  if (known === undefined) {
    known = { writers: [], turns: [], placeOf: new Map() };
    ofSession.set(key, known);
  }
  if (known.placeOf.has(writer)) return;
  known.placeOf.set(writer, known.writers.length);
  known.writers.push(writer);
  known.turns.push(turn);
}

const NOTHING: Encounters = { writers: [], turns: [], placeOf: new Map() };

function met(all: BySession, process: number, key: KeyVersions, until: number): Met {
  const encounters = all.get(process)?.get(key) ?? NOTHING;
  const { turns } = encounters;
  let low = 0;
  let high = turns.length;
  while (low < high) {
    const middle = (low + high) >> 1;
    if (turns[middle]! <= until) low = middle + 1;
    else high = middle;
  }
  return { encounters, count: low };
}

/** A read of nothing, where some writer may not be missed. */
function missedInitially(
  { readsOf }: RegisterVersions,
  writersSeen: (read: readonly Version[]) => ReadonlySet<number>,
  mustSee: MustSee,
): { readonly reader: number; readonly initial: Version; readonly writer: number } | undefined {
  for (const [reader, read] of readsOf.entries()) {
    for (const initial of read) {
      if (initial.writer !== -1) continue;
      for (const { encounters, count } of mustSee(reader, writersSeen(read), initial.key)) {
        if (count > 0) return { reader, initial, writer: encounters.writers[0]! };
      }
    }
  }
  return undefined;
}

/** Adds what the guarantee forces. */
function force(
  { readsOf }: RegisterVersions,
  forced: ForcedOrder,
  chains: Chains,
  writersSeen: (read: readonly Version[]) => ReadonlySet<number>,
  mustSee: MustSee,
  timeLimit: TimeLimit,
): void {
  for (const [node, read] of readsOf.entries()) {
    if (timeLimit.isOver()) break;
    const writers = writersSeen(read);
    for (const version of read) {
      const { key, writer } = version;
      if (writer === -1) continue;
      for (const { encounters, count } of mustSee(node, writers, key)) {
        const place = encounters.placeOf.get(writer) ?? count;
        const before = Math.min(place, count);
        if (before > 0) forced.add(chains.of(encounters, before), node, version);
        for (let at = before + 1; at < count; at += 1) forced.add(encounters.writers[at]!, node, version);
      }
    }
  }
}

interface Chains {
  /** A node that comes after the first so many of some encounters. */
  of(encounters: Encounters, count: number): number;
  fresh(): number;
  nodes(): number;
}

/** Nodes beyond the transactions, each after a writer and after the one before it: two edges instead of one for each. */
function chainsIn(edges: EdgeList, first: number): Chains {
  let nodes = first;
  const known = new Map<Encounters, number[]>();
  const fresh = () => {
    nodes += 1;
    return nodes - 1;
  };
  return {
    of(encounters, count) {
      const chain = known.get(encounters) ?? [];
      known.set(encounters, chain);
      while (chain.length < count) {
        const node = fresh();
        edges.add(encounters.writers[chain.length]!, node, PROCESS, -1);
        if (chain.length > 0) edges.add(chain[chain.length - 1]!, node, PROCESS, -1);
        chain.push(node);
      }
      return chain[count - 1]!;
    },
    fresh,
    nodes: () => nodes,
  };
}

function addWrites(edges: EdgeList, kept: readonly Transaction[], { writesOf }: RegisterVersions): void {
  const last = new Map<number, number>();
  kept.forEach(({ operation: { process } }, node) => {
    if (writesOf[node]!.length === 0) return;
    const before = last.get(process);
    if (before !== undefined) edges.add(before, node, PROCESS, -1);
    last.set(process, node);
  });
}

function addReadsBeforeWrites(
  edges: EdgeList,
  kept: readonly Transaction[],
  { readsOf, writesOf }: RegisterVersions,
  chains: Chains,
): void {
  const last = new Map<number, number>();
  kept.forEach(({ operation: { process } }, node) => {
    const before = last.get(process);
    if (before !== undefined && writesOf[node]!.length > 0) edges.add(before, node, PROCESS, -1);
    const writers = readsOf[node]!.filter(({ writer }) => writer !== -1);
    if (writers.length === 0) return;
    const now = chains.fresh();
    if (before !== undefined) edges.add(before, now, PROCESS, -1);
    for (const { writer } of writers) edges.add(writer, now, PROCESS, -1);
    last.set(process, now);
  });
}
