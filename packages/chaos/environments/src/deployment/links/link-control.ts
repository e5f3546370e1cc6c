import { type AppliedRule, type HistoryRecorder, isOfPackets, type LinkControl, RuleRefused } from '@qflow/core';
import { recordRule, ruleIds, validRule } from '../../link-rules.ts';
import type { Links } from './links.ts';
import { linkProber } from './probe.ts';
import type { ProxyRule } from './rule.ts';

/** The links of a cluster as it harms them. */
export interface ProxiedLinks extends LinkControl {
  closeProbe(): Promise<void>;
}

/** Rules in the proxies between nodes. Each fault event is in the history once the proxies have taken it. */
export function linkControl(links: Links, history: Pick<HistoryRecorder, 'faultEvent'>): ProxiedLinks {
  const prober = linkProber(links);
  const applied = new Map<string, AppliedRule>();

  return {
    holder: () => links.process,
    calls: links.calls,
    tap: links.tap,
    newRuleId: ruleIds(),

    async apply(wanted) {
      const { id, links: on, seed, connectionShare = 1 } = wanted;
      const rule = ruleOf(wanted);
      const missing = on.find(({ from, to }) => !links.all.some((link) => isBetween(link, from, to)));
      if (missing !== undefined) {
        throw new RuleRefused(`There is no link from ${missing.from} to ${missing.to} in this cluster.`);
      }
      applied.set(id, wanted);
      await links.apply({ id, rule, seed, connectionShare }, on);
      recordRule(history, `links.${rule.kind}`, wanted, { what: { ...rule } });
    },

    async remove(id) {
      const taken = applied.get(id);
      if (taken !== undefined) {
        // Before it is done: what was held goes on within the same millisecond, and is not to seem to come from before.
        recordRule(history, 'links.remove', taken);
      }
      await links.remove(id);
      applied.delete(id);
    },

    async rules() {
      const present = await links.rules();
      return present.flatMap((id) => applied.get(id) ?? []);
    },
    counters: (id) => links.ruleCounters(id),
    async traffic() {
      const all = await links.counters();
      return all.flatMap(({ dialler, listener, forwardBytes, backwardBytes }) => [
        { from: dialler, to: listener, bytes: forwardBytes },
        { from: listener, to: dialler, bytes: backwardBytes },
      ]);
    },
    probe: (request) => prober.probe(request),
    closeProbe: () => prober.close(),
  };
}

/** @throws RuleRefused */
function ruleOf({ rule }: AppliedRule): ProxyRule {
  const checked = validRule(rule);
  if (isOfMessages(checked)) {
    throw new RuleRefused(`${checked.kind} acts on messages, and what goes over these links is a stream of bytes.`);
  }
  if (isOfPackets(checked)) {
    throw new RuleRefused(`${checked.kind} acts on packets, and what goes over these links is a stream of bytes.`);
  }
  return checked as ProxyRule;
}

const isOfMessages = ({ kind }: AppliedRule['rule']): boolean => kind.startsWith('message-');

const isBetween = ({ dialler, listener }: Links['all'][number], one: string, other: string): boolean =>
  (dialler === one && listener === other) || (dialler === other && listener === one);
