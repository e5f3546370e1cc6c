import type { Random } from '@qflow/ports';
import { clockSkewed } from '../cluster/harms/clock-skewed.ts';
import type { Capability } from '../cluster/harms/table.ts';
import type { EntryData, RunConfiguration } from '../experiment/configuration.ts';
import type { Experiment } from '../experiment/experiment.ts';
import { inOrder } from '../experiment/order.ts';
import { hasRounds } from '../experiment/rounds.ts';
import type { ChaosTestConfig } from '../settings/settings.ts';
import { harmsNoMoreThanAllowed } from './allowed.ts';
import { configured, plainConfiguration, startMsOf } from './configured.ts';
import { drawConditions } from './draw-conditions.ts';
import { drawDamage } from './draw-damage.ts';
import { drawMaintenance } from './maintenance/draw-maintenance.ts';
import { drawRealTime } from './maintenance/draw-real-time.ts';
import { drawOutage, mayHaveOutages } from './outage/draw-outage.ts';
import { drawRecipe } from './outage/recipe.ts';
import { drawPermanentFault } from './permanent-fault/draw-permanent-fault.ts';
import type { DrawRequest } from './request.ts';
import { drawBareQuorum } from './swarm/bare-quorum.ts';
import { drawEnd, drawLength, drawSwarmWorld } from './swarm/draw-course.ts';
import { drawSwarmHarm } from './swarm/draw-harm.ts';

/** Where a system survives outages: the share of swarm runs that are permanent-fault runs, and the share of the others that are outages. */
const PERMANENT_FAULTS = 0.25;
const OUTAGES = 0.4;
/** The share of all these scenarios that give way to operator procedures. */
const MAINTENANCE = 0.1;

/**
 * The configuration that a seed gives an experiment, so that seeds differ in kind and not only in chance ("swarm
 * testing", Groce et al., 2012): size, links, machines, disks, clocks, clients, workload, times, and further damage within what the
 * system promises to survive. Each part draws from a stream of its own name.
 *
 * Bounds of time are meant for the experiment's own world, so that missing one here decides nothing.
 */
export function draw(request: DrawRequest): RunConfiguration {
  const { experiment, target, settings, registry } = request;
  const random = streamOf(request);
  if (experiment.isSwarm === true && request.offers !== undefined) return drawRealTime({ ...request, random });
  const kind = kindOf(request);
  if (kind === 'maintenance') return drawMaintenance({ ...request, random: random.stream('maintenance') });
  if (kind === 'permanent-fault') return drawPermanentFault({ ...request, random: random.stream('siege') });
  if (kind === 'outage') {
    const outage = { ...request, random: random.stream('outage') };
    return drawOutage(outage, drawRecipe(outage));
  }
  const isSwarm = experiment.isSwarm === true;
  const timeline = isSwarm ? [] : inOrder(experiment, random.stream('order'));
  const written = plainConfiguration({ ...experiment, timeline, order: 'written' });
  const plain = isSwarm ? { ...written, harmMs: drawLength(written.harmMs, random.stream('length')) } : written;
  const nodes = drawSize(experiment, target, settings, random.stream('size'));
  const isAllowed = (moved: readonly EntryData[]): boolean =>
    harmsNoMoreThanAllowed(
      configured(experiment, { ...plain, nodes, clients: nodes, timeline: [...moved] }, registry),
      {
        target,
        settings,
      },
    );
  const drawn: RunConfiguration = {
    ...plain,
    nodes,
    // Whoever is not asked does nothing, where each node answers for itself alone.
    clients: experiment.workload.asksNodesAlone === true ? nodes : drawClients(nodes, random.stream('clients')),
    conditions: plain.conditions ?? drawWorld(request, nodes, random),
    workload: drawWorkload(experiment, plain.workload, random.stream('workload')),
    timeline: drawTimes(plain, isAllowed, random.stream('times')),
  };
  const damage = drawFurther(request, drawn, random.stream('damage'));
  const whole = { ...drawn, timeline: [...drawn.timeline, ...damage], isTimed: false };
  if (!isSwarm) return hasRounds(experiment, settings) ? { ...whole, hasRounds: true } : whole;
  return drawBareQuorum({ ...request, random: random.stream('bare') }, drawEnd(whole, random.stream('end')));
}

const streamOf = ({ experiment, random }: DrawRequest): Random =>
  random.stream('configuration').stream(experiment.name);

/** Tells the kind of world that `draw` would give, without the cost of drawing it. */
export function kindOf(request: DrawRequest): 'maintenance' | 'permanent-fault' | 'outage' | 'tolerated' {
  if (!mayHaveOutages(request)) return 'tolerated';
  const random = streamOf(request);
  if (random.stream('is maintenance').unit() < MAINTENANCE) return 'maintenance';
  if (random.stream('is siege').unit() < PERMANENT_FAULTS) return 'permanent-fault';
  return random.stream('is outage').unit() < OUTAGES ? 'outage' : 'tolerated';
}

/** What comes beside the harm that a configuration has already. */
export function drawFurther(
  { experiment, target, registry }: DrawRequest,
  drawn: RunConfiguration,
  random: Random,
): readonly EntryData[] {
  const tolerance = target.tolerance(drawn.nodes);
  const { reports = [], messages = [] } = target;
  return experiment.isSwarm === true
    ? drawSwarmHarm(experiment, drawn, { tolerance, reports, messages, registry }, random)
    : drawDamage(experiment, drawn, tolerance, registry, random);
}

