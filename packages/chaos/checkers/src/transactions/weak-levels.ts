import type { TimeLimit } from '../budget/time-limit.ts';
import type { Anomaly } from './anomaly.ts';
import { causalViolation } from './causality.ts';
import { EdgeList, WR, WW } from './graph.ts';
import type { AnomalyName } from './levels.ts';
import type { RegisterVersions } from './register-versions.ts';
import { brokenGuarantees } from './sessions.ts';
import type { Shown } from './story.ts';
import type { Transaction } from './transaction.ts';
import { type Because, cycleIn, ForcedOrder, missedAll } from './weak-cycle.ts';

export interface WeakAnomalies {
  readonly found: readonly Anomaly[];
  /** Why causality was not judged; undefined when it was. */
  readonly unjudged: string | undefined;
}

/**
 * Anomalies of the weak levels, without any search: each level forces certain writers before others, and is violated
 * when these close a cycle. After Møldrup and Pavlogiannis, "AWDIT" (2025).
 * - monotonic view: who saw one write of a transaction misses none of its others from there on;
 * - read atomic: nor does it miss them in what it read before;
 * - session guarantees: nor what its own session did or saw, nor what the session did or saw whose write it reads;
 * - causal: the same for all that came causally before, by reads and by the order within processes.
 * `known` holds the order of versions where that is told anyway.
 */
export function weakAnomalies(
  kept: readonly Transaction[],
  versions: RegisterVersions,
  timeLimit: TimeLimit,
  known = new EdgeList(),
): WeakAnomalies {
  const base = new EdgeList();
  addReads(base, versions);
  addKnown(base, known);
  const found: Anomaly[] = [];
  const note = (name: AnomalyName, what: string, shown: Shown | undefined) => {
    if (shown !== undefined) found.push({ name, why: `${name}: ${what}`, ...shown });
  };

  note(
    'monotonic-view',
    'a transaction saw a part of what another wrote, and later missed a newer part of it',
    missedParts(kept, versions, base, 'later', timeLimit),
  );
  note(
    'fractured-read',
    'a transaction saw one part of what another wrote and missed a newer part of it',
    missedParts(kept, versions, base, 'any', timeLimit),
  );
  for (const { name, what, shown } of brokenGuarantees(kept, versions, base, timeLimit)) note(name, what, shown);
  const causal = causalViolation(kept, versions, timeLimit, base);
  if (causal === 'too many') return { found, unjudged: 'there are too many processes to judge causality' };
  note('causality-violation', 'a transaction missed a write that came causally before it', causal);
  return { found, unjudged: undefined };
}

function addReads(edges: EdgeList, { all }: RegisterVersions): void {
  for (const { writer, readers, number } of all) {
    if (writer !== -1) for (const reader of readers) edges.add(writer, reader, WR, number);
  }
}

function addKnown(edges: EdgeList, known: EdgeList): void {
  for (let edge = 0; edge < known.length; edge += 1) {
    if (known.kind[edge] === WW) edges.add(known.from[edge]!, known.to[edge]!, WW, -1);
  }
}

/** Reads that miss a write of a transaction that the reader saw: before, or at all. */
function missedParts(
  kept: readonly Transaction[],
  versions: RegisterVersions,
  base: EdgeList,
  which: 'later' | 'any',
  timeLimit: TimeLimit,
): Shown | undefined {
  const { readsOf, writesOf } = versions;
  const because: Because = (story, reader, missed) => {
    const { key, value } = readsOf[reader]!.find(({ writer }) => writer === missed)!;
    return `it read ${JSON.stringify(value)} of ${JSON.stringify(key.key)}, written by ${story.name(missed)}`;
  };
  const forced = new ForcedOrder(base);
  for (const [node, read] of readsOf.entries()) {
    for (const [at, version] of read.entries()) {
      for (const [place, other] of read.entries()) {
        if (which === 'later' && place >= at) break;
        if (other.writer === -1 || other.writer === version.writer) continue;
        if (!writesOf[other.writer]!.some((write) => write.key === version.key)) continue;
        if (version.writer === -1) return missedAll(kept, versions, node, version, other.writer, because);
        forced.add(other.writer, node, version);
      }
    }
  }
  return cycleIn(forced, kept, versions, kept.length, timeLimit, because);
}
