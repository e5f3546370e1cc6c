import {
  type AppliedRule,
  CLIENTS,
  type ClusterNode,
  type DirectedLink,
  type HistoryRecorder,
  type LinkControl,
  type LinkCounter,
  type LinkProbe,
  type LinkRule,
  type MessageProbes,
  type MessageRule,
  type ProbeRequest,
  RuleRefused,
} from '@qflow/core';
import { recordRule } from '../link-rules.ts';
import { probeMessages } from './message-probe.ts';
import type { NodeProcess } from './node-process.ts';
import { ofMessages, type SelfHarm } from './self-harm.ts';

type MessageLinkRule = Extract<LinkRule, { readonly kind: `message-${MessageRule['kind']}` }>;

interface Parts {
  /** The rules on streams. */
  readonly links: LinkControl;
  readonly nodes: readonly NodeProcess[];
  readonly told: Pick<SelfHarm, 'set' | 'account'>;
  /** Undefined where the target's nodes cannot be asked. */
  readonly asked: MessageProbes | undefined;
  readonly history: Pick<HistoryRecorder, 'faultEvent'>;
}

/** Rules on messages are held by each sender, in whatever life. All other rules are left to the network. */
export function messageLinks({ links, nodes, told, asked, history }: Parts): LinkControl {
  const held = new Map<string, AppliedRule>();

  function rulesOf(node: ClusterNode): readonly MessageRule[] {
    return [...held.values()].flatMap(({ id, rule, links: on, seed }) =>
      on
        .filter(({ from }) => from === node.name)
        .map(({ to }) => messageRule(id, rule as MessageLinkRule, seed, indexOf(nodes, to))),
    );
  }

  async function tellSenders(on: readonly DirectedLink[]): Promise<void> {
    const senders = nodes.filter(({ node }) => on.some(({ from }) => from === node.name));
    await Promise.all(
      senders.map((found) => {
        const rules = rulesOf(found.node);
        return told.set(found, ofMessages, rules.length === 0 ? null : (rules as never));
      }),
    );
  }

  return {
    ...links,
    holder: (kind) => (kinds.includes(kind) ? undefined : links.holder(kind)),

    async apply(wanted) {
      if (!isOfMessages(wanted.rule)) {
        return links.apply(wanted);
      }
      if (asked === undefined) {
        throw new RuleRefused(`${wanted.rule.kind} acts on messages, and these nodes cannot be told to.`);
      }
      refuseUnknown(nodes, wanted);
      held.set(wanted.id, wanted);
      try {
        await tellSenders(wanted.links);
      } catch (error) {
        held.delete(wanted.id);
        await tellSenders(wanted.links);
        throw error;
      }
      recordRule(history, `links.${wanted.rule.kind}`, wanted, { what: { ...wanted.rule } });
    },

    async remove(id) {
      const taken = held.get(id);
      if (taken === undefined) {
        return links.remove(id);
      }
      held.delete(id);
      try {
        await tellSenders(taken.links);
      } catch (error) {
        // Whoever undoes it again finds it here.
        held.set(id, taken);
        throw error;
      }
      recordRule(history, 'links.remove', taken);
    },

    rules: async () => [...(await links.rules()), ...held.values()],

    async counters(id) {
      if (!held.has(id)) {
        return links.counters(id);
      }
      const counted = await Promise.all(
        nodes.map(async (found) => {
          const counts = ((await told.account(found, ofMessages)) ?? []) as unknown as readonly MessageRuleCount[];
          return counts
            .filter((count) => count.id === id)
            .map(({ to, bytes, effects, heldBytes }) => {
              return { from: found.node.name, to: nodes[to]!.node.name, bytes, effects, heldBytes };
            });
        }),
      );
      return counted.flat();
    },

    probe: (request: ProbeRequest): Promise<readonly LinkProbe[]> =>
      request.over === 'messages' && asked !== undefined ? probeMessages(nodes, asked, request) : links.probe(request),
  };
}

/** What a node says of a rule on what it sends to one peer. */
type MessageRuleCount = Omit<LinkCounter, 'from' | 'to'> & Pick<MessageRule, 'id' | 'to'>;

const kinds: readonly LinkRule['kind'][] = [
  'message-loss',
  'message-duplication',
  'message-reordering',
  'message-corruption',
  'message-flood',
];
const isOfMessages = (rule: LinkRule): rule is MessageLinkRule => kinds.includes(rule.kind);

function messageRule(id: string, rule: MessageLinkRule, seed: number, to: number): MessageRule {
  if (rule.kind === 'message-flood') {
    const { bytesPerSecond, messageBytes } = rule;
    return { id, to, seed, kind: 'flood', share: 1, byMs: 0, bytesPerSecond, messageBytes };
  }
  const kind = rule.kind.slice('message-'.length) as MessageRule['kind'];
  const only = rule.only === undefined ? {} : { only: rule.only };
  return { id, to, seed, kind, share: rule.share, byMs: 'byMs' in rule ? rule.byMs : 0, ...only };
}

const indexOf = (nodes: readonly NodeProcess[], name: string): number =>
  nodes.findIndex(({ node }) => node.name === name);

function refuseUnknown(nodes: readonly NodeProcess[], { links: on, rule }: AppliedRule): void {
  const wrong = on.find(({ from, to }) => indexOf(nodes, from) < 0 || indexOf(nodes, to) < 0 || from === to);
  if (wrong !== undefined) {
    throw new RuleRefused(
      wrong.from === CLIENTS || wrong.to === CLIENTS
        ? `A ${rule.kind} acts on messages between nodes; ${wrong.from} to ${wrong.to} carries requests.`
        : `There is no link from ${wrong.from} to ${wrong.to} in this cluster.`,
    );
  }
}
