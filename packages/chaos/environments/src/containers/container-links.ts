import { randomUUID } from 'node:crypto';
import {
  type AppliedRule,
  type DirectedLink,
  type HistoryRecorder,
  type LinkControl,
  type LinkProbe,
  linkRuleSchema,
  type ProbeRequest,
  RuleRefused,
} from '@qflow/core';
import { hostClock } from '@qflow/host';
import { recordRule, ruleIds } from '../link-rules.ts';
import { probeLink } from './probe-link.ts';
import { counterName, linkCapabilities, packetLinksOf, rulesetOf, TRAFFIC } from './ruleset.ts';
import { type Sidecar, type SidecarHost, sidecarPool } from './sidecars.ts';
import { addressOn } from './topology.ts';

export interface ContainerNetwork extends SidecarHost {
  readonly history: Pick<HistoryRecorder, 'faultEvent' | 'nodeEvent'>;
  /** The rules of this node have ended early, with its sidecar. */
  onLost(node: string, reason: string): void;
}

export interface ContainerLinks extends Required<Pick<LinkControl, 'traffic'>>, Omit<LinkControl, 'traffic'> {
  sidecar(node: string): Promise<Sidecar>;
  /** Makes the rules follow new incarnations and addresses. */
  refresh(): Promise<void>;
  close(): Promise<void>;
}

const keyOf = ({ from, to }: DirectedLink): string => `${from} ${to}`;
const plain = (links: readonly DirectedLink[]) => links.map(({ from, to }) => ({ from, to }));

