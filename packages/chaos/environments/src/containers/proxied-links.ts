import {
  type AppliedRule,
  CALL_TAP,
  type CallControl,
  type Capability,
  type DeployRequest,
  type HistoryRecorder,
  type LinkControl,
  linkRuleSchema,
  RuleRefused,
} from '@qflow/core';
import type { ProxyRule } from '../deployment/links/rule.ts';
import { recordRule } from '../link-rules.ts';
import { type CallProxies, onRunClock, timedBy } from './call-proxies.ts';

/** Faults that no rule on packets can inject. */
export const proxyCapabilities: readonly Capability[] = ['links.refuse', 'links.http-error', 'links.http-truncation'];

export const needsProxies = ({ needs = [] }: Pick<DeployRequest, 'needs'>): boolean =>
  needs.some((need) => need === CALL_TAP || proxyCapabilities.includes(need));

/** Adds the rules, the log and the tap of proxies to links of packets. */
export function withProxies(
  packets: LinkControl & { readonly calls: CallControl },
  proxies: CallProxies,
  history: Pick<HistoryRecorder, 'faultEvent'>,
): LinkControl {
  const agents = [...proxies.callers.values()];
  const applied = new Map<string, AppliedRule>();

  return {
    ...packets,
    tap: proxies.tap,
    calls: decodedCalls(packets.calls, proxies),

    async apply(wanted) {
      if (!proxyCapabilities.includes(`links.${wanted.rule.kind}`)) return packets.apply(wanted);
      const { id, links, seed, connectionShare = 1 } = wanted;
      const direct = links.find((link) => proxies.on(link) === undefined);
      if (direct !== undefined) throw new RuleRefused(`No proxy stands between ${direct.from} and ${direct.to}.`);
      const rule = linkRuleSchema.parse(wanted.rule) as ProxyRule;
      applied.set(id, wanted);
      await Promise.all(
        agents.map((agent) => {
          const own = links.filter((link) => proxies.on(link) === agent);
          return agent.call('apply', { id, rule, seed, connectionShare }, own);
        }),
      );
      recordRule(history, `links.${rule.kind}`, wanted, { what: rule });
    },

    async remove(id) {
      if (!applied.has(id)) return packets.remove(id);
      recordRule(history, 'links.remove', applied.get(id)!);
      await Promise.all(agents.map((agent) => agent.call('remove', id)));
      applied.delete(id);
    },

    rules: async () => [...(await packets.rules()), ...applied.values()],
    counters: async (id) =>
      applied.has(id)
        ? (await Promise.all(agents.map((agent) => agent.call('ruleCounters', id)))).flat()
        : packets.counters(id),
  };
}

const decodedCalls = (packets: CallControl, { on, callers }: CallProxies): CallControl => ({
  async traffic() {
    const all = (await packets.traffic()).map(async (link) => {
      const agent = on(link);
      if (agent === undefined) return link;
      const { hitBy, fullAtNs, ...totals } = (await agent.call('callTraffic')).find(({ to }) => to === link.to)!;
      return { hitBy: [...link.hitBy, ...hitBy], fullAtNs: fullAtNs && onRunClock(agent, fullAtNs), ...totals };
    });
    return Promise.all(all);
  },

  async log(from, to) {
    const agent = on({ from, to });
    return agent === undefined ? [] : timedBy(agent, await agent.call('callLog', { from, to }));
  },

  async clear() {
    await Promise.all([packets.clear?.(), ...[...callers.values()].map((agent) => agent.call('clearCalls'))]);
  },

  /** A call meets the rules of its proxy, and then those of the network. */
  async probe(from, to) {
    const first = await on({ from, to })?.call('callProbe', { from, to });
    return first === undefined || (first.status === 200 && first.isComplete) ? packets.probe(from, to) : first;
  },
});
