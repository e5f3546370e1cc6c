import type { Executor, Work } from './executor-state.ts';

/**
 * In timeouts: how long it takes until the next in line hands in, and until one asks again. A broken node is late by the
 * least timeout: with the present one, which grows with late legs, it would bring all flows to a halt.
 */
const wait = { next: 1 / 2, again: 1, broken: 1 / 2 } as const;

/**
 * Hands a certified leg in as a request: the first of those who signed it, in the order of the committee, at once; the
 * next when its link is lost or nothing came of it. Gives back when to look again.
 */
export function handIn(executor: Executor, work: Work): number {
  const { certified, order, groups, entry } = work;
  if (certified === null) {
    return Number.POSITIVE_INFINITY;
  }
  const { nowMs, currentTimeoutMs, leastTimeoutMs, rules, connected, configuration } = executor;
  const { key, message, results } = certified.signed;
  const signers = groups.get(key)?.shares;
  const line = order.filter((node) => signers?.has(node) === true);
  const standing = line.filter((node) => node === configuration.self || connected.has(node));

  if (rules.handsIn === 'by-one-some-day' && line[0] !== configuration.self) {
    work.handedInMs = nowMs;
    return Number.POSITIVE_INFINITY;
  }
  const waitsMs =
    rules.handsIn === 'at-once'
      ? standing.indexOf(configuration.self) * wait.next * currentTimeoutMs
      : wait.broken * leastTimeoutMs;
  let dueMs = certified.atMs + waitsMs;
  if (work.handedInMs !== null) {
    dueMs = work.handedInMs + wait.again * currentTimeoutMs;
  }
  if (nowMs < dueMs) {
    return dueMs;
  }
  const { execution, before, claim } = message;
  executor.effects.push({
    type: 'commit',
    number: entry.execution.leg,
    leg: { kind: 'commit-leg', execution, before, claim, results, proof: certified.proof },
  });
  work.handedInMs = nowMs;
  return nowMs + wait.again * currentTimeoutMs;
}
