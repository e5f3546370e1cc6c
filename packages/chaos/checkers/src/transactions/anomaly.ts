import { linesOf, type Operation } from '../history/operations.ts';
import { type Evidence, fail, gaveUp, inconclusive, pass, type Verdict } from '../verdict.ts';
import type { Cycle } from './cycles.ts';
import type { EdgeList } from './graph.ts';
import { type AnomalyName, forbids, type Level, standing } from './levels.ts';
import { type CycleEdge, edgeOf, hopsOf, inWords, type Story, storyOf, type VersionNames } from './story.ts';
import type { Transaction } from './transaction.ts';

/** Something that a consistency model forbids, with what shows it. */
export interface Anomaly {
  readonly name: AnomalyName;
  /** In one sentence. */
  readonly why: string;
  readonly operations: readonly Operation[];
  /** What shows it, in sentences; the transactions are `operations`, which it calls T1, T2, … */
  readonly steps?: readonly string[];
  /** The steps that go round, as arrows. */
  readonly edges?: readonly CycleEdge[];
}

/** A cycle in words: transactions are named in the order of the cycle, then those that give the reasons for it. */
export function anomalyOf(
  { name, edges }: Cycle,
  list: EdgeList,
  kept: readonly Transaction[],
  versions: VersionNames,
  explain: (edge: number, story: Story) => void = () => {},
): Anomaly {
  // A cycle begins at a transaction, not at a moment.
  const first = edges.findIndex((edge) => list.from[edge]! < kept.length);
  const hops = hopsOf([...edges.slice(first), ...edges.slice(0, first)], list, kept.length);
  const story = storyOf(kept);
  for (const { from } of hops) story.name(from);
  const cycle = hops.map((hop) => edgeOf(hop, list, story, versions));
  for (const [place, step] of cycle.entries()) {
    story.say(inWords(step));
    explain(hops[place]!.edge, story);
  }
  const isSkew = cycle.length === 2 && cycle.every(({ kind }) => kind === 'rw');
  const steps = cycle.map(inWords).join('; ');
  return {
    name,
    why: `${name}${isSkew ? ' (write skew)' : ''}: ${steps}; yet none of them can come before itself`,
    ...story.told(cycle),
  };
}

/** The verdict on the anomalies found, at the level demanded. */
export function judged(
  workload: string,
  level: Level,
  committed: number,
  found: readonly Anomaly[],
  undecided?: string,
): Verdict {
  const forbidden = found.filter(({ name }) => forbids(level, name));
  const names = [...new Set(found.map(({ name }) => name))];
  const { violated, possible } = standing(names);

  if (forbidden.length > 0) {
    const [worst] = forbidden;
    const rest = [...new Set(forbidden.map(({ name }) => name))].filter((name) => name !== worst!.name);
    const also = rest.length === 0 ? '' : `; also ${rest.join(', ')}`;
    const left = possible.length === 0 ? 'nothing weaker is left' : `at most ${possible.join(' or ')}`;
    const evidence: Evidence[] = [
      { anomalies: names, violated, possible },
      ...(worst!.steps === undefined ? [] : [cycleOf(worst!)]),
      ...worst!.operations.flatMap(linesOf),
    ];
    return fail(`not ${level} (${left}): ${worst!.why}${also}`, evidence);
  }
  if (undecided !== undefined) return gaveUp(undecided);
  if (committed === 0) return inconclusive(`no ${workload} transaction committed`);
  return pass([{ transactions: committed, anomalies: names }]);
}

/** A cycle as words, and as a graph to draw. */
const cycleOf = ({ name, steps, operations, edges }: Anomaly): Evidence => ({
  anomaly: name,
  steps,
  nodes: operations.map(({ process, invocation, completion, value, result }, place) => ({
    name: `T${place + 1}`,
    process: invocation.client ?? process,
    events: completion === undefined ? [invocation.index] : [invocation.index, completion.index],
    steps: result ?? value,
  })),
  edges,
});
