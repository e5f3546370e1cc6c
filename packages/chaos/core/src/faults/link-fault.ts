import type { Json } from '@qflow/checkers';
import * as z from 'zod';
import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import type { DirectedLink, LinkControl, LinkProbe, ProbeRequest } from '../cluster/controls.ts';
import { isBlocking, type LinkRule } from '../cluster/link-rule.ts';
import { describeSelection, type NodeSelection } from '../cluster/selection.ts';
import type { Fault, FaultData, Proof } from './fault.ts';
import { control } from './fault-options.ts';
import { describeShape, type LinkShape, type LinkWay, linkShapeSchema, linksOf, linkWaySchema } from './link-shape.ts';

/** Whom a fault of links is about, and on which of their links it is. */
export interface LinkFaultOptions {
  readonly nodes: NodeSelection;
  /** Default `apart`: all links of the nodes. */
  readonly shape?: LinkShape | undefined;
  readonly way?: LinkWay | undefined;
}

/** The fields of `LinkFaultOptions` beside the nodes, for the schema of a fault's data. */
export const linkFields = { shape: linkShapeSchema.default('apart'), way: linkWaySchema.default('both') };

/** For faults with a range: 0.5 is as asked, 0 a quarter of it, 1 four times as hard. */
export const intensityField = { intensity: z.number().min(0).max(1).default(0.5) };
export const hardness = (intensity: number): number => 4 ** (2 * intensity - 1);

interface LinkFaultParts {
  readonly name: string;
  readonly wording: { readonly cluster: string };
  readonly data: FaultData;
  readonly nodes: NodeSelection;
  readonly shape: LinkShape;
  readonly way: LinkWay;
  /** Narrows the links of the shape to those that lead to these nodes. */
  readonly peers?: readonly string[] | undefined;
  readonly rule: LinkRule;
  /** What is done, as in `cut the links`; where it is done follows. */
  readonly what: string;
  readonly atIntensity?: (intensity: number) => Fault;
  /** What the probe is to send, and whether what came of it on links that are hit shows the harm. */
  readonly measured: Measuring;
}

/** The parts of a link fault that its checked data gives. */
export function partsOf(data: Pick<LinkFaultParts, 'nodes' | 'shape' | 'way'> & { readonly kind: string }) {
  const { kind: name, nodes, shape, way } = data;
  return { name, nodes, shape, way, data: data as unknown as FaultData };
}

/** How the harm of a rule shows from end to end. */
export interface Measuring extends Omit<ProbeRequest, 'links'> {
  /**
   * What is missing in the measurements, in words, or null when they show the harm. `before` has the same links, whole;
   * `spared` those that no rule is on, measured at the same time.
   */
  lacks(hit: readonly LinkProbe[], before: readonly LinkProbe[], spared: readonly LinkProbe[]): string | null;
}

/** Links that the fault leaves alone are measured with it, but not more of them than this. */
const MOST_SPARED = 6;
/** Of many links, those that are measured: enough to tell, and few enough to be quick. */
const MOST_HIT = 24;
const BEFORE_WITHIN_MS = 1_000;
/**
 * What was held may be much. What was said over a connection that nobody had found dead yet never comes, so that it is said
 * again before long.
 */
const HEALED_WITHIN_MS = [1_000, 5_000];

