import {
  type AppliedRule,
  CLIENTS,
  type DirectedLink,
  type HistoryRecorder,
  isOfPackets,
  type LinkControl,
  type LinkProbe,
  type LinkRule,
  type PacketRule,
  type ProbeRequest,
  type ProcessIdentity,
  RuleRefused,
  type RunClock,
} from '@qflow/core';
import { callRuleKinds, drawsOf } from '@qflow/links';
import type { ImposedRule, ImposeOptions, World } from '@qflow/simulation';
import { recordRule, ruleIds } from '../link-rules.ts';
import type { ClientLinks } from './client-links.ts';

interface Parts {
  readonly world: World;
  readonly clients: ClientLinks;
  readonly clock: RunClock;
  /** Index of the node of this name; undefined when there is none. */
  indexOf(name: string): number | undefined;
  readonly history: Pick<HistoryRecorder, 'faultEvent'>;
}

interface Held {
  readonly applied: AppliedRule;
  readonly imposed: readonly { readonly link: DirectedLink; readonly rule: ImposedRule }[];
}

/** The world itself: rules end with it. */
const world: ProcessIdentity = { pid: 2 ** 30, startTime: '0', bootId: 'simulation' };

/** Rules on simulated links. */
export function linkControl(parts: Parts): LinkControl {
  const held = new Map<string, Held>();

  return {
    holder: () => world,

    newRuleId: ruleIds(),

    async apply(applied) {
      const { rule } = applied;
      if (isOfPackets(rule)) {
        throw new RuleRefused(`A ${rule.kind} acts on packets, and what goes over these links is messages.`);
      }
      if (callRuleKinds.includes(rule.kind)) {
        throw new RuleRefused(`The rule ${rule.kind} acts on calls to a dependency, and the simulation has none.`);
      }
      const way = applied.links.map((link) => ({ link, impose: wayOf(parts, rule, link) }));
      const before = held.get(applied.id);
      const imposed: { link: DirectedLink; rule: ImposedRule }[] = [];
      try {
        for (const { link, impose } of way) {
          const draw = drawsOf(applied.seed, link.from, link.to);
          const { connectionShare = 1 } = applied;
          imposed.push({ link, rule: impose(rule, { draw, connectionShare }) });
        }
      } catch (error) {
        liftAll(imposed);
        throw error instanceof RangeError ? new RuleRefused(error.message) : error;
      }
      held.set(applied.id, { applied, imposed });
      // Only now, so that what the old rule held is held by the new one if that holds too.
      liftAll(before?.imposed ?? []);
      recordRule(parts.history, `links.${applied.rule.kind}`, applied);
    },

    async remove(id) {
      const found = held.get(id);
      if (found !== undefined) {
        held.delete(id);
        liftAll(found.imposed);
        recordRule(parts.history, 'links.remove', found.applied);
      }
    },

    rules: async () => [...held.values()].map(({ applied }) => applied),

    counters: async (id) =>
      (held.get(id)?.imposed ?? []).map(({ link, rule }) => {
        const { bytes, effects, heldBytes } = rule.count();
        return { from: link.from, to: link.to, bytes, effects, heldBytes };
      }),

    async traffic() {
      const { size, network } = parts.world;
      const all = Array.from({ length: size * size }, (_, place) => [Math.floor(place / size), place % size] as const);
      return all
        .filter(([from, to]) => from !== to)
        .map(([from, to]) => ({ from: `n${from + 1}`, to: `n${to + 1}`, bytes: network.carriedBytes(from, to) }));
    },

    probe: (request) => probe(parts, request),
  };
}

function liftAll(imposed: Held['imposed']): void {
  for (const { rule } of imposed) {
    rule.lift();
  }
}

type MessageRule = Exclude<LinkRule, PacketRule>;
type Impose = (rule: MessageRule, options: ImposeOptions) => ImposedRule;

/** How a rule gets on a link. @throws RuleRefused when there is no such link, or no such rule on it */
function wayOf({ world: { network }, clients, indexOf }: Parts, rule: MessageRule, link: DirectedLink): Impose {
  const { from, to } = link;
  const between = [from, to].filter((name) => name !== CLIENTS).map((name) => ({ name, index: indexOf(name) }));
  const unknown = between.find(({ index }) => index === undefined);
  if (unknown !== undefined) {
    throw new RuleRefused(`There is no node "${unknown.name}" for a rule from ${from} to ${to}.`);
  }
  const [one, other] = between.map(({ index }) => index as number);
  if (one === undefined || from === to) {
    throw new RuleRefused(`A link has two ends, so there is none from ${from} to ${to}.`);
  }
  if (other !== undefined) {
    return (imposed, options) => network.impose(one, other, imposed, options);
  }
  if (rule.kind.startsWith('message-')) {
    throw new RuleRefused(`A ${rule.kind} acts on messages between nodes; ${from} to ${to} carries requests.`);
  }
  return (imposed, options) => clients.impose(one, from === CLIENTS ? 'to' : 'from', imposed, options);
}

/** How often a probe looks whether everything has arrived. */
const pollMs = 2;

/** Sends messages over connections of their own, all links side by side. */
async function probe({ world: { network }, clock, indexOf }: Parts, request: ProbeRequest): Promise<LinkProbe[]> {
  const { links, count, everyMs, withinMs, bytes = 0 } = request;
  const probes = links.map((link) => {
    const [from, to] = [indexOf(link.from), indexOf(link.to)];
    const way = from === undefined || to === undefined || from === to ? null : network.probe(from, to);
    return { link, way, delaysMs: [] as (number | null)[], doubled: 0 };
  });
  for (let number = 0; number < count; number += 1) {
    for (const probe of probes) {
      const { way, delaysMs } = probe;
      delaysMs.push(null);
      way?.send((tookMs) => {
        probe.doubled += delaysMs[number] === null ? 0 : 1;
        delaysMs[number] ??= tookMs;
      }, bytes);
    }
    if (number < count - 1) {
      await clock.sleep(everyMs);
    }
  }
  const isOver = (): boolean =>
    probes.every(({ way, delaysMs }) => way === null || way.isBroken || delaysMs.every((tookMs) => tookMs !== null));
  for (let waitedMs = 0; waitedMs < withinMs && !isOver(); waitedMs += pollMs) {
    await clock.sleep(Math.min(pollMs, withinMs - waitedMs));
  }
  return probes.map(({ link: { from, to }, way, delaysMs, doubled }) => {
    const arrived = delaysMs.filter((tookMs) => tookMs !== null && tookMs <= withinMs) as number[];
    const broken = way === null || way.isBroken;
    return { from, to, sent: count, arrived: arrived.length, delaysMs: arrived, broken, doubled };
  });
}
