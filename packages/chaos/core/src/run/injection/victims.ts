import type { Random } from '@qflow/ports';
import type { Cluster, ClusterNode } from '../../cluster/cluster.ts';
import type { DirectedLink } from '../../cluster/controls.ts';
import { select, TooFewLeft } from '../../cluster/select.ts';
import { servicesOf } from '../../cluster/services.ts';
import { belongTogether } from '../../experiment/belong-together.ts';
import { cutOff } from '../../experiment/cut-off-nodes.ts';
import { harmsVictims, plannedEndMs } from '../../experiment/schedule.ts';
import { HarmForbidden, spare } from '../../safety/admission.ts';
import { admitByService, BlastRadiusExceeded, besideOthers, type Radius } from '../../safety/gate.ts';
import { isByName, NodeIsAwaited } from './armed-stop.ts';
import type { Injection } from './injection.ts';
import { preferring } from './log-trigger.ts';
import { Returning } from './recovering-nodes.ts';

export interface VictimsOptions {
  readonly cluster: Cluster;
  /** Whether nodes say who leads. Absent: they do. */
  hasLeaders?(): boolean;
  presumedLeader?(): number | undefined;
  readonly radius: Omit<Radius, 'nodes' | 'tolerance'>;
  readonly random: Random;
  /** Names of nodes that nothing may harm. */
  readonly protectedNodes?: readonly string[];
  /** The times of a generated scenario mean nothing, so its faults wait for a node for as long as another fault has it. */
  readonly waitsForNodes?: boolean;
  /** Why nothing of this cluster may be harmed now, or null. */
  forbidden?(): Promise<string | null>;
}

/** In milliseconds. */
export interface VictimsBounds {
  readonly selectWithinMs: number;
  /** How long to wait for room in the blast radius while earlier faults are being healed. */
  readonly roomWithinMs: number;
}

const POLL_MS = 50;

/** Who may be harmed now, and who is: the faults of one run come here one after the other, and reserve their victims. */
export class Victims {
  readonly #options: VictimsOptions;
  readonly #bounds: VictimsBounds;
  /** Who was hit by the entries that have a label. */
  readonly #hit = new Map<string, readonly ClusterNode[]>();
  /** Nodes that running faults harm, with these. */
  readonly #harmed = new Map<string, readonly Injection[]>();
  /** The last entry that asked for admission: they are admitted in the order in which they fell due. */
  #admitting: Promise<unknown> = Promise.resolve();
  /** Nodes that a fault is being done to, until it is proved, or that are being healed of one. */
  readonly #awaited = new Set<string>();
  /** Nodes that are to stop themselves for a fault, until it is proved. Those of a cut count as harmed nowhere else. */
  readonly #armed = new Map<Injection, readonly ClusterNode[]>();
  readonly #returning: Returning;
  readonly #turn = { next: 0 };
  /** Links that a running fault cuts. */
  readonly #cuts = new Map<Injection, readonly DirectedLink[]>();
  /** Nodes that are Byzantine for good. They count against every later Byzantine fault. */
  readonly #corrupted = new Set<string>();

  constructor(options: VictimsOptions, bounds: VictimsBounds) {
    this.#options = options;
    this.#bounds = bounds;
    this.#returning = new Returning(options.cluster);
  }

