import { createRandom } from '@qflow/links';
import type { ClientSigner, Clock, Json, NodeIndex, Ports, Random, Sandbox, Verifier } from '@qflow/ports';
import { Direction, type Ends } from './direction.ts';
import { Disk, type UnsyncedFate } from './disk.ts';
import { eventKind } from './event-kind.ts';
import { Fingerprint } from './fingerprint.ts';
import { type ClusterCrypto, idealCrypto } from './ideal-crypto.ts';
import { Incarnation } from './incarnation.ts';
import type { Journal } from './journal.ts';
import { healthyLink, type LinkQuality, type TransportTiming, usualTransport } from './link.ts';
import { checkLimits, idleMachine, type MachineLimits } from './machine.ts';
import { SimulatedNetwork } from './network.ts';
import { MachineClock, nodeClock } from './node-clock.ts';
import { shuffled } from './order.ts';
import { Scheduler } from './scheduler.ts';
import { createSharing } from './sharing.ts';
import { simulatedSteps } from './step-runner.ts';
import { stepsOnce } from './steps-once.ts';

export interface WorldSettings {
  /** The whole world follows from it. */
  readonly seed: number | string;
  /** How many nodes, all of them validators. */
  readonly nodes: number;
  /** What every link does until it is told otherwise. */
  readonly link?: Partial<LinkQuality>;
  readonly transport?: Partial<TransportTiming>;
  /** What every machine gives its node until it is told otherwise. */
  readonly machine?: Partial<MachineLimits>;
  /** What the nodes' calendars show at the start, in milliseconds since 1970. */
  readonly calendarStartMs?: number;
  /**
   * Decides the order of all that has none of its own: events at the same time, lists of peers, listings. By default events
   * follow the seed, and lists ascend. A system whose verdicts depend on it relies on what nobody promises.
   */
  readonly orderSeed?: number | string;
  /** Whose signatures the nodes make. By default ideal ones; the real ones stand behind the same port. */
  readonly crypto?: (random: Random, validators: number) => ClusterCrypto;
  /** Runs the steps of flows. Without one every step is answered with a host error. */
  readonly sandbox?: Sandbox;
  /** Whether machines keep the steps of different owners apart. True, but for broken ones. */
  readonly separatesOwners?: boolean;
  /**
   * Whether nodes work out once what they would all work out alike: they read the same bytes, and execute the same block on the
   * same state. Two to three times as fast. The run is the same one, unless what ought to be pure is not.
   */
  readonly sharesWork?: boolean;
  /** Writes down everything that goes into the fingerprint. */
  readonly journal?: Journal;
}

/** Something that a node said on its trace. */
export interface Traced {
  readonly atMs: number;
  readonly node: NodeIndex;
  readonly event: string;
  readonly value: Json;
}

/** `time`: `untilMs` is reached. `condition`: `until` holds. `idle`: nothing is due any more. */
export type Ended = 'time' | 'condition' | 'idle';

/** With neither, a run ends when nothing is due any more, which never comes while timers set each other. */
export interface RunUntil {
  /** Virtual milliseconds since the world's beginning; what is due at that moment still happens. */
  readonly untilMs?: number;
  /** Asked before the first event and after each. */
  readonly until?: () => boolean;
}

/** Machines, disks and links that exist in memory alone, on a time of their own. */
export interface World {
  readonly size: number;
  /** The orchestrator's clock: true time. */
  readonly clock: Clock;
  /** The orchestrator's randomness. */
  readonly random: Random;
  /** Checks what the nodes' group signs, as a client would. */
  readonly verifier: Verifier;
  /** Signs as the client of this name, which nobody else in the world can. */
  signer(client: string): ClientSigner;
  readonly network: SimulatedNetwork;

  /** The ports of a node's present life; its first one begins here. @throws when it has crashed: `restart` it */
  node(index: NodeIndex): Ports;
  isAlive(index: NodeIndex): boolean;

  /** Ends a node between two turns, or in the middle of one: from here on its ports do nothing. */
  crash(index: NodeIndex, options?: { unsynced?: UnsyncedFate }): void;
  /** Begins a crashed node's next life, with fresh ports over the same disk. */
  restart(index: NodeIndex): Ports;
  /**
   * Crashes a node in the middle of whatever it does, when it has made so many more calls of its ports that change the
   * world (a send, a write, a sync, a timer, a trace) and before the next one has any effect. Null takes that back.
   */
  crashAfterCalls(index: NodeIndex, calls: number | null, options?: { unsynced?: UnsyncedFate }): void;
  /** Freezes a node without closing its sockets. */
  pause(index: NodeIndex): void;
  resume(index: NodeIndex): void;

