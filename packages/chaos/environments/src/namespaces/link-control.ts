import {
  type AppliedRule,
  type HistoryRecorder,
  type LinkControl,
  type ProcessIdentity,
  RuleRefused,
} from '@qflow/core';
import type { Channel } from '@qflow/host';
import { recordRule, ruleIds, validRule } from '../link-rules.ts';
import type { NetworkMethods } from './network/main.ts';
import type { Places } from './network/places.ts';
import { enforcerOf } from './network/ruleset.ts';

/** Rules on packets between the namespaces. Each fault event is in the history once the kernel, or the switch, has taken it. */
export function linkControl(
  call: Channel<NetworkMethods>['call'],
  holder: ProcessIdentity,
  places: Places,
  history: Pick<HistoryRecorder, 'faultEvent'>,
): LinkControl {
  const applied = new Map<string, AppliedRule>();

  return {
    holder: () => holder,
    newRuleId: ruleIds(),

    async apply(wanted) {
      const rule = checked(wanted, places);
      const before = applied.get(rule.id);
      applied.set(rule.id, rule);
      try {
        await call('apply', rule);
      } catch (error) {
        before === undefined ? applied.delete(rule.id) : applied.set(rule.id, before);
        throw error;
      }
      recordRule(history, `links.${rule.rule.kind}`, rule, {
        what: { ...rule.rule },
        ...(rule.twins && { twins: rule.twins }),
      });
    },

    async remove(id) {
      const taken = applied.get(id);
      if (taken !== undefined) {
        // Before it is done: what was held goes on within the same millisecond, and is not to seem to come from before.
        recordRule(history, 'links.remove', taken);
      }
      await call('remove', id);
      applied.delete(id);
    },

    async rules() {
      const rules = await call('rules');
      return rules.flatMap((id) => applied.get(id) ?? []);
    },
    counters: (id) => call('counters', id),
    traffic: () => call('traffic'),
    probe: async (request) => {
      for (const link of request.links) {
        places.of(link.from);
        places.of(link.to);
      }
      return call('probe', request);
    },
  };
}

/** @throws RuleRefused */
function checked(wanted: AppliedRule, places: Places): AppliedRule {
  const rule = validRule(wanted.rule);
  const enforcer = enforcerOf({ ...wanted, rule });
  if (enforcer === null) {
    throw new RuleRefused(`${rule.kind} acts on connections, and what goes over these links is packets.`);
  }
  if ((wanted.connectionShare ?? 1) < 1 && enforcer !== 'switch') {
    throw new RuleRefused(`${rule.kind} hits every connection of these links: a share of them cannot be had here.`);
  }
  const names = places.all.map(({ name }) => name);
  const missing = wanted.links.find(({ from, to }) => from === to || !names.includes(from) || !names.includes(to));
  if (missing !== undefined) {
    throw new RuleRefused(`There is no link from ${missing.from} to ${missing.to} in this cluster.`);
  }
  return { ...wanted, rule };
}
