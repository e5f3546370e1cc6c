import type { Random } from '@qflow/ports';
import { anyEvent } from '../../cluster/harms/stop-armed.ts';
import type { NodeSelection } from '../../cluster/selection.ts';
import type { EntryData, RunConfiguration } from '../../experiment/configuration.ts';
import type { Experiment } from '../../experiment/experiment.ts';
import { faultFrom } from '../../faults/catalogue.ts';
import type { FaultData } from '../../faults/fault.ts';
import { labelFor, roomIn } from '../draw-damage.ts';

/** Faults of one run, and how often room for each is looked for. */
const FAULTS = { least: 3, most: 12, mostShort: 30 } as const;
const ATTEMPTS = 2.5;
/** Beside a fault, at the same node. */
const MOST_COMPANIONS = 3;
/** How long one lasts: mostly short, so that many find room. Whoever dies may be back before anybody has missed it. */
const SHORTEST_MS = 100;
const SHORTEST_DEATH_MS = 5;
const GREATEST_SHARE = 0.4;
/** The share of faults that come at the very moment at which their victim reports something, and how long that is waited for. */
const AT_A_REPORT = 0.45;
const OR_WITHIN_MS = 800;
/** The share of storms in which a node stays away, of those whose cluster survives more than that. */
const LASTING_LOSSES = 0.6;

const one: NodeSelection = { role: 'any', count: 1 };
/** @param messages what messages between nodes begin with, where anybody knows */
type Draw = (random: Random, messages: readonly number[]) => FaultData;

/** What may come in a storm. */
const ofOne: readonly Draw[] = [
  () => ({ kind: 'crash' }),
  () => ({ kind: 'restart' }),
  () => ({ kind: 'restart' }),
  () => ({ kind: 'terminate' }),
  () => ({ kind: 'pause' }),
  () => ({ kind: 'slow', everyMs: 400 }),
  () => ({ kind: 'wipe' }),
  () => ({ kind: 'damage-log', how: 'tear' }),
  () => ({ kind: 'damage-log', how: 'flip' }),
  (random) => ({ kind: 'damage-log', how: 'flip', log: rounded(random.unit()) }),
  () => ({ kind: 'full-disk' }),
  () => ({ kind: 'slow-disk', syncMs: [50, 200] }),
  () => ({ kind: 'partition', shape: 'aside' }),
  (random) => ({ kind: 'partition', way: random.unit() < 0.5 ? 'from' : 'to' }),
  () => ({ kind: 'partition', shape: 'aside', flapping: { cutMs: 300, wholeMs: 200 } }),
  () => ({ kind: 'reset-links' }),
  () => ({ kind: 'latency', delayMs: 700, jitterMs: 300 }),
  // The links stay up, and hardly anything gets through.
  (random) => ({ kind: 'message-fault', what: 'loss', share: rounded(0.5 + random.unit() / 2) }),
  (random, messages) => ({ kind: 'message-fault', what: 'loss', ...drawKinds(random, messages) }),
  // Whoever leads has most to say.
  (random) => ({ kind: 'lie', nodes: 'leader', ...drawLies(random) }),
  (random) => ({ kind: 'false-results', share: rounded(random.unit()) }),
];
const ofAll: readonly Draw[] = [
  // The power fails everywhere at once.
  () => ({ kind: 'crash' }),
  (random) => ({ kind: 'message-fault', what: 'loss', share: rounded(0.02 + random.unit() * 0.4) }),
  (random, messages) => ({ kind: 'message-fault', what: 'loss', ...drawKinds(random, messages) }),
  (random) => ({ kind: 'message-fault', what: 'duplication', share: rounded(random.unit()) }),
  (random) => ({ kind: 'message-fault', what: 'reordering', share: rounded(random.unit()), byMs: 150 }),
  (random) => ({ kind: 'latency', delayMs: random.between(10, 150), jitterMs: 50 }),
  // Longer than most systems are patient with who leads them: what one proposes comes when the others have given it up.
  (random) => ({ kind: 'latency', delayMs: random.between(200, 600), jitterMs: 200 }),
];

/** What is known of the system. */
interface Subject {
  readonly tolerance: number;
  /** Kinds of events that its nodes write. */
  readonly reports: readonly string[];
  /** What messages between its nodes begin with. */
  readonly messages: readonly number[];
}

/**
 * All harm of a run whose experiment leaves it to the seed: of every kind, at any time, also at moments that are rare and that nodes
 * themselves report. It stays within what the system promises to survive.
 */
export function drawStormyHarm(
  experiment: Experiment,
  drawn: RunConfiguration,
  subject: Subject,
  random: Random,
): readonly EntryData[] {
  const weather = { ...subject, harmMs: drawn.harmMs, ...drawWeather(random.stream('weather')) };
  const wanted = random.between(FAULTS.least, weather.brevity > 1 ? FAULTS.mostShort : FAULTS.most);
  const room = roomIn(experiment, drawn, subject.tolerance);
  for (let attempt = 1, found = 0; attempt <= wanted * ATTEMPTS && found < wanted; attempt++) {
    const stream = random.stream(String(attempt));
    const first = drawEntry(weather, stream);
    const all = withCompanions(first, labelFor(attempt, drawn), weather, stream.stream('beside'));
    const isFollowed =
      found === 0 &&
      first.fault.nodes !== 'all' &&
      subject.tolerance > 1 &&
      stream.stream('followed').unit() < LASTING_LOSSES;
    const loss = isFollowed ? [drawLastingLoss(first, drawn.harmMs, stream.stream('loss'))] : [];
    found += room.add([...all, ...loss], stream) ? 1 : 0;
  }
  return room.added;
}

