import {
  type ArmedStop,
  anyEvent,
  type ClockSkew,
  type ClusterNode,
  ConnectionLost,
  clockSkewed,
  diskFull,
  diskSlowed,
  type Holdings,
  type InProcessNode,
  type PreparedTarget,
  type ProcessIdentity,
  type ProcessState,
  rareEvent,
  stopArmed,
} from '@qflow/core';
import { NodeDidNotStart, NodeIsUp } from '@qflow/host';
import type { Json } from '@qflow/ports';
import type { DiskFailure, Traced, World } from '@qflow/simulation';
import type { ClientLinks } from './client-links.ts';
import { type CauseOfDeath, causeOfDeath, mortal } from './die-of-exceptions.ts';
import { type Counted, countHoldings } from './holdings.ts';
import { type Stoppable, stoppable } from './standing-still.ts';
import type { VirtualClock } from './virtual-clock.ts';

/** An event is rare for so many of its first times. */
const rareTimes = 2;

/** One node of a simulated cluster, in as many lives as it is started. */
export interface SimulatedNode {
  readonly node: ClusterNode;
  identity(): ProcessIdentity;
  state(): ProcessState;
  armed(): ArmedStop | null;
  /** The target's node, while it runs and is not paused. */
  awake(): InProcessNode | null;
  /** The target's node, while there is one, paused or not. */
  life(): InProcessNode | null;

  /** @throws NodeDidNotStart, NodeIsUp */
  start(): void;
  /** Loses what was not synced: the machine under a simulated node loses its power with it. */
  crash(): void;
  /** As `crash`, after so many more calls of its ports. `crash` is to follow: it may not make as many. */
  crashAfter(calls: number): void;
  terminate(): void;
  pause(): void;
  resume(): void;
  /** From now to the end of this life it, or the machine under it, does this harm; null: no longer. */
  harm(name: string, level: Json | null): void;
  /** Names of all harm that it does now. */
  harms(): readonly string[];
  /** True when the node is to stop at this event. */
  stopsAt(traced: Traced): boolean;

  ask(question: unknown): Promise<unknown>;
  /** Null while it does not run. */
  holdings(): Holdings | null;
}

interface Life {
  readonly stoppable: Stoppable;
  readonly inner: InProcessNode;
  readonly counted: Counted;
}

/** What a clock was like before it was made wrong, and by how much its calendar was put ahead. */
interface Skewed {
  readonly aheadMs: number;
  readonly rate: number;
  /** When that was, in true time and by the machine. */
  readonly sinceMs: number;
  readonly machineMs: number;
}

const fullDisk: DiskFailure = { code: 'ENOSPC', on: ['append', 'replace'], after: 0, share: 1, halfWritten: true };

/** How often a node that was stopped before a write asks a disk again that refuses it by now. */
const askAgainMs = 200;

/** From the end of a connection until the client notices. */
const noticedMs = 0.1;