  #leadersTurn(): { next: number } {
    const next = this.#options.presumedLeader?.();
    return next === undefined ? this.#turn : { next };
  }

  /** Victims that the gate lets through, once there is room: a fault due while another is healed waits for that. */
  admitted(injection: Injection, signal: AbortSignal): Promise<readonly ClusterNode[]> {
    const admitted = this.#admitting.then(() => this.#admittedInTurn(injection, signal));
    this.#admitting = admitted.catch(() => undefined);
    return admitted;
  }

  isFree({ name }: ClusterNode): boolean {
    return !this.#harmed.has(name);
  }

  /** Until they are seen harmed, or back, nobody else harms them: they could not get there, or not tell. */
  awaits(injection: Injection, isBegun: boolean): void {
    if (!isBegun) this.#armed.delete(injection);
    for (const { name } of injection.victims) {
      if (isBegun) this.#awaited.add(name);
      else this.#awaited.delete(name);
    }
  }

  async #admittedInTurn(injection: Injection, signal: AbortSignal): Promise<readonly ClusterNode[]> {
    const { clock } = this.#options.cluster;
    const endNs = clock.nowNs() + this.#bounds.roomWithinMs * 1e6;
    for (;;) {
      signal.throwIfAborted();
      // Asked before as well: what was still there at the count may be healed by the time of its end.
      const wasHarmed = this.#isHarming;
      try {
        return await this.#admittedNow(injection, signal);
      } catch (thrown) {
        const needsRoom = thrown instanceof BlastRadiusExceeded || thrown instanceof TooFewLeft;
        const isFull = needsRoom && (wasHarmed || this.#isHarming);
        const mayPass = isFull || thrown instanceof NodeIsAwaited;
        if (!mayPass || clock.nowNs() >= endNs) throw thrown;
      }
      await clock.sleep(POLL_MS, signal);
    }
  }

  get #isHarming(): boolean {
    return this.#harmed.size + this.#cuts.size > 0 || this.#returning.isAny;
  }

  #isArmed(name: string): boolean {
    return [...this.#armed.values()].flat().some((node) => node.name === name);
  }

  /** Victims that fit the selection and that the gate lets through; they count as harmed from here on. */
  async #admittedNow(injection: Injection, signal: AbortSignal): Promise<readonly ClusterNode[]> {
    const { entry } = injection.opportunity;
    const { fault, label } = entry;
    const { cluster, radius, random, protectedNodes = [] } = this.#options;
    const forbidden = (await this.#options.forbidden?.()) ?? null;
    if (forbidden !== null) throw new HarmForbidden(forbidden);
    const uncared = cluster.uncared?.() ?? null;
    if (uncared !== null) throw new Error(`nobody would undo it if the framework were lost: ${uncared}`);
    const stopped = await this.#nodesDown();
    const spared = new Set([...stopped.filter((name) => !this.#harmed.has(name)), ...protectedNodes]);
    const { loggedBy } = injection;
    const isFree = loggedBy !== undefined && !spared.has(loggedBy.name) && !this.#harmed.has(loggedBy.name);
    const corrupted = fault.byzantine === undefined ? [] : [...this.#corrupted];
    const isCorruptionSpent = corrupted.length > 0 && corrupted.length >= cluster.tolerance;
    if (isCorruptionSpent) for (const { name } of cluster.nodes) if (!corrupted.includes(name)) spared.add(name);
    const victims = await select(cluster, isFree ? preferring(loggedBy, fault.nodes, cluster) : fault.nodes, {
      // Whoever is healed meanwhile may lead from then on.
      harmed: { has: (name) => spared.has(name) || this.#harmed.has(name) || this.#isArmed(name) },
      hit: this.#hit,
      random,
      withinMs: this.#bounds.selectWithinMs,
      signal,
      ...(this.#options.hasLeaders?.() === false ? { turn: this.#leadersTurn() } : {}),
    });

    const cuts = fault.cuts?.(cluster, victims);
    const own = harmsVictims(fault) ? victims : [];
    const isArmed = 'when' in entry.starts;
    if (isByName(fault.nodes)) await this.#waitsForNobody(isArmed ? victims : own, injection);
    const returning = await this.#returning.names(new Set([...stopped, ...this.#harmed.keys()]), this.#cuts.size > 0);
    const isAlone = stopped.length + this.#harmed.size + returning.length + this.#cuts.size === 0;
    // No await between the count and the reservation: two entries that start together see each other.
    const down = new Set([
      ...stopped,
      ...this.#harmed.keys(),
      ...returning,
      ...corrupted,
      ...own.map(({ name }) => name),
    ]);
    const services = servicesOf(cluster);
    const apartBy = (cut: readonly DirectedLink[]): readonly string[] =>
      services.flatMap(({ nodes: names, tolerance }) => cutOff({ names, cut, down, quorum: names.length - tolerance }));
    const apart = apartBy([...[...this.#cuts.values()].flat(), ...(cuts ?? [])]);
    spare(protectedNodes, [...own, ...apart.map((name) => ({ name }))]);
    const limited = { ...radius, experiment: isAlone ? radius.experiment : besideOthers(radius.experiment) };
    const faulty = [...down, ...apart];
    const counts = services.map((service) => ({
      service,
      victims: faulty.filter((name) => service.nodes.includes(name)).length,
    }));
    admitByService(limited, counts, faulty.length);
    for (const { name } of own) this.#harmed.set(name, [...(this.#harmed.get(name) ?? []), injection]);
    if (cuts !== undefined) this.#cuts.set(injection, cuts);
    if (isArmed) this.#armed.set(injection, victims);
    injection.harmed = harmsVictims(fault) ? own.map(({ name }) => name) : apartBy(cuts!);
    for (const { name } of fault.byzantine && cluster.byzantine ? victims : []) {
      cluster.byzantine!.add(name);
      if (fault.byzantine === 'for-good') this.#corrupted.add(name);
    }
    if (label !== undefined) this.#hit.set(label, victims);
    return victims;
  }

  /**
   * A fault waits for a node whose earlier fault is late to end. It is given up where that fault was meant to last, since the timeline
   * would no longer be the one that was written.
   * @throws NodeIsAwaited where a victim is just being harmed by another fault, or is away by one and will be back
   */
  async #waitsForNobody(victims: readonly ClusterNode[], injection: Injection): Promise<void> {
    const { cluster } = this.#options;
    const { entry, atMs } = injection.opportunity;
    // A fault at a failpoint has no time to miss.
    const waitsForNodes = this.#options.waitsForNodes === true || 'when' in entry.starts;
    const downBy = new Set<Injection>();
    for (const node of victims) {
      const others = this.#harmed.get(node.name) ?? [];
      const state = others.length > 0 ? await cluster.processes?.state(node) : undefined;
      if (this.#awaited.has(node.name)) throw new NodeIsAwaited(node.name);
      const lasting = others.filter(
        ({ opportunity, isEnding }) =>
          opportunity.lastsMs === null || (!waitsForNodes && !isEnding && plannedEndMs(opportunity) > atMs),
      );
      const killers = lasting.filter(({ opportunity }) => opportunity.entry.fault.needs.includes('processes.restart'));
      if (state === 'gone' && killers.length > 0 && entry.fault.needsNoProcess === true && !waitsForNodes) {
        for (const killer of killers) downBy.add(killer);
        continue;
      }
      // A node that stands still gets to no event, and would look as if it had.
      const isAway = state === 'gone' || (state === 'paused' && 'when' in entry.starts);
      // Each of the two would undo the harm of the other.
      const isAnothers = others.some((other) => !belongTogether(other.opportunity.entry, entry));
      if (!isAway && !isAnothers) continue;
      const [holder] = waitsForNodes && state !== 'gone' ? [] : [...killers, ...lasting];
      if (holder === undefined) throw new NodeIsAwaited(node.name);
      const how = `${state === 'gone' ? 'down' : 'held'} by "${holder.opportunity.entry.fault.name}"`;
      throw new Error(`it missed its time, at which ${node.name} is ${how}; give it another time or node`);
    }
    injection.downBy = [...downBy];
  }

  /** Nodes that do not run, whoever's doing it is. A node whose state cannot be seen counts as down. */
  async #nodesDown(): Promise<readonly string[]> {
    const { processes, nodes } = this.#options.cluster;
    if (processes === undefined) {
      // Without processes to look at, only a response shows that a node runs.
      const seen = await this.#options.cluster.observe(this.#bounds.selectWithinMs);
      const answering = seen.filter(({ answered }) => answered).map(({ node }) => node.name);
      return nodes.map(({ name }) => name).filter((name) => !answering.includes(name));
    }
    const running = await Promise.all(
      nodes.map((node) =>
        processes.state(node).then(
          (state) => state === 'running',
          () => false,
        ),
      ),
    );
    return nodes.filter((_, place) => running[place] !== true).map(({ name }) => name);
  }

  release(injection: Injection): void {
    this.#cuts.delete(injection);
    if (!harmsVictims(injection.opportunity.entry.fault)) return;
    this.#returning.add(injection.victims);
    for (const { name } of injection.victims) {
      const left = (this.#harmed.get(name) ?? []).filter((other) => other !== injection);
      if (left.length === 0) this.#harmed.delete(name);
      else this.#harmed.set(name, left);
      const isByzantine =
        this.#corrupted.has(name) || left.some(({ opportunity }) => opportunity.entry.fault.byzantine);
      if (!isByzantine) this.#options.cluster.byzantine?.delete(name);
    }
  }
}
