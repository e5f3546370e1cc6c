import type { MessageRule } from '@qflow/core';
import type { Clock, Network } from '@qflow/ports';
import type { MessageRuleCount } from './message-rule.ts';
import { fillerOf } from './probe-message.ts';

/** Bulk that a node sends besides, until it is ended. */
export interface Flood {
  readonly rule: MessageRule;
  count(): MessageRuleCount;
  end(): void;
}

/** How often what is due is sent. */
const turnMs = 20;
const usualMessageBytes = 16 * 1024;

/** Sends as much to the peer of the rule as it says. The peer's own port throws it away. */
export function startFlood(rule: MessageRule, network: Pick<Network, 'send'>, clock: Clock): Flood {
  const { id, to, bytesPerSecond = 0, messageBytes = usualMessageBytes } = rule;
  const message = fillerOf(messageBytes);
  let dueBytes = 0;
  let sent = 0;
  let sinceMs = clock.monotonicMs();

  const turn = (): void => {
    const nowMs = clock.monotonicMs();
    // A process that stood still does not make up for it.
    dueBytes += (bytesPerSecond * Math.min(nowMs - sinceMs, 5 * turnMs)) / 1_000;
    sinceMs = nowMs;
    for (; dueBytes >= message.length; dueBytes -= message.length) {
      sent += 1;
      network.send(to, message, 'bulk');
    }
    timer = clock.after(turnMs, turn);
  };
  let timer = clock.after(turnMs, turn);

  return {
    rule,
    count: () => ({ id, to, messages: sent, bytes: sent * message.length, effects: sent, heldBytes: 0 }),
    end: () => timer.cancel(),
  };
}