  disk(index: NodeIndex): Disk;
  machineClock(index: NodeIndex): MachineClock;
  limits(index: NodeIndex): MachineLimits;
  /** Changes what a machine gives from now on, and to later lives; what is not named stays. @throws RangeError */
  setLimits(index: NodeIndex, change: Partial<MachineLimits>): void;
  /** Virtual time that the step of a node that is in progress has taken so far; 0 outside of one. */
  spentMs(index: NodeIndex): number;

  /** A way for messages beside those between nodes, such as one from clients to a node. @param name of its randomness */
  direction(name: string, quality: LinkQuality, ends: Ends): Direction;

  /** Calls `listener` for everything that living nodes say, at once: it may crash the node that speaks. */
  onTrace(listener: (traced: Traced) => void): void;
  /** Calls `look` when the present event is over. Unlike a timer it draws nothing, so the run stays the same. */
  afterEvent(look: () => void): void;

  run(until: RunUntil): Ended;
  /** As `run`, waiting for `pump` after each event, so that promises settle within the same moment of virtual time. */
  runAsync(until: RunUntil, pump: () => Promise<void> | undefined): Promise<Ended>;

  readonly eventsExecuted: number;
  /** Stands for everything that has happened so far: the same seed and the same actions give the same one. */
  fingerprint(): string;
}

const noSandbox: Sandbox = {
  run: () => ({ outcome: 'host-error', message: 'this world was made without a sandbox' }),
};

