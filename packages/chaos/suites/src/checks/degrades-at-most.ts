import {
  type Checker,
  fail,
  type History,
  inconclusive,
  isFaultEvent,
  nodesOf,
  type OperationEvent,
  pass,
} from '@qflow/checkers';
import { harmWindows, type Window } from '@qflow/core';
import { outsideFailovers } from './failovers.ts';

export interface DegradesAtMostOptions {
  /** The 99th percentile under harm is at most so many times that of the baseline … */
  readonly factor: number;
  /** … where a baseline that was quicker than this counts as this: milliseconds more or less say nothing. */
  readonly baselineAtLeastMs: number;
  /** The promised time of a failover: requests that meet one are left out. */
  readonly failoverMs?: number | undefined;
  /** Fewer operations under faults are inconclusive. Default 100. */
  readonly atLeast?: number;
}

/**
 * Harm to some nodes slows the slowest hundredth of the others' operations by at most the given factor.
 *
 * What was sent to a victim itself is as slow as that one, and left out. Latency counts from the intended start; an
 * operation that was not served is as late as its client waited.
 */
export function degradesAtMost(options: DegradesAtMostOptions): Checker {
  const { factor, baselineAtLeastMs, failoverMs, atLeast = 100 } = options;
  return {
    name: 'degrades-at-most',
    meaning: "A fault on some nodes raises the others' p99 latency by at most the given factor.",
    category: 'performance',
    advice:
      'A faulty node slowed the others, beside the failovers that promises.failover allows. Check whether writes wait for all replicas instead of a majority, and the timeouts after which a slow leader or replica is replaced.',
    timing: true,
    promise: 'failover',
    relaxedTo: (terms) =>
      degradesAtMost({ ...options, failoverMs: terms.failoverMs ?? failoverMs, atLeast: atLeast * terms.loadShare }),

    check(history) {
      const windows = harmWindows(history);
      const startsNs = windows.map((window) => startOf(history, window));
      const isSentToVictim = ({ node = '', time }: OperationEvent): boolean =>
        windows.some(({ harmed, toNs }, place) => harmed.has(node) && time >= startsNs[place]! && time <= toNs);

      const latencies = (phase: string): readonly number[] =>
        outsideFailovers(history, failoverMs)
          .filter((operation) => operation.phase === phase && operation.invocation.due !== undefined)
          .filter(({ invocation }) => phase === 'baseline' || !isSentToVictim(invocation))
          .map(({ invocation, completion }) =>
            completion === undefined ? Number.POSITIVE_INFINITY : (completion.time - invocation.due!) / 1e6,
          )
          .sort((one, other) => one - other);
      const [before, under] = [latencies('baseline'), latencies('harm')];
      // The 99th percentile of fewer is their slowest.
      if (before.length < 20 || under.length < atLeast) {
        return inconclusive(
          `${before.length} operations in the baseline and ${under.length} under faults say too little`,
        );
      }

      const [p99Before, p99Under] = [percentile(before, 0.99), percentile(under, 0.99)];
      const allowedMs = factor * Math.max(baselineAtLeastMs, p99Before);
      const measured = [{ p99BaselineMs: p99Before, p99HarmMs: p99Under, allowedMs, operations: under.length }];
      if (p99Under <= allowedMs) return pass(measured);
      return fail(
        `99 % of the operations took up to ${p99Under.toFixed(0)} ms under faults, allowed are ${allowedMs.toFixed(0)} ms: ${factor} times the baseline`,
        measured,
      );
    },
  };
}

/** When the first of the harm of a window was done: the fault event of the control, which stands before the proof. */
function startOf({ events }: History, { harmed, fromNs, faultEvent }: Window): number {
  const done = events.filter(isFaultEvent).filter(({ phase, time, value }) => {
    const node = typeof value === 'object' && value !== null && 'node' in value ? value.node : undefined;
    return (
      phase === 'invoked' && time <= fromNs && harmed.has(String(node)) && nodesOf(faultEvent).includes(String(node))
    );
  });
  return done.at(-1)?.time ?? fromNs;
}

/** By the nearest rank. */
const percentile = (sorted: readonly number[], share: number): number =>
  sorted[Math.max(0, Math.ceil(sorted.length * share) - 1)]!;