/** A fault that is one rule on some links: put there, measured from end to end, and taken away. */
export function linkFault(parts: LinkFaultParts): Fault {
  const { name, data, nodes, shape, way, rule, what, measured, atIntensity } = parts;
  const on = (cluster: Pick<Cluster, 'nodes' | 'tolerance'>, victims: readonly ClusterNode[]) =>
    linksOf(cluster, victims, shape, way).filter(({ to }) => parts.peers?.includes(to) ?? true);

  return {
    name,
    wording: parts.wording,
    data,
    ...(rule.kind.endsWith('corruption') ? {} : { safe: true }),
    needs: [`links.${rule.kind}`],
    nodes,
    describe: () => `${what} ${describeShape(shape, way, describeSelection(nodes))}`,
    ...(atIntensity === undefined ? {} : { atIntensity }),
    links: on,
    cuts(cluster, victims) {
      const links = on(cluster, victims);
      return isBlocking(rule) ? links : [];
    },

    async inject(cluster, victims, healing) {
      const links = control(cluster, 'links');
      const all = on(cluster, victims);
      if (all.length === 0) throw new Error('there is no such link among these nodes');
      const hit = some(all, MOST_HIT);
      const spared = some(others(cluster, all), MOST_SPARED);
      const before = await links.probe({
        links: [...hit, ...spared],
        over: measured.over,
        count: 3,
        everyMs: 1,
        withinMs: BEFORE_WITHIN_MS,
      });

      const id = links.newRuleId();
      const holder = links.holder(rule.kind);
      const lift = { undo: 'lift', harm: `links.${rule.kind}`, on: id } as const;
      await healing.register(holder === undefined ? lift : { ...lift, process: holder });
      await links.apply({ id, rule, links: all, seed: cluster.random.between(0, 2 ** 31 - 1) });
      return { rule: id, hit: plain(hit), spared: plain(spared), before: before.slice(0, hit.length) as never };
    },

    async prove(cluster, _, captured): Promise<Proof> {
      const links = control(cluster, 'links');
      const { rule: id, hit, spared, before } = captured as unknown as Captured;
      const { count, everyMs, withinMs, bytes, over } = measured;
      const request = { count, everyMs, withinMs, over, ...(bytes === undefined ? {} : { bytes }) };
      const found = await links.probe({ links: [...hit, ...spared], ...request });
      const [seen, left] = [found.slice(0, hit.length), found.slice(hit.length)];
      const present = await links.rules();
      const free = left.filter(
        (link) => !present.some((applied) => applied.links.some((other) => isSame(link, other))),
      );
      const lacks = measured.lacks(seen, before, free);
      if (lacks !== null) return { proved: false, reason: `${lacks}, as the probe of ${hit.length} links saw it` };
      const counters = await links.counters(id);
      return {
        proved: true,
        evidence: {
          links: hit.length,
          probed: summaryOf(seen),
          ...(left.length === 0 ? {} : { leftAlone: summaryOf(left) }),
          rule: {
            effects: counters.reduce((sum, { effects }) => sum + effects, 0),
            bytes: counters.reduce((sum, { bytes: came }) => sum + came, 0),
          },
        },
      };
    },

    async proveHealed(cluster, _, captured): Promise<Proof> {
      const links = control(cluster, 'links');
      const { rule: id, hit } = captured as unknown as Captured;
      if ((await links.rules()).some((applied) => applied.id === id)) {
        return { proved: false, reason: `${id} is still on its links` };
      }
      const alive: LinkProbe[] = [];
      let dead: readonly LinkProbe[] = [];
      let asked = await withoutRules(links, hit);
      for (const withinMs of HEALED_WITHIN_MS) {
        if (asked.length === 0) break;
        const found = await links.probe({ links: asked, count: 5, everyMs: 1, withinMs, over: measured.over });
        // Links of a world that loses some of everything are whole all the same.
        const lives = ({ arrived, sent }: LinkProbe): boolean => arrived >= sent / 2;
        alive.push(...found.filter(lives));
        // The next fault may have come while they were probed.
        dead = await withoutRules(
          links,
          found.filter((link) => !lives(link)),
        );
        asked = dead.map(({ from, to }) => ({ from, to }));
      }
      const [first] = dead;
      return first === undefined
        ? { proved: true, evidence: { probed: summaryOf(alive) } }
        : {
            proved: false,
            reason: `of ${first.sent} probes from ${first.from} to ${first.to} ${first.arrived} arrived`,
          };
    },
  };
}

interface Captured {
  readonly rule: string;
  readonly hit: readonly DirectedLink[];
  readonly spared: readonly DirectedLink[];
  readonly before: readonly LinkProbe[];
}

/** What other faults still hold says nothing about this one. */
async function withoutRules<Link extends DirectedLink>(control: LinkControl, on: readonly Link[]): Promise<Link[]> {
  const present = await control.rules();
  return on.filter((link) => !present.some(({ links }) => links.some((other) => isSame(link, other))));
}

function others({ nodes }: Cluster, hit: readonly DirectedLink[]): readonly DirectedLink[] {
  const all = nodes.flatMap(({ name: from }) => nodes.map(({ name: to }) => ({ from, to })));
  return all.filter((link) => link.from !== link.to && !hit.some((other) => isSame(link, other)));
}

const isSame = (one: DirectedLink, other: DirectedLink): boolean => one.from === other.from && one.to === other.to;
const plain = (links: readonly DirectedLink[]): Json => links.map(({ from, to }) => ({ from, to }));

/** At most so many, spread over all. */
function some<Item>(items: readonly Item[], most: number): readonly Item[] {
  if (items.length <= most) return items;
  return Array.from({ length: most }, (_, place) => items[Math.floor((place * items.length) / most)]!);
}

/** The middle one of all delays that probes had, or null when none arrived. */
export function medianDelayMs(probes: readonly LinkProbe[]): number | null {
  const delays = probes.flatMap(({ delaysMs }) => delaysMs).sort((one, other) => one - other);
  return delays[delays.length >> 1] ?? null;
}

function summaryOf(probes: readonly LinkProbe[]): { readonly [name: string]: Json } {
  const delays = probes.flatMap(({ delaysMs }) => delaysMs);
  const middle = medianDelayMs(probes);
  return {
    sent: probes.reduce((sum, { sent }) => sum + sent, 0),
    arrived: probes.reduce((sum, { arrived }) => sum + arrived, 0),
    broken: probes.filter(({ broken }) => broken).length,
    p50Ms: middle === null ? null : round(middle),
    greatestMs: delays.length === 0 ? null : round(delays.reduce((most, one) => Math.max(most, one), 0)),
  };
}

const round = (ms: number): number => Math.round(ms * 100) / 100;
