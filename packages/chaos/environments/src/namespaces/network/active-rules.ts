import type { AppliedRule, LinkCounter, LinkTraffic } from '@qflow/core';
import { serialQueue } from '@qflow/host/child';
import { xorBy } from 'es-toolkit/array';
import { inNetworkOf, run } from '../../deployment/linux/programs.ts';
import type { Clones } from './clones.ts';
import type { Namespaces } from './namespaces.ts';
import {
  bridgeChange,
  bridgeTable,
  counterName,
  countersIn,
  enforcerOf,
  onLinks,
  receiverChange,
  receiverTable,
  trafficName,
  twinsChange,
  waysOf,
} from './ruleset.ts';
import { type Shape, shapedIn, shapeOf } from './shaper.ts';

/** The rules of a network, and all that enforces them. */
export interface ActiveRules {
  apply(rule: AppliedRule): Promise<void>;
  remove(id: string): Promise<void>;
  ids(): readonly string[];
  counters(id: string): Promise<readonly LinkCounter[]>;
  traffic(): Promise<readonly LinkTraffic[]>;
}

/** The packet switch, as rules need it. */
export interface Detour {
  /** From now on, these rules and no others. */
  enforce(rules: readonly AppliedRule[]): Promise<void>;
  counters(id: string): Promise<readonly LinkCounter[]>;
}

