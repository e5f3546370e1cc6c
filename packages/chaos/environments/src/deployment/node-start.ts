import { setTimeout as sleep } from 'node:timers/promises';
import { type ClusterNode, NodeDidNotStart, type Observation, type OutputEnd, quoteOutput } from '@qflow/core';
import { describeExit, type ProcessExit, startsWithinHint } from '@qflow/host';

/** One attempt to start a node. */
export interface NodeStart {
  readonly node: ClusterNode;
  /** By `performance.now()`. */
  readonly beganMs: number;
  readonly startsWithinMs: number;
  /** The start does not time out while this holds. */
  readonly mayGoOn?: (() => boolean) | undefined;
  /** Undefined while the node runs. */
  exit(): ProcessExit | undefined;
  /** The end of its output, for a message. */
  output(): readonly OutputEnd[];
}

const pollMs = 10;

/** Polls until the probe succeeds. @param goal completes "it did not …" @throws NodeDidNotStart */
export async function untilStarted(
  { node, beganMs, startsWithinMs, exit, output, mayGoOn }: NodeStart,
  goal: string,
  probe: () => Promise<Omit<Observation, 'node'>>,
): Promise<void> {
  for (;;) {
    const { answered, cause } = await probe();
    if (answered) return;
    const exited = exit();
    if (exited !== undefined) throw new NodeDidNotStart(node, describeExit(exited) + quoteOutput(output()), 'exited');
    const tookMs = performance.now() - beganMs;
    if (tookMs > startsWithinMs && !mayGoOn?.()) {
      const late = `it did not ${goal} within ${startsWithinMs} ms${cause === undefined ? '' : ` (${cause})`}`;
      throw new NodeDidNotStart(node, `${late}${quoteOutput(output())}; ${startsWithinHint}`, 'late');
    }
    await sleep(Math.max(pollMs, tookMs / 100));
  }
}

const idle = { looks: 6, everyMs: 50, atMostMs: 5_000 };

/**
 * Waits until a node without a port has loaded its code, which shows in that it stays idle. A stop signal before that would find no
 * handler. A node that never rests counts as started after some seconds.
 * @throws NodeDidNotStart when it exits
 */
export async function untilIdle(
  { node, beganMs, startsWithinMs, exit, output }: NodeStart,
  isIdle: () => boolean,
): Promise<void> {
  const deadlineMs = beganMs + Math.min(idle.atMostMs, startsWithinMs);
  for (let looks = 0; looks < idle.looks && performance.now() < deadlineMs; looks = isIdle() ? looks + 1 : 0) {
    await sleep(idle.everyMs);
    const exited = exit();
    if (exited !== undefined) throw new NodeDidNotStart(node, describeExit(exited) + quoteOutput(output()), 'exited');
  }
}