/** Rules between containers, held by a sidecar in the network of each. They expire unless this process renews them. */
export function containerLinks(network: ContainerNetwork): ContainerLinks {
  const { nodes, history, locate } = network;
  const rules = new Map<string, AppliedRule>();
  const joined = new Set<string>();
  const configured = new WeakMap<Sidecar, { readonly text: string; readonly done: Promise<void> }>();
  /** Links that carried no probe while no rule was on them. */
  const blind = new Set<string>();
  const carried = new Map<string, Map<Sidecar, number>>();
  // No process of this machine holds the rules, so the watchdog finds the holder gone.
  const holder = { pid: 1, startTime: randomUUID(), bootId: 'sidecars' };

  const ruledLinks = () => [...rules.values()].flatMap(packetLinksOf);
  const pool = sidecarPool(network, (node, reason) => {
    if (ruledLinks().some(({ to }) => to === node)) network.onLost(node, `the sidecar of ${node} ended: ${reason}`);
  });
  function sidecar(node: string): Promise<Sidecar> {
    joined.add(node);
    return pool.of(node);
  }

  /** Null where a node has no network, or loses it meanwhile. */
  async function whileUp<Result>(ends: readonly string[], work: (...sidecars: Sidecar[]) => Promise<Result>) {
    const before = ends.map((node) => locate(node)?.incarnation);
    if (before.includes(undefined)) return null;
    try {
      return await work(...(await Promise.all(ends.map(sidecar))));
    } catch (error) {
      if (ends.every((node, index) => locate(node)?.incarnation === before[index])) throw error;
      return null;
    }
  }

  async function configure(node: string, agent: Sidecar, isRefresh: boolean): Promise<void> {
    const ruleset = rulesetOf(node, [...rules.values()], network, [...joined]);
    const [text, known] = [JSON.stringify(ruleset), configured.get(agent)];
    if (known?.text !== text) configured.set(agent, { text, done: agent.call('configure', ruleset) });
    await configured.get(agent)!.done;
    if (isRefresh && known === undefined && ruleset.hasFaults) {
      // The node has run without its rules since its restart.
      history.nodeEvent({ node, event: 'link-rules-restored', value: null, honest: true, time: hostClock.nowNs() });
    }
  }

  async function synchronize(isRefresh = false): Promise<void> {
    for (const { from, to } of ruledLinks()) joined.add(from).add(to);
    for (const node of joined) if (locate(node) === null) pool.retire(node);
    await Promise.all([...joined].map((node) => whileUp([node], (agent) => configure(node, agent, isRefresh))));
  }

  async function probe({ from, to }: DirectedLink, request: ProbeRequest): Promise<LinkProbe> {
    const key = keyOf({ from, to });
    const isRuled = (): boolean => ruledLinks().some((link) => keyOf(link) === key);
    const [address, wasRuled] = [addressOn(network, { from, to }), isRuled()];
    const found = address && (await whileUp([from, to], (one, other) => probeLink(one, other, address, request)));
    blind.delete(key);
    if (!found) return { from, to, sent: 0, arrived: 0, delaysMs: [], broken: false };
    if (found.arrived === 0 && !wasRuled && !isRuled()) blind.add(key);
    return { from, to, ...found };
  }

  /** Reads each receiver once. */
  async function countersOn(links: readonly DirectedLink[], id: string) {
    const read = [...new Set(links.map(({ to }) => to))].map((to) =>
      whileUp([to], async (agent) => {
        const counters = await agent.call('counters');
        return plain(links.filter((link) => link.to === to)).map((link) => ({
          agent,
          counter: { ...link, bytes: 0, heldBytes: 0, effects: 0, ...counters[counterName(id, link.from)] },
        }));
      }),
    );
    return (await Promise.all(read)).flatMap((found) => found ?? []);
  }

  function refusalOf({ rule, links, connectionShare = 1 }: AppliedRule): string | null {
    if (!linkCapabilities.includes(`links.${rule.kind}`)) return `Containers have no rule "${rule.kind}".`;
    if (connectionShare < 1) return 'A rule between containers hits all connections, not a share of them.';
    const unknown = links.find(({ from, to }) => from === to || !nodes.includes(from) || !nodes.includes(to));
    if (unknown !== undefined) return `There is no link from ${unknown.from} to ${unknown.to} in this cluster.`;
    return links.some((link) => addressOn(network, link) !== undefined && !blind.has(keyOf(link)))
      ? null
      : 'No probe passes these links even without a fault: their ends are down, share no network, or a firewall is in the way.';
  }

  return {
    sidecar,
    refresh: () => synchronize(true),
    holder: () => holder,
    newRuleId: ruleIds(),

    async apply(applied) {
      const refusal = refusalOf(applied);
      if (refusal !== null) throw new RuleRefused(refusal);
      const { id } = applied;
      const rule = linkRuleSchema.parse(applied.rule);
      // A rule that reached only some sidecars stays listed, for its undo.
      rules.set(id, { ...applied, rule });
      await synchronize();
      recordRule(history, `links.${rule.kind}`, applied, { what: { ...rule } });
    },

    async remove(id) {
      const taken = rules.get(id);
      rules.delete(id);
      if (taken) recordRule(history, 'links.remove', taken);
      await synchronize();
    },

    rules: async () => [...rules.values()],
    counters: async (id) =>
      (await countersOn(rules.has(id) ? packetLinksOf(rules.get(id)!) : [], id)).map(({ counter }) => counter),
    probe: (request) => Promise.all(request.links.map((link) => probe(link, request))),

    /** Of an earlier incarnation, the bytes count as they were last read. */
    async traffic() {
      const links = [...joined].flatMap((from) => [...joined].filter((to) => to !== from).map((to) => ({ from, to })));
      for (const { agent, counter } of await countersOn(links, TRAFFIC)) {
        carried.set(keyOf(counter), (carried.get(keyOf(counter)) ?? new Map()).set(agent, counter.bytes));
      }
      return links.map((link) => ({
        ...link,
        bytes: [...(carried.get(keyOf(link))?.values() ?? [])].reduce((sum, bytes) => sum + bytes, 0),
      }));
    },

    async connections() {
      const found = [...joined].map(async (node) =>
        ((await whileUp([node], (agent) => agent.call('peers'))) ?? []).flatMap(({ address, isCaller }) => {
          const peer = nodes.find((one) => locate(one)?.addresses.some((own) => own.address === address));
          if (peer === undefined || peer === node) return [];
          return isCaller ? { from: peer, to: node } : { from: node, to: peer };
        }),
      );
      return (await Promise.all(found)).flat();
    },

    async close() {
      rules.clear();
      joined.clear();
      await pool.close();
    },
  };
}