export function createWorld(settings: WorldSettings): World {
  const { nodes: size } = settings;
  if (!Number.isInteger(size) || size < 1) {
    throw new RangeError(`A world needs a whole number of nodes, at least 1, not ${size}.`);
  }

  const random = createRandom(settings.seed);
  const fingerprint = new Fingerprint(settings.journal);
  const order = settings.orderSeed === undefined ? null : createRandom(settings.orderSeed);
  const scheduler = new Scheduler((order ?? random).stream('ties'), fingerprint);
  const crypto = (settings.crypto ?? idealCrypto)(random.stream('crypto'), size);
  const transport = { ...usualTransport, ...settings.transport };
  const network = new SimulatedNetwork(
    scheduler,
    random.stream('network'),
    size,
    { ...healthyLink, ...settings.link },
    transport,
    order === null ? null : shuffled(order.stream('peers')),
  );
  const calendarStartMs = settings.calendarStartMs ?? 1_700_000_000_000;
  const sharing = settings.sharesWork ? createSharing() : null;
  const { sandbox = noSandbox } = settings;
  const steps = sharing === null ? sandbox : stepsOnce(sandbox);
  const machines = Array.from({ length: size }, (_, index) => ({
    disk: new Disk(random.stream(`disk ${index}`), fingerprint),
    clock: new MachineClock(scheduler, calendarStartMs),
    limits: checkLimits({ ...idleMachine, ...settings.machine }),
    lives: 0,
    present: null as { readonly life: Incarnation; readonly ports: Ports } | null,
  }));
  const listeners: ((traced: Traced) => void)[] = [];

  const machine = (index: NodeIndex) => {
    const found = machines[index];
    if (found === undefined) {
      throw new RangeError(`There is no node ${index} among ${size}.`);
    }
    return found;
  };

  const emit = (life: Incarnation, event: string, value: Json): void => {
    if (life.mayAct()) {
      fingerprint.traced(life.node, event, value);
      for (const listener of listeners) {
        listener({ atMs: scheduler.nowMs, node: life.node, event, value });
      }
    }
  };

  const begin = (index: NodeIndex): Ports => {
    const { disk, clock, lives, limits } = machine(index);
    const life = new Incarnation(index, scheduler, limits);
    const ports: Ports = {
      clock: nodeClock(clock, life),
      random: random.stream(`node ${index}`).stream(`life ${lives}`),
      network: network.attach(life),
      storage: disk.storage(life),
      crypto: crypto.of(index),
      steps: simulatedSteps(scheduler, life, steps, settings.separatesOwners),
      trace: { emit: (event, value) => emit(life, event, value) },
      ...(sharing === null ? {} : { sharing }),
    };
    machine(index).lives += 1;
    machine(index).present = { life, ports };
    return ports;
  };

  const crash = (index: NodeIndex, { unsynced = 'lost' }: { unsynced?: UnsyncedFate } = {}): void => {
    const { present, disk, clock } = machine(index);
    if (present !== null) {
      fingerprint.action('crash', index);
      machine(index).present = null;
      present.life.end();
      clock.forgetTheDead();
      network.detach(index);
      disk.crash(unsynced);
    }
  };

  const isDue = (untilMs: number | undefined): boolean => {
    const next = scheduler.nextAtMs;
    return next !== undefined && (untilMs === undefined || next <= untilMs);
  };
  const endOf = (untilMs: number | undefined): Ended => {
    if (untilMs !== undefined) {
      scheduler.rest(untilMs);
      return 'time';
    }
    return 'idle';
  };

  return {
    size,
    clock: {
      monotonicMs: () => scheduler.nowMs,
      calendarMs: () => calendarStartMs + scheduler.nowMs,
      after(delayMs, action) {
        const event = scheduler.at(scheduler.nowMs + Math.max(0, delayMs), eventKind.orchestrator, -1, action);
        return {
          cancel() {
            event.cancelled = true;
          },
        };
      },
    },
    random: random.stream('orchestrator'),
    verifier: crypto.verifier,
    signer: (client) => crypto.signer(client),
    network,

    node(index) {
      const { present, lives } = machine(index);
      if (present === null && lives > 0) {
        throw new Error(`Node ${index} has crashed. Begin its next life with restart.`);
      }
      return present === null ? begin(index) : present.ports;
    },
    isAlive: (index) => machine(index).present !== null,

    crash,
    crashAfterCalls(index, calls, options) {
      if (calls !== null && !(Number.isInteger(calls) && calls >= 0)) {
        throw new RangeError(`A node crashes after a whole number of calls, 0 or more, not ${calls}.`);
      }
      machine(index).present?.life.dieAfter(calls, () => crash(index, options));
    },
    restart(index) {
      if (machine(index).present !== null) {
        throw new Error(`Node ${index} is alive. Crash it before it can restart.`);
      }
      fingerprint.action('restart', index);
      return begin(index);
    },
    pause(index) {
      const { present } = machine(index);
      if (present !== null && present.life.pausedSinceMs === null) {
        fingerprint.action('pause', index);
        present.life.pause();
        network.paused(index);
      }
    },
    resume(index) {
      const { present } = machine(index);
      if (present !== null && present.life.pausedSinceMs !== null) {
        fingerprint.action('resume', index);
        present.life.resume();
        network.reconcile(index);
      }
    },

    disk: (index) => machine(index).disk,
    machineClock: (index) => machine(index).clock,
    limits: (index) => machine(index).limits,
    setLimits(index, change) {
      const limits = checkLimits({ ...machine(index).limits, ...change });
      machine(index).limits = limits;
      const { present } = machine(index);
      if (present !== null) {
        present.life.limits = limits;
        network.reconcile(index);
      }
    },
    spentMs: (index) => machine(index).present?.life.spentMs ?? 0,
    direction: (name, quality, ends) =>
      new Direction(scheduler, random.stream(`direction ${name}`), quality, transport, ends),
    onTrace(listener) {
      listeners.push(listener);
    },
    afterEvent: (look) => scheduler.afterwards(look),

    run({ untilMs, until }) {
      while (until === undefined || !until()) {
        if (!isDue(untilMs)) {
          return endOf(untilMs);
        }
        scheduler.step();
      }
      return 'condition';
    },
    async runAsync({ untilMs, until }, pump) {
      await pump();
      while (until === undefined || !until()) {
        if (!isDue(untilMs)) {
          return endOf(untilMs);
        }
        scheduler.step();
        // Only when there is something to wait for: a turn of the platform's loop costs more than an event.
        const settled = pump();
        if (settled !== undefined) {
          await settled;
        }
      }
      return 'condition';
    },

    get eventsExecuted() {
      return scheduler.executed;
    },
    fingerprint: () => fingerprint.toString(),
  };
}