/**
 * What the harm of one storm is like. Where all kinds are in every storm, two of them seldom meet: so each has some of them, and more of
 * these (Groce et al., "Swarm Testing", 2012). In some nearly everything is short, in others nearly everything lasts.
 */
interface Weather extends Subject {
  readonly harmMs: number;
  readonly ofOne: readonly Draw[];
  readonly ofAll: readonly Draw[];
  /** 1: short and long are as likely by their logarithm. Below 1 most are long. */
  readonly brevity: number;
}

function drawWeather(random: Random): Pick<Weather, 'ofOne' | 'ofAll' | 'brevity'> {
  const some = (kinds: readonly Draw[]): readonly Draw[] => {
    const share = random.unit();
    const chosen = kinds.filter(() => random.unit() < share);
    return chosen.length === 0 ? kinds : chosen;
  };
  return { ofOne: some(ofOne), ofAll: some(ofAll), brevity: 4 ** (2 * random.unit() - 1) };
}

function drawEntry({ ofOne, ofAll, brevity, harmMs, reports, messages }: Weather, random: Random): EntryData {
  const isOfAll = random.unit() < 0.25;
  const kinds = isOfAll ? ofAll : ofOne;
  const data = kinds[random.between(0, kinds.length - 1)]!(random, messages);
  const fault = faultFrom({ nodes: isOfAll ? 'all' : one, ...data }).data;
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
function withCompanions(first: EntryData, label: string, weather: Weather, random: Random): readonly EntryData[] {
  if (first.fault.nodes === 'all' || 'when' in first.starts || random.unit() < 0.5) return [first];
  const ofSameNode = { ...weather, ofAll: weather.ofOne, reports: [] };
  const harmed = new Set(partsOf(first));
  const more = Array.from({ length: MOST_COMPANIONS }, (_, place): readonly EntryData[] => {
    const stream = random.stream(String(place));
    const { fault, ...entry } = drawEntry(ofSameNode, stream);
    const atMs = stream.between(0, first.lastsMs ?? 0);
    const companion = { ...entry, starts: { atMs }, fault: { ...fault, nodes: { sameAs: label } } };
    const parts = partsOf(companion);
    if (parts.some((part) => harmed.has(part))) return [];
    for (const part of parts) harmed.add(part);
    return [companion];
  });
  return [{ ...first, label }, ...more.flat()];
}

/**
 * A node dies amid the fault of another, and stays away. Most deaths are short, and a node that comes back cures whatever its peers
 * got wrong about it. Without it, each further fault also leaves a bare quorum.
 */
const drawLastingLoss = ({ lastsMs }: EntryData, harmMs: number, random: Random): EntryData => ({
  label: null,
  starts: { atMs: random.between(0, lastsMs ?? 0) },
  fault: faultFrom({ kind: 'crash', nodes: one }).data,
  lastsMs: harmMs,
  repeats: null,
});

/** Processes, disks, links, or what a node says. */
const partsOf = ({ fault }: EntryData): readonly string[] =>
  faultFrom(fault as FaultData).needs.map((need) => need.split('.')[0]!);

/** It contradicts itself, and mostly does more. */
function drawLies(random: Random): Readonly<Record<string, number>> {
  const more = ['tamper', 'replay', 'reorder', 'withhold', 'spoil', 'impersonate'] as const;
  const told = more.filter(() => random.unit() < 0.3).map((what) => [what, rounded(random.unit() ** 2)] as const);
  return { equivocate: rounded(0.2 + 0.8 * random.unit()), ...Object.fromEntries(told) };
}

/** Half of them are common ones, and of the others a rare one is as likely as any. */
const drawMoment = (reports: readonly string[], random: Random) =>
  random.unit() < 0.5
    ? { event: anyEvent, nth: random.between(1, 40), where: {} }
    : { event: reports[random.between(0, reports.length - 1)]!, nth: 1, where: {} };

/** Messages of one or a few kinds: a system that is never without any of them may have no answer to that. */
function drawKinds(random: Random, messages: readonly number[]): { readonly only?: number[]; readonly share: number } {
  if (messages.length === 0) return { share: rounded(random.unit() * 0.4) };
  const wanted = random.unit() ** 2 / 2;
  const only = messages.filter(() => random.unit() < wanted);
  const chosen = only.length === 0 ? [messages[random.between(0, messages.length - 1)]!] : only;
  return { only: chosen, share: rounded(0.5 + random.unit() / 2) };
}

const rounded = (value: number): number => Number(value.toFixed(3));
