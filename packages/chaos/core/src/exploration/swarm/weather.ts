import type { Random } from '@qflow/ports';
import { anyEvent, rareEvent } from '../../cluster/harms/stop-armed.ts';
import type { NodeSelection } from '../../cluster/selection.ts';
import type { EntryData } from '../../experiment/configuration.ts';
import type { FaultData } from '../../faults/fault.ts';
import type { FaultGenerator } from '../../plugin/generators.ts';
import type { Registry } from '../../plugin/registry.ts';

/** Beside a fault, at the same node. */
const MOST_COMPANIONS = 3;
/** How long one lasts: mostly short, so that many find room. Whoever dies may be back before anybody has missed it. */
const SHORTEST_MS = 100;
const SHORTEST_DEATH_MS = 5;
const GREATEST_SHARE = 0.4;
/** The share of faults that come at the very moment at which their victim reports something, and how long that is waited for. */
const AT_A_REPORT = 0.45;
const OR_WITHIN_MS = 800;

export const one: NodeSelection = { role: 'any', count: 1 };

/** What is known of the system. */
export interface Subject {
  readonly registry: Registry;
  readonly tolerance: number;
  /** Kinds of events that its nodes write. */
  readonly reports: readonly string[];
  /** What messages between its nodes begin with. */
  readonly messages: readonly number[];
}

/**
 * What the harm of one swarm run is like. Where all kinds are in every swarm run, two of them seldom meet: so each has some of them, and more of
 * these (Groce et al., "Swarm Testing", 2012). In some nearly everything is short, in others nearly everything lasts.
 */
export interface Weather extends Subject {
  readonly harmMs: number;
  readonly ofOne: readonly FaultGenerator[];
  readonly ofAll: readonly FaultGenerator[];
  /** 1: short and long are as likely by their logarithm. Below 1 most are long. */
  readonly brevity: number;
}

export function drawWeather({ generators }: Registry, random: Random): Pick<Weather, 'ofOne' | 'ofAll' | 'brevity'> {
  const some = (kinds: readonly FaultGenerator[]): readonly FaultGenerator[] => {
    const share = random.unit();
    const chosen = kinds.filter(() => random.unit() < share);
    return chosen.length === 0 ? kinds : chosen;
  };
  return { ofOne: some(generators.ofOne), ofAll: some(generators.ofAll), brevity: 4 ** (2 * random.unit() - 1) };
}

export function drawEntry(
  { ofOne, ofAll, brevity, harmMs, reports, messages, registry }: Weather,
  random: Random,
): EntryData {
  const isOfAll = random.unit() < 0.25;
  const kinds = isOfAll ? ofAll : ofOne;
  const data = kinds[random.between(0, kinds.length - 1)]!(random, messages);
  const fault = registry.fault({ nodes: isOfAll ? 'all' : one, ...data }).data;
  const shortestMs = data.kind === 'crash' ? SHORTEST_DEATH_MS : SHORTEST_MS;
  const lastsMs = Math.round(shortestMs * ((harmMs * GREATEST_SHARE) / shortestMs) ** (random.unit() ** brevity));
  // One that stands still takes no notice of SIGTERM.
  const mayWait = (!isOfAll || data.kind === 'crash') && data.kind !== 'terminate' && reports.length > 0;
  const when = mayWait && random.unit() < AT_A_REPORT ? drawMoment(reports, random) : null;
  const starts = when === null ? { atMs: 0 } : { afterMs: 0, when, orWithinMs: OR_WITHIN_MS };
  return { label: null, starts, fault, lastsMs, repeats: null };
}

/**
 * Half of the nodes that are harmed suffer several things at once, such as a restart over bad links: it harms no further node. They are
 * of different parts of a machine, so that each can be undone whatever becomes of the others.
 */
export function withCompanions(
  first: EntryData,
  label: string,
  weather: Weather,
  random: Random,
): readonly EntryData[] {
  if (first.fault.nodes === 'all' || 'when' in first.starts || random.unit() < 0.5) return [first];
  const ofSameNode = { ...weather, ofAll: weather.ofOne, reports: [] };
  const harmed = new Set(partsOf(first, weather));
  const more = Array.from({ length: MOST_COMPANIONS }, (_, place): readonly EntryData[] => {
    const stream = random.stream(String(place));
    const { fault, ...entry } = drawEntry(ofSameNode, stream);
    const atMs = stream.between(0, first.lastsMs ?? 0);
    const companion = { ...entry, starts: { atMs }, fault: { ...fault, nodes: { sameAs: label } } };
    const parts = partsOf(companion, weather);
    if (parts.some((part) => harmed.has(part))) return [];
    for (const part of parts) harmed.add(part);
    return [companion];
  });
  return [{ ...first, label }, ...more.flat()];
}

/** Processes, disks, links, or what a node says. */
const partsOf = ({ fault }: EntryData, { registry }: Subject): readonly string[] =>
  registry.fault(fault as FaultData).needs.map((need) => need.split('.')[0]!);

/**
 * The event at which a node is to stop. Most events are routine, and bugs hide in recovery. So most draws take an event that is rare for
 * the node, or a kind of event by its name.
 */
export function drawMoment(reports: readonly string[], random: Random) {
  const sort = random.unit();
  if (sort < 0.4) return { event: anyEvent, nth: random.between(1, 40), where: {} };
  if (sort < 0.75) return { event: rareEvent, nth: random.between(1, 2), where: {} };
  return { event: reports[random.between(0, reports.length - 1)]!, nth: 1, where: {} };
}