export function activeRules({ places, bridge, nodes, pidOf }: Namespaces, detour: Detour, clones: Clones): ActiveRules {
  const rules = new Map<string, AppliedRule>();
  /** Of rules that cut now and then: whole in between. */
  const whole = new Set<string>();
  const turns = new Map<string, NodeJS.Timeout>();
  let bridgeCounters: ReadonlySet<string> = new Set();
  const receiverCounters = new Map<string, ReadonlySet<string>>();
  const shapes = new Map<string, Shape>();
  const shaper = [...inNetworkOf(bridge.pid), 'tc'];
  /** One change at a time, as each is computed from what is there. */
  const inTurn = serialQueue();

  const all = (): readonly AppliedRule[] => [...rules.values()];

  async function enforceOnBridge(): Promise<void> {
    const isHolding = ({ id }: AppliedRule): boolean => !whole.has(id);
    const twinPortOf = (node: string) => clones.twinOf(node)?.port;
    const change = bridgeChange(all(), isHolding, places, bridgeCounters, twinPortOf);
    await bridge.change([...change.commands, ...twinsChange(all(), isHolding, places, twinPortOf)]);
    bridgeCounters = change.counters;
  }

  async function enforceAtReceivers(): Promise<void> {
    await Promise.all(
      places.nodes.map(async ({ name }, index) => {
        const before = receiverCounters.get(name) ?? new Set<string>();
        const change = receiverChange(all(), name, places, before);
        if (before.size > 0 || change.counters.size > 0) {
          await nodes[index]!.change(change.commands);
          receiverCounters.set(name, change.counters);
        }
      }),
    );
  }

  async function enforceByShaping(): Promise<void> {
    await Promise.all(
      places.all.map(async (place) => {
        const shape = shapeOf(all(), place, places);
        const before = shapes.get(place.name) ?? null;
        if (shape === before) {
          return;
        }
        if (before !== null) {
          await run([...shaper, 'qdisc', 'del', 'dev', place.port, 'root']);
          shapes.set(place.name, null);
        }
        if (shape !== null) {
          await run([...shaper, '-batch', '-'], shape);
          shapes.set(place.name, shape);
        }
      }),
    );
  }

  /** The connections that a new rule is to break are broken now, and not with their next byte. */
  async function breakConnections(rule: AppliedRule): Promise<void> {
    await Promise.all(onLinks([rule], 'receiver').map(({ link }) => breakAt(pidOf(places.of(link.to)), link.from)));
  }

  const breakAt = (pid: number, peer: string) =>
    run([...inNetworkOf(pid), 'ss', '-K', '-t', '-n', 'dst', places.of(peer).address]);

  /** A peer that moves between a node and its twin has to dial again. Its old connections would take long to time out. */
  async function breakMoved(before: AppliedRule | undefined, after: AppliedRule | undefined): Promise<void> {
    const ofTwins = (rule?: AppliedRule) => rule?.links.filter(({ from }) => rule.twins?.includes(from)) ?? [];
    const moved = xorBy(ofTwins(before), ofTwins(after), ({ from, to }) => `${from} ${to}`);
    await Promise.all(
      moved.flatMap(({ from, to }) => {
        const halves = [pidOf(places.of(from)), clones.twinOf(from)?.session.pid ?? []].flat();
        return [...halves.map((pid) => breakAt(pid, to)), breakAt(pidOf(places.of(to)), from)];
      }),
    );
  }

  async function enforce(changed: AppliedRule | undefined): Promise<void> {
    switch (changed === undefined ? null : enforcerOf(changed)) {
      case 'bridge':
        return enforceOnBridge();
      case 'shaper':
        return enforceByShaping();
      case 'receiver':
        return enforceAtReceivers();
      case 'switch': {
        // The switch knows a rule before packets come to it, and until they do not any more.
        const isThere = rules.has(changed!.id);
        if (isThere) {
          await detour.enforce(all());
          await enforceOnBridge();
        } else {
          await enforceOnBridge();
          await detour.enforce(all());
        }
        return;
      }
      default:
        return;
    }
  }

  function endTurns(id: string): void {
    clearTimeout(turns.get(id));
    turns.delete(id);
    whole.delete(id);
  }

  function takeTurns({ id, rule }: AppliedRule): void {
    if (rule.kind !== 'cut' || rule.flapping === undefined) {
      return;
    }
    const { cutMs, wholeMs } = rule.flapping;
    const next = (): void => {
      turns.set(
        id,
        setTimeout(
          () => {
            if (!whole.delete(id)) {
              whole.add(id);
            }
            next();
            inTurn(enforceOnBridge).catch((error: Error) => console.error(`flapping: ${error.message}`));
          },
          whole.has(id) ? wholeMs : cutMs,
        ),
      );
    };
    next();
  }

  async function remove(id: string): Promise<void> {
    const before = rules.get(id);
    endTurns(id);
    rules.delete(id);
    await enforce(before);
    await breakMoved(before, undefined);
  }

  return {
    apply: (rule) =>
      inTurn(async () => {
        const before = rules.get(rule.id);
        if (before !== undefined && enforcerOf(before) !== enforcerOf(rule)) {
          await remove(rule.id);
        }
        endTurns(rule.id);
        rules.set(rule.id, rule);
        try {
          await enforce(rule);
          await breakConnections(rule);
          await breakMoved(before, rule);
        } catch (error) {
          await remove(rule.id).catch(() => undefined);
          throw error;
        }
        takeTurns(rule);
      }),

    remove: (id) => inTurn(() => remove(id)),
    ids: () => [...rules.keys()],

    traffic: async () => {
      const counted = countersIn(await bridge.list(`counters table ${bridgeTable}`));
      return waysOf(places).map((way) => ({ ...way, bytes: counted.get(trafficName(way))?.bytes ?? 0 }));
    },

    counters: (id) =>
      inTurn(async () => {
        const rule = rules.get(id);
        if (rule === undefined) {
          return [];
        }
        switch (enforcerOf(rule)) {
          case 'bridge': {
            const counted = countersIn(await bridge.list(`counters table ${bridgeTable}`));
            return rule.links.map((link) => counterOf(link, counted.get(counterName({ rule, link }))));
          }
          case 'receiver': {
            const counted = new Map<string, { packets: number; bytes: number }>();
            await Promise.all(
              nodes.map(async (node) => {
                for (const [name, one] of countersIn(await node.list(`counters table ${receiverTable}`))) {
                  counted.set(name, one);
                }
              }),
            );
            return rule.links.map((link) => counterOf(link, counted.get(counterName({ rule, link }))));
          }
          case 'shaper':
            return Promise.all(
              rule.links.map(async (link) => {
                const { port } = places.of(link.to);
                const shaped = shapedIn(await run([...shaper, '-s', 'class', 'show', 'dev', port]));
                const { from, to } = link;
                return { from, to, ...(shaped.get(places.of(from).vni) ?? { bytes: 0, heldBytes: 0, effects: 0 }) };
              }),
            );
          default:
            return detour.counters(id);
        }
      }),
  };
}

const counterOf = (
  { from, to }: AppliedRule['links'][number],
  { packets, bytes } = { packets: 0, bytes: 0 },
): LinkCounter => ({ from, to, bytes, heldBytes: 0, effects: packets });
