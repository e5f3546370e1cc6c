import type { NetworkCounters } from './packet-network.ts';
import { checkPacketRule, isRecord, shown } from './packet-rule.ts';
import type { PlacedRule } from './rule-on-pair.ts';

/** A node as the switch sees it. */
export interface SwitchedNode {
  readonly name: string;
  /** What its frames carry. */
  readonly vni: number;
  /** Where the switch listens for its frames. */
  readonly port: number;
}

export interface SwitchSettings {
  readonly nodes: readonly SwitchedNode[];
  /** Where VXLAN listens for what the switch sends on. */
  readonly underlayAddress: string;
  /** Where the switch listens. */
  readonly listenAddress: string;
}

export interface SwitchCounters extends NetworkCounters {
  /** Packets that came faster than the switch took them, as the kernel counts: lost, and no rule asked for it. */
  readonly missed: number;
  /** Packets that the kernel did not take back; lost in the same way. */
  readonly refused: number;
}

/** @throws RangeError that says what is wrong, in one line */
export function settingsIn(value: unknown): SwitchSettings {
  const said = recordIn(value, 'settings');
  if (!Array.isArray(said.nodes) || said.nodes.length === 0 || said.nodes.length > 250) {
    throw new RangeError(`settings.nodes has to be a list of 1 to 250 nodes, not ${shown(said.nodes)}`);
  }
  const nodes = said.nodes.map((node: unknown, place): SwitchedNode => {
    const where = `settings.nodes[${place}]`;
    const { name, vni, port } = recordIn(node, where);
    return {
      name: textIn(name, `${where}.name`),
      vni: wholeIn(vni, `${where}.vni`, 1, 0xff_ffff),
      port: wholeIn(port, `${where}.port`, 1, 0xffff),
    };
  });
  for (const field of ['name', 'vni', 'port'] as const) {
    const twice = nodes.find((node, place) => nodes.findIndex((other) => other[field] === node[field]) !== place);
    if (twice !== undefined) {
      throw new RangeError(`Two of settings.nodes have the ${field} ${shown(twice[field])}`);
    }
  }
  return {
    nodes,
    underlayAddress: addressIn(said.underlayAddress, 'settings.underlayAddress'),
    listenAddress: addressIn(said.listenAddress, 'settings.listenAddress'),
  };
}

/** @throws RangeError that says what is wrong, in one line */
export function rulesIn(value: unknown): readonly PlacedRule[] {
  if (!Array.isArray(value)) {
    throw new RangeError(`rules has to be a list, not ${shown(value)}`);
  }
  const rules = value.map((one: unknown, place): PlacedRule => {
    const where = `rules[${place}]`;
    const { id, rule, seed, connectionShare, links } = recordIn(one, where);
    if (typeof connectionShare !== 'number' || !(connectionShare >= 0 && connectionShare <= 1)) {
      throw new RangeError(`${where}.connectionShare has to be from 0 to 1, not ${shown(connectionShare)}`);
    }
    if (!Array.isArray(links)) {
      throw new RangeError(`${where}.links has to be a list, not ${shown(links)}`);
    }
    return {
      id: textIn(id, `${where}.id`),
      rule: checkPacketRule(rule),
      seed: wholeIn(seed, `${where}.seed`, Number.MIN_SAFE_INTEGER, Number.MAX_SAFE_INTEGER),
      connectionShare,
      links: links.map((link: unknown, index) => {
        const { from, to } = recordIn(link, `${where}.links[${index}]`);
        return { from: textIn(from, `${where}.links[${index}].from`), to: textIn(to, `${where}.links[${index}].to`) };
      }),
    };
  });
  const twice = rules.find(({ id }, place) => rules.findIndex((other) => other.id === id) !== place);
  if (twice !== undefined) {
    throw new RangeError(`Two rules have the id ${shown(twice.id)}`);
  }
  return rules;
}

function recordIn(value: unknown, where: string): Readonly<Record<string, unknown>> {
  if (!isRecord(value)) {
    throw new RangeError(`${where} has to be an object, not ${shown(value)}`);
  }
  return value;
}

function textIn(value: unknown, where: string): string {
  if (typeof value !== 'string' || value === '' || value.length > 200) {
    throw new RangeError(`${where} has to be a text of 1 to 200 letters, not ${shown(value)}`);
  }
  return value;
}

function wholeIn(value: unknown, where: string, least: number, most: number): number {
  if (typeof value !== 'number' || !Number.isSafeInteger(value) || value < least || value > most) {
    throw new RangeError(`${where} has to be a whole number from ${least} to ${most}, not ${shown(value)}`);
  }
  return value;
}

function addressIn(value: unknown, where: string): string {
  if (
    typeof value !== 'string' ||
    !/^(\d{1,3}\.){3}\d{1,3}$/.test(value) ||
    value.split('.').some((part) => Number(part) > 255)
  ) {
    throw new RangeError(`${where} has to be an IPv4 address, not ${shown(value)}`);
  }
  return value;
}
