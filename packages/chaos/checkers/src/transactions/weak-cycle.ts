import type { TimeLimit } from '../budget/time-limit.ts';
import { shortestThrough } from './cycles.ts';
import { type EdgeList, graphOf, PROCESS, WR, WW } from './graph.ts';
import type { RegisterVersions, Version } from './register-versions.ts';
import { type CycleEdge, type Hop, hopsOf, inWords, type Shown, type Story, storyOf } from './story.ts';
import type { Transaction } from './transaction.ts';

/** Says why a transaction may not miss what another wrote, with the reader as the subject. */
export type Because = (story: Story, reader: number, missed: number) => string;

/** An edge that rests on a read has this and below for a version. */
const FIRST_READ = -2;

/** The order of writers as a guarantee lays it down, with the reads that it follows from. */
export class ForcedOrder {
  readonly edges: EdgeList;
  readonly #readers: number[] = [];
  readonly #read: Version[] = [];

  constructor(known: EdgeList) {
    this.edges = known.copy();
  }

  /** The reader saw a version, and may not miss what `missed` wrote to the key: so that came first. */
  add(missed: number, reader: number, read: Version): void {
    this.edges.add(missed, read.writer, WW, FIRST_READ - this.#readers.length);
    this.#readers.push(reader);
    this.#read.push(read);
  }

  /** The read that an edge rests on; undefined for what is known anyway. */
  readBehind(edge: number): { readonly reader: number; readonly read: Version } | undefined {
    const at = FIRST_READ - this.edges.about[edge]!;
    return at < 0 ? undefined : { reader: this.#readers[at]!, read: this.#read[at]! };
  }
}

/** A short cycle with what it rests on, undefined when there is none. Nodes beyond the transactions only lead on. */
export function cycleIn(
  forced: ForcedOrder,
  kept: readonly Transaction[],
  versions: RegisterVersions,
  nodes: number,
  timeLimit: TimeLimit,
  because: Because,
): Shown | undefined {
  const { edges } = forced;
  const graph = graphOf(edges, nodes);
  for (const kind of [WW, WR, PROCESS]) {
    const cycle = shortestThrough(graph, timeLimit, kind, WW | WR | PROCESS);
    if (cycle === undefined) continue;
    const first = cycle.findIndex((edge) => edges.from[edge]! < kept.length);
    const hops = hopsOf([...cycle.slice(first), ...cycle.slice(0, first)], edges, kept.length);
    const story = storyOf(kept);
    for (const { from } of hops) story.name(from);
    return story.told(hops.map((hop) => told(hop, forced, versions, story, because)));
  }
  return undefined;
}

function told(hop: Hop, forced: ForcedOrder, versions: RegisterVersions, story: Story, because: Because): CycleEdge {
  const { edges } = forced;
  const { from, to, last } = hop;
  const between = { from: story.name(from), to: story.name(to) };
  const say = (step: CycleEdge, why = ''): CycleEdge => {
    story.say(`${inWords(step)}${why}`);
    return step;
  };
  const behind = forced.readBehind(last);
  if (behind !== undefined) {
    const { reader, read } = behind;
    const value = JSON.stringify(read.value);
    const step: CycleEdge = { ...between, kind: 'ww', key: read.key.key, value: read.value };
    return say(step, `, since ${story.name(reader)} read ${value}, and ${because(story, reader, from)}`);
  }
  const kind = edges.kind[hop.edge];
  if (kind === WR) {
    const { key, value } = versions.all[edges.about[hop.edge]!]!;
    return say({ ...between, kind: 'wr', key: key.key, value });
  }
  if (kind === WW) {
    const both = versions.writesOf[to]!.find(({ key }) => versions.writesOf[from]!.some((other) => other.key === key));
    return say({ ...between, kind: 'ww', key: both?.key.key ?? null, value: both?.value ?? null });
  }
  const isSeen = hop.edge !== last;
  if (!isSeen) return say({ ...between, kind: 'process' });
  story.say(`the client of ${between.to} had seen ${between.from} before`);
  return { ...between, kind: 'process' };
}

/** A transaction that read nothing of a key, though it may not miss what another wrote there. */
export function missedAll(
  kept: readonly Transaction[],
  versions: RegisterVersions,
  reader: number,
  initial: Version,
  missed: number,
  because: Because,
): Shown {
  const story = storyOf(kept);
  const { key } = initial;
  const value = versions.writesOf[missed]!.find((version) => version.key === key)?.value ?? null;
  const step: CycleEdge = { from: story.name(reader), to: story.name(missed), kind: 'rw', key: key.key, value };
  story.say(`${inWords(step)}, and yet ${because(story, reader, missed)}`);
  return story.told([step]);
}