/** @param told of each start and each death, and of what the node threw where it died of that */
export function simulatedNode(
  node: ClusterNode,
  world: World,
  prepared: PreparedTarget,
  clock: Pick<VirtualClock, 'settled'>,
  clients: ClientLinks,
  told: { started(): void; died(cause: CauseOfDeath): void; ended(): void },
): SimulatedNode {
  const { index, name } = node;
  let lives = 0;
  let life: Life | null = null;
  let state: ProcessState = 'gone';
  /** How often it has reported each kind of event, in all its lives. */
  const reported = new Map<string, number>();
  let armed: { readonly stop: ArmedStop; left: number } | null = null;
  const harms = new Map<string, Json>();
  /** How long a sync takes the disk by itself, while it takes longer. */
  let usualSyncMs: number | null = null;
  let skewed: Skewed | null = null;
  /** What the disk refuses by itself, while it refuses everything. */
  let usualFailure: DiskFailure | null = null;
  let isDiskFull = false;
  /** It stands still in the middle of a turn, until the disk takes what it wrote there. */
  let waitsForDisk = false;
  const asking = new Set<() => void>();

  function end(unsynced: 'lost' | 'kept' = 'lost'): void {
    world.crash(index, { unsynced });
    life = null;
    state = 'gone';
    waitsForDisk = false;
    armed = null;
    for (const name of [...harms.keys()]) {
      harm(name, null);
    }
    told.ended();
    for (const lose of asking) {
      lose();
    }
  }

  /** What the world does to a node. All else a node does to itself. */
  const byWorld: Readonly<Record<string, (level: never) => void>> = {
    [diskSlowed.name]: (level: { readonly syncMs: number } | null) => slowDisk(level?.syncMs ?? null),
    [diskFull.name]: (level: object | null) => fillDisk(level !== null),
    [clockSkewed.name]: skewClock,
    [stopArmed.name]: (stop: ArmedStop | null) => {
      armed = stop === null ? null : { stop, left: stop.nth };
    },
  };

  function harm(name: string, level: Json | null): void {
    const own = life?.inner.harmed;
    if (byWorld[name] === undefined && own === undefined && level !== null) {
      throw new Error(`${node.name} cannot do ${name} to itself: its target offers no way to`);
    }
    if (level === null) {
      harms.delete(name);
    } else {
      harms.set(name, level);
    }
    if (byWorld[name] === undefined) {
      own?.set(name, level);
    } else {
      byWorld[name](level as never);
    }
  }

  function slowDisk(syncMs: number | null): void {
    const disk = world.disk(index);
    const usualMs = usualSyncMs ?? disk.rule.syncMs;
    disk.set({ syncMs: usualMs + (syncMs ?? 0) });
    usualSyncMs = syncMs === null ? null : usualMs;
  }

  function skewClock(skew: ClockSkew | null): void {
    const clock = world.machineClock(index);
    const trueMs = world.clock.monotonicMs();
    if (skewed !== null) {
      const { aheadMs, rate, sinceMs, machineMs } = skewed;
      const countedMs = clock.machineMs() - machineMs;
      clock.drift(rate);
      // What it has counted too much or too little has gone into the calendar, too.
      clock.jump((trueMs - sinceMs) * rate - countedMs - aheadMs);
      skewed = null;
    }
    if (skew !== null) {
      skewed = { aheadMs: skew.aheadMs, rate: clock.rate, sinceMs: trueMs, machineMs: clock.machineMs() };
      clock.drift(clock.rate * skew.rate);
      clock.jump(skew.aheadMs);
    }
  }

  function fillDisk(isFull: boolean): void {
    if (isFull === isDiskFull) {
      return;
    }
    const disk = world.disk(index);
    usualFailure = isFull ? disk.rule.failure : usualFailure;
    disk.set({ failure: isFull ? fullDisk : usualFailure });
    isDiskFull = isFull;
  }

  function goOn(): void {
    world.resume(index);
    const present = life;
    waitsForDisk = present?.stoppable.goOn() === false;
    if (!waitsForDisk) return;
    world.pause(index);
    world.clock.after(askAgainMs, () => {
      if (life === present && state === 'running') goOn();
    });
  }

  return {
    node,
    identity: () => ({ pid: lives * world.size + index + 1, startTime: `${lives}`, bootId: 'simulation' }),
    state: () => state,
    armed: () => armed?.stop ?? null,
    awake: () => (state === 'running' && !waitsForDisk ? (life?.inner ?? null) : null),
    life: () => life?.inner ?? null,

    start() {
      if (state !== 'gone') {
        throw new NodeIsUp(node, state);
      }
      const inProcess = prepared.inProcess;
      if (inProcess === undefined) {
        throw new NodeDidNotStart(node, 'it is a program, which runs with --env processes or namespaces');
      }
      const ports = lives === 0 ? world.node(index) : world.restart(index);
      lives += 1;
      // It may stop itself while it starts, so its state comes first.
      state = 'running';
      const counted = countHoldings(ports);
      const die = (thrown: unknown): void => {
        const wasAlive = world.isAlive(index);
        end();
        // What a dead node throws, nobody sees.
        if (wasAlive) told.died(causeOfDeath(thrown));
      };
      const held = stoppable(mortal(counted.ports, die));
      // A program may well end when its disk fails at the start; it would be started again.
      const disk = world.disk(index);
      const { failure } = disk.rule;
      disk.set({ failure: isDiskFull ? failure : null });
      try {
        life = { stoppable: held, inner: inProcess(index, held.ports), counted };
      } catch (error) {
        end();
        throw new NodeDidNotStart(node, (error as Error).message);
      } finally {
        disk.set({ failure });
      }
      told.started();
    },

    crash: () => end(),
    crashAfter(calls) {
      if (state === 'running') {
        world.crashAfterCalls(index, calls);
      } else {
        life?.stoppable.doSome(calls);
      }
    },
    terminate() {
      life?.inner.stop();
      // The machine lives on, and writes what its processes have left.
      end('kept');
    },

    pause() {
      state = 'paused';
      world.pause(index);
    },
    resume() {
      state = 'running';
      goOn();
    },

    harm,
    harms: () => [...harms.keys()],

    stopsAt({ event, value }) {
      const times = (reported.get(event) ?? 0) + 1;
      reported.set(event, times);
      const awaited = armed?.stop.event;
      const isIt = awaited === event || awaited === anyEvent || (awaited === rareEvent && times <= rareTimes);
      if (armed === null || !isIt || !has(value, armed.stop.where ?? {})) {
        return false;
      }
      armed.left -= 1;
      if (armed.left > 0) {
        return false;
      }
      armed = null;
      harms.delete(stopArmed.name);
      this.pause();
      life?.stoppable.stop();
      return true;
    },

    holdings: () => (state === 'running' ? (life?.counted.holdings() ?? null) : null),

    ask(question) {
      return new Promise((resolve, reject) => {
        let isDelivered = false;
        const present = life;
        const settle = (action: () => void): void => {
          clock.settled();
          action();
        };
        const fail = (): void => settle(() => reject(new ConnectionLost(name, isDelivered)));
        const lose = (): void => {
          if (asking.delete(lose)) {
            world.clock.after(noticedMs, fail);
          }
        };
        asking.add(lose);
        if (present === null) {
          lose();
          return;
        }

        const answered = (answer: unknown): void => {
          // One that died in the middle of its turn says nothing more. From here on the answer is on its way, whatever becomes of the node.
          if (world.isAlive(index) && asking.delete(lose)) {
            const arrives = (): void => settle(() => resolve(answer));
            clients.carry(index, 'from', answer, { arrives, breaks: fail }, world.spentMs(index));
          }
        };

        clients.carry(index, 'to', question, {
          // On the node's own clock, so that it waits while the node is paused and is lost when it dies.
          arrives: () =>
            present?.stoppable.ports.clock.after(0, () => {
              isDelivered = true;
              present.inner.ask(question, (answer) => present.stoppable.act(() => answered(answer)));
            }),
          breaks: lose,
        });
      });
    },
  };
}

const has = (value: Json, where: Readonly<Record<string, unknown>>): boolean =>
  Object.entries(where).every(
    ([field, wanted]) => (value as Readonly<Record<string, unknown>> | null)?.[field] === wanted,
  );
