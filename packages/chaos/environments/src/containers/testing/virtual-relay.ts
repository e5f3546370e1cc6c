import { type AppliedRule, type LinkRuleInput, linkRuleSchema } from '@qflow/core';
import { packetIn } from '../agent/packet.ts';
import { relayStages } from '../agent/stages.ts';
import { rulesetOf } from '../ruleset.ts';
import type { Topology } from '../topology.ts';

/** Node nN has the address 10.79.0.N, as in the packets of the switch's tests. */
export const topology: Topology = {
  nodes: ['n1', 'n2', 'n3'],
  locate: (node) => ({ incarnation: node, addresses: [{ network: 'default', address: `10.79.0.${node[1]}` }] }),
};

export const ruleOn = (id: string, rule: LinkRuleInput, from = 'n1', to = 'n2'): AppliedRule => ({
  id,
  rule: linkRuleSchema.parse(rule),
  links: [{ from, to }],
  seed: 1,
});

/** The relay of n2 in virtual time. Its rules take the way of real ones: through `rulesetOf`, and as JSON. */
export function virtualRelay(...rules: readonly AppliedRule[]) {
  const arrived: { readonly atMs: number; readonly frame: Buffer }[] = [];
  let nowMs = 0;
  const stages = relayStages(({ frame }) => arrived.push({ atMs: nowMs, frame }));
  const relay = {
    arrived,
    counters: () => Object.fromEntries(stages.counters()),
    set(...next: readonly AppliedRule[]): void {
      stages.set(JSON.parse(JSON.stringify(rulesetOf('n2', next, topology, []).relayed)), nowMs);
      stages.sendDue(nowMs);
    },
    receive(frame: Uint8Array): void {
      stages.receive(packetIn(Buffer.from(frame))!, nowMs);
      stages.sendDue(nowMs);
    },
    advanceTo(untilMs: number): void {
      for (let dueMs = stages.sendDue(nowMs); dueMs <= untilMs; dueMs = stages.sendDue(nowMs)) nowMs = dueMs;
      nowMs = untilMs;
    },
  };
  relay.set(...rules);
  return relay;
}