const sizes = [4, 5, 6, 7, 8, 9, 10] as const;
/** Of seven nodes two may be harmed at a time. More come through little more in a swarm run, and cost much more. */
const sizesInSwarm = [4, 5, 7, 7, 7] as const;

/** The experiment's own, or any other in which its harm is as allowed as it is there. */
function drawSize(experiment: Experiment, target: DrawRequest['target'], settings: ChaosTestConfig, random: Random) {
  const own = experiment.cluster.nodes;
  const isNamed = experiment.timeline.some(({ fault }) => typeof fault.nodes === 'object' && 'names' in fault.nodes);
  const isOwn = random.unit() < 0.4;
  // Names, and harm past the tolerance, are thought out for one size.
  const isBeyond = experiment.beyondTolerance !== undefined && experiment.isSwarm !== true;
  const isFixed = isNamed || experiment.cluster.isFixed === true || isBeyond;
  if (isOwn || isFixed) return own;
  const fitting = (experiment.isSwarm === true ? sizesInSwarm : sizes).filter((nodes) => {
    const sized = { ...experiment, cluster: { ...experiment.cluster, nodes } };
    const tolerance = target.tolerance(nodes);
    return tolerance > 0 && hasLinksToHarm(sized, tolerance) && harmsNoMoreThanAllowed(sized, { target, settings });
  });
  return oneOf(fitting, random) ?? own;
}

/** Whether each fault of all nodes' links finds some: a ring of five nodes in which each keeps a quorum is whole. */
function hasLinksToHarm({ cluster, timeline }: Experiment, tolerance: number): boolean {
  const nodes = Array.from({ length: cluster.nodes }, (_, index) => ({ index, name: `n${index + 1}` }));
  return timeline.every(
    ({ fault }) =>
      fault.nodes !== 'all' || fault.links === undefined || fault.links({ nodes, tolerance }, nodes).length > 0,
  );
}

/**
 * A world in which the harm of the experiment itself can be told: clocks that it sets wrong are right before and after, and
 * links lose no message that a fault is verified by.
 */
export function drawWorld(
  { experiment: { timeline, harmMs, isSwarm, workload }, target }: Pick<DrawRequest, 'experiment' | 'target'>,
  nodes: number,
  random: Random,
): RunConfiguration['conditions'] {
  const drawn = drawConditions(nodes, harmMs, random);
  if (drawn === null) return null;
  if (isSwarm === true) return drawSwarmWorld(drawn, target.knobs ?? [], random.stream('storm'));
  const isLossless = timeline.some(({ fault }) => fault.traits?.includes('needs-lossless-links'));
  const does = (harm: Capability): boolean => timeline.some(({ fault }) => fault.needs.includes(harm));
  return {
    ...drawn,
    machines: drawn.machines.map((machine) => ({
      ...machine,
      inboxBytes: machine.inboxBytes && Math.max(machine.inboxBytes, workload.leastInboxBytes ?? 0),
    })),
    clocks: does(clockSkewed.name) ? [] : drawn.clocks,
    link: drawn.link !== null && isLossless ? { ...drawn.link, loss: 0 } : drawn.link,
  };
}

const drawClients = (nodes: number, random: Random): number => (random.unit() < 0.5 ? nodes : random.between(1, nodes));

/** Another load of the same kind, never less of it. Workloads that are not known here stay as they are. */
function drawWorkload(
  { workload }: Experiment,
  own: RunConfiguration['workload'],
  random: Random,
): RunConfiguration['workload'] {
  if (own !== null && workload.vary !== undefined)
    return { ...own, options: { ...own.options, ...workload.vary(random) } };
  const rate = own?.options.ratePerSecond;
  if (own?.name !== 'register' || typeof rate !== 'number' || random.unit() < 0.25) return own;
  const keys = random.between(1, 6);
  const ratePerSecond = Math.round(rate * (1 + random.unit() / 2));
  const mix = { read: random.between(1, 10), write: random.between(1, 10), cas: random.between(0, 10) };
  // Impatient clients never learn of outcomes that come late.
  const timeout = random.unit() < 0.6 ? {} : { timeoutMs: random.between(500, 1_500) };
  return { name: own.name, options: { ...own.options, keys, ratePerSecond, mix, ...timeout } };
}

/**
 * Each of the experiment's own faults up to a fifth of a second later; their order and the window stay. Where they would then
 * harm more nodes at a time than they may, all of them come later together.
 */
function drawTimes(
  { timeline, harmMs }: RunConfiguration,
  isAllowed: (moved: readonly EntryData[]) => boolean,
  random: Random,
): EntryData[] {
  const moved = timeline.map((entry) => laterBy(random.between(0, 200), entry, harmMs));
  if (isAllowed(moved)) return moved;
  const togetherMs = random.between(0, 200);
  const together = timeline.map((entry) => laterBy(togetherMs, entry, harmMs));
  return isAllowed(together) ? together : timeline;
}

function laterBy(laterMs: number, entry: EntryData, harmMs: number): EntryData {
  const { starts } = entry;
  const moved = 'atMs' in starts ? { atMs: starts.atMs + laterMs } : { ...starts, afterMs: starts.afterMs + laterMs };
  return startMsOf(moved) < harmMs ? { ...entry, starts: moved } : entry;
}

const oneOf = <Value>(values: readonly Value[], random: Random): Value | undefined =>
  values.length === 0 ? undefined : values[random.between(0, values.length - 1)];
