import type { CaseRun, TracedCall } from '@qflow/core';
import { getOrInsert } from '../get-or-insert.ts';
import type { Call } from '../trace/call.ts';

/** An operation whose experiment has waited for its late writes, and has found none. */
interface Watched {
  /** Those of its first use after an idle time. */
  readonly calls: readonly Call[];
  /** The keys of the writes in the background that it does not cause. */
  readonly unrelated: readonly string[];
  /** No call came between requests in the whole experiment. */
  readonly isSilent: boolean;
}

/**
 * The observations that the experiments of one run share, by the names of operations. Each has cost a wait. References and masks are
 * not among them, since they depend on the data of a deployment.
 */
export class Learnt {
  static readonly #ofRuns = new WeakMap<object, Learnt>();
  /** A reused deployment shows the calls of its trial only to its first experiment. */
  readonly trials = new Map<string, readonly TracedCall[]>();
  /** The time for which no job has followed an operation. */
  readonly withoutJobsMs = new Map<string, number>();
  /** The calls with which an operation has written only the tables that they name. */
  readonly surveyed = new Map<string, string>();
  readonly watched = new Map<string, Watched>();
  /** The entries that have had a burst. */
  readonly bursts = new Set<string>();
  /** The stores to which a burst has got a connection for each of its requests. */
  readonly unpooled = new Set<string>();
  /** The long waits for a timeout of the application that have been in vain. */
  readonly waitedOut = new Set<string>();

  static in(run: CaseRun): Learnt {
    const key = run.shared ?? run;
    return getOrInsert(Learnt.#ofRuns, key, () => new Learnt());
  }

  /** @param operation absent: the experiment sends none before its cases, so any one tells */
  isSilent(operation?: string): boolean {
    const all = [...this.watched.values()];
    return (operation === undefined ? all.length > 0 : this.watched.has(operation)) && all.every((one) => one.isSilent);
  }
}
