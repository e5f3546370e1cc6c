import type { Json } from '@qflow/checkers';
import { bounded, messageOf, TookTooLong } from '../../cluster/bounded.ts';
import type { RunHealing } from '../../cluster/healing.ts';
import type { HistoryRecorder } from '../../cluster/recorder.ts';
import { serviceIn } from '../../cluster/services.ts';
import { greatestDurationMs, type Schedule } from '../../experiment/schedule.ts';
import { describeFault } from '../../faults/describe.ts';
import type { Proof } from '../../faults/fault.ts';
import type { Progress } from '../../result/reporter.ts';
import type { FaultRecord } from '../../result/result.ts';
import { holdsConnections, untilAcceptQueueIsEmpty } from './accept-queue.ts';
import { armStops, triesOf } from './armed-stop.ts';
import { type Injection, planned, recordOf, sharesLimit } from './injection.ts';
import { lapseWatcher } from './lapse.ts';
import { awaitLogLine } from './log-trigger.ts';
import { type Pace, PacedClock, type Waits } from './pace.ts';
import { seenRunning } from './seen-running.ts';
import { soundProof } from './sound-proof.ts';
import { Victims, type VictimsBounds, type VictimsOptions } from './victims.ts';

type Stage = Extract<Progress, { kind: 'fault' }>['stage'];

export interface InjectorOptions extends VictimsOptions {
  readonly healing: RunHealing;
  readonly history: HistoryRecorder;
  onStage?(description: string, stage: Stage): void;
  /** Milliseconds since the run's start, as the result counts them. */
  sinceStartMs(): number;
  /** Longest start of a node, for which a fault may have to wait. */
  readonly startsWithinMs?: number;
  readonly bounds?: Partial<InjectorBounds>;
}

/** How long each part of an injection may take, in milliseconds, before it counts as failed. */
export interface InjectorBounds extends VictimsBounds {
  readonly armedWithinMs: number;
  readonly injectWithinMs: number;
  readonly proveWithinMs: number;
}

const defaultBounds = (startsWithinMs = 0): InjectorBounds => ({
  selectWithinMs: 5_000,
  roomWithinMs: 15_000 + startsWithinMs,
  armedWithinMs: 10_000,
  injectWithinMs: 15_000 + startsWithinMs,
  proveWithinMs: 10_000,
});

/**
 * Applies a schedule's faults: picks the victims, asks the gate, injects, proves, heals, and writes down each fault event.
 * A fault that throws, hangs or lies is survived: its healing is a scope of the run's own, and runs all the same.
 */
export class FailureInjector {
  readonly #options: InjectorOptions;
  readonly #bounds: InjectorBounds;
  readonly #injections: Injection[] = [];
  /** These may still take effect after their undo has run, so each confirms its own removal. */
  readonly #underWay = new Set<Injection>();
  /** Each settles when its fault is given up, or has had its own time. */
  readonly #following = new Map<Injection, Promise<void>>();
  readonly #victims: Victims;
  #over = false;

  constructor(options: InjectorOptions) {
    this.#options = options;
    this.#bounds = { ...defaultBounds(options.startsWithinMs), ...options.bounds };
    this.#victims = new Victims(options, this.#bounds);
  }

  /** Runs a whole schedule; resolves when every entry is injected or given up. Those that last are healed on their own. */
  async run(schedule: Schedule, signal: AbortSignal, pace?: Pace): Promise<void> {
    const injections = schedule.opportunities.map((opportunity) => {
      return planned(opportunity, this.#options.healing.scope(greatestDurationMs(opportunity, schedule.harmMs)));
    });
    this.#injections.push(...injections);
    const { clock } = this.#options.cluster;
    const startMs = clock.nowNs() / 1e6;
    const paced = pace && new PacedClock(clock, pace);
    const inTurn = injections.toSorted((one, other) => one.opportunity.atMs - other.opportunity.atMs);
    // One waits at a time: each that waits listens for the end of the run.
    for (const injection of inTurn) {
      const earlyMs = startMs + injection.opportunity.atMs - clock.nowNs() / 1e6;
      // Cut short: each that is left says so by itself.
      if (paced !== undefined) await paced.reach(injection.opportunity.atMs, signal).catch(() => undefined);
      else if (earlyMs > 0) await clock.sleep(earlyMs, signal).catch(() => undefined);
      const followed =
        paced?.follow(injection, (waits) => this.#follow(injection, signal, waits)) ?? this.#follow(injection, signal);
      this.#following.set(injection, followed);
      if (!schedule.isOneByOne) continue;
      await followed;
      const next = inTurn[inTurn.indexOf(injection) + 1];
      if (next !== undefined && holdsConnections(injection) && !holdsConnections(next)) {
        await untilAcceptQueueIsEmpty(this.#options.cluster, injection, this.#bounds.roomWithinMs, signal);
      }
    }
    await Promise.all(inTurn.map((injection) => this.#following.get(injection)));
    if (paced !== undefined) await paced.reach(schedule.harmMs, signal).catch(() => undefined);
  }

  /** Heals whatever is not healed yet, for good: nothing can be injected afterwards. Never throws. */
  healAll(): Promise<void> {
    this.#options.healing.close();
    return this.healRound();
  }

  /** Removes all faults that are in force; further ones may follow. Never throws. */
  async healRound(): Promise<void> {
    for (const one of this.#injections) if (one.state === 'injected') one.removalAtMs ??= this.#options.sinceStartMs();
    await this.#options.healing.now();
    await Promise.all(
      this.#injections
        .filter((one) => one.state === 'injected' && !this.#underWay.has(one))
        .map((one) => this.#confirm(one)),
    );
  }

  /** The run is over: what a fault that hung does from now on is not followed any more. */
  end(): void {
    this.#over = true;
  }

  /** Every opportunity, those that were left out too. */
  records(): readonly FaultRecord[] {
    return this.#injections.map((one) => recordOf(one, this.#options.cluster));
  }

  /** Those that were to be injected. */
  usedRecords(): readonly FaultRecord[] {
    return this.#injections
      .filter(({ opportunity }) => opportunity.leftOut === null)
      .map((one) => recordOf(one, this.#options.cluster));
  }

  async #follow(injection: Injection, signal: AbortSignal, waits?: Waits): Promise<void> {
    const { lastsMs, leftOut } = injection.opportunity;
    if (leftOut !== null) return;
    try {
      signal.throwIfAborted();
      await this.#attempt(injection, signal, waits);
      if (waits !== undefined) await waits.forSystem();
      // Its removal would start a node that another fault keeps down.
      const others = injection.opportunity.entry.fault.needs.includes('processes.restart') ? injection.downBy : [];
      const lastsToTheEnd = lastsMs === null || others.some(({ opportunity }) => opportunity.lastsMs === null);
      if (injection.state !== 'injected' || lastsToTheEnd) return;
      await this.#options.cluster.clock.sleep(lastsMs, signal);
      if (waits !== undefined) await waits.forOthers(signal);
      for (const other of others) await this.#following.get(other);
      await this.#heal(injection);
    } catch (thrown) {
      // Cut short from outside: whatever was begun is healed with the whole run.
      if (injection.state === 'planned')
        refuse(injection, signal.aborted ? 'the run was cut short' : messageOf(thrown));
    }
  }

  /** From the choice of victims to the proof. @throws what kept it from being injected */
  async #attempt(injection: Injection, signal: AbortSignal, waits?: Waits): Promise<void> {
    const { cluster } = this.#options;
    const { entry } = injection.opportunity;
    if (entry.onLog !== undefined) {
      injection.loggedBy = await awaitLogLine(cluster, entry.onLog, signal, (node) => this.#victims.isFree(node));
    }
    const orWithinMs = 'when' in entry.starts ? entry.starts.orWithinMs : undefined;
    const tries =
      'when' in entry.starts && orWithinMs === undefined ? triesOf(entry.starts.when, entry.fault.nodes) : 1;
    for (let left = tries; ; left--) {
      injection.victims = await this.#victims.admitted(injection, signal);
      this.#victims.awaits(injection, true);
      waits?.onAdmitted();
      try {
        if ('when' in entry.starts) {
          const withinMs = orWithinMs ?? this.#bounds.armedWithinMs / tries;
          await armStops(
            cluster,
            { victims: injection.victims, scope: injection.stop },
            entry.starts.when,
            withinMs,
            signal,
          );
        }
      } catch (thrown) {
        // Armed for nothing: taken back, so that it does not stop later, unwatched.
        await injection.stop.now();
        const isLate = thrown instanceof TookTooLong && !signal.aborted;
        if (!isLate || orWithinMs === undefined) {
          this.#victims.awaits(injection, false);
          this.#victims.release(injection);
          if (!isLate) throw thrown;
          if (left === 1) throw new TookTooLong(thrown.what, this.#bounds.armedWithinMs);
          continue;
        }
      }
      await this.#inject(injection);
      this.#victims.awaits(injection, false);
      return;
    }
  }

  async #inject(injection: Injection): Promise<void> {
    const { cluster, healing, history, sinceStartMs, onStage } = this.#options;
    const { fault } = injection.opportunity.entry;
    injection.state = 'injected';
    this.#underWay.add(injection);
    injection.injectedAtMs = sinceStartMs();
    onStage?.(describeFault(fault), 'injected');

    const before = history.injectionCount();
    let injecting: Promise<Json> | undefined;
    try {
      const watchForLapse = lapseWatcher(cluster, injection, sinceStartMs);
      const withinMs = this.#bounds.injectWithinMs + (fault.timeoutMs ?? 0);
      const captured = await bounded(cluster.clock, withinMs, `injecting "${fault.name}"`, () => {
        injecting = fault.inject(this.#options.cluster, injection.victims, injection.scope);
        return injecting;
      });
      if (history.injectionCount() === before) throw new Error('it asked nothing of the cluster, so nothing was done');
      injection.captured = captured;
      await goOn(injection);
      await this.#prove(injection, captured);
      if (injection.proof.proved) void watchForLapse(() => this.#over).catch(() => undefined);
    } catch (thrown) {
      injection.proof = { proved: false, reason: `it failed: ${messageOf(thrown)}` };
      onStage?.(describeFault(fault), 'unproved');
      await this.#heal(injection);
      // One that hangs may do its harm later still, after its undo has run.
      if (thrown instanceof TookTooLong) this.#healWhenLate(injection, injecting);
    }
    if (healing.isClosed) {
      // Harm that was under way while the run was healed for good is undone once more.
      await injection.scope.again();
      await this.#confirm(injection);
    }
    this.#underWay.delete(injection);
  }

  async #prove(injection: Injection, captured: Json): Promise<void> {
    const { cluster, history, onStage } = this.#options;
    const { fault } = injection.opportunity.entry;
    const withinMs = this.#bounds.proveWithinMs + (fault.timeoutMs ?? 0);
    const found = await bounded(cluster.clock, withinMs, `proving "${fault.name}"`, () =>
      fault.prove(this.#options.cluster, injection.victims, captured),
    ).catch((thrown): Proof => ({ proved: false, reason: messageOf(thrown) }));

    const proof = soundProof(found);
    injection.proof = proof;
    if (proof.proved) {
      history.faultEvent({
        f: fault.name,
        phase: 'proved',
        value: {
          nodes: injection.harmed,
          tolerated: serviceIn(cluster, injection.victims[0]?.service).tolerance,
          injectedAtMs: injection.injectedAtMs,
          evidence: proof.evidence,
        },
      });
    }
    onStage?.(describeFault(fault), proof.proved ? 'proved' : 'unproved');
  }

  async #heal(injection: Injection): Promise<void> {
    injection.isEnding = true;
    injection.removalAtMs ??= this.#options.sinceStartMs();
    // A node that is harmed while it starts would never be back.
    this.#victims.awaits(injection, true);
    await injection.scope.now();
    await goOn(injection);
    this.#victims.awaits(injection, false);
    await this.#confirm(injection);
    for (const other of this.#injections.filter((one) => sharesLimit(one, injection)))
      await this.#renew(other, injection);
  }

  /** A node has one limit of each kind. The end of one fault has restored it, so the fault that lasts longer sets it again. */
  async #renew(injection: Injection, ended: Injection): Promise<void> {
    const { cluster, healing } = this.#options;
    const { fault } = injection.opportunity.entry;
    const shared = injection.victims.filter((node) => ended.victims.includes(node));
    try {
      await bounded(cluster.clock, this.#bounds.injectWithinMs, `injecting "${fault.name}"`, () =>
        fault.inject(this.#options.cluster, shared, injection.scope),
      );
    } catch (thrown) {
      if (!healing.isClosed) injection.proof = { proved: false, reason: `it ended early: ${messageOf(thrown)}` };
    }
    if (healing.isClosed || injection.isEnding) await injection.scope.again();
  }

  /** Says that an injection is healed, if nothing failed and the kernel sees every victim running. */
  async #confirm(injection: Injection): Promise<void> {
    if (injection.state !== 'injected') return;
    const { history, sinceStartMs, onStage } = this.#options;
    const { fault } = injection.opportunity.entry;
    injection.state = 'healed';
    injection.healedAtMs = sinceStartMs();

    const [failure] = injection.scope.failures();
    injection.healed = failure === undefined ? await this.#seenHealed(injection) : { proved: false, reason: failure };
    // Not before: the next fault at the same node would look like a remainder of this one.
    this.#victims.release(injection);
    if (injection.healed.proved) {
      history.faultEvent({ f: fault.name, phase: 'healed', value: { nodes: injection.harmed } });
      onStage?.(describeFault(fault), 'healed');
    }
  }

  async #seenHealed({ opportunity, victims, captured }: Injection): Promise<FaultRecord['healed']> {
    const { cluster } = this.#options;
    const { fault } = opportunity.entry;
    if (fault.proveHealed === undefined) return seenRunning(cluster, victims, this.#bounds.proveWithinMs);
    // Nothing was captured where the injection failed: what it left is the residue scan's to find.
    if (captured === null) return { proved: false, reason: 'it failed before it could say what it did' };
    try {
      const { proveWithinMs } = this.#bounds;
      return soundProof(
        await bounded(cluster.clock, proveWithinMs, `looking for what "${fault.name}" left`, () =>
          fault.proveHealed!(this.#options.cluster, victims, captured),
        ),
      );
    } catch (thrown) {
      return { proved: false, reason: messageOf(thrown) };
    }
  }

  #healWhenLate(injection: Injection, injecting: Promise<Json> | undefined): void {
    const again = async (): Promise<void> => {
      if (!this.#over) await injection.scope.again();
    };
    injecting?.then(again, again);
  }
}

/** Lets those go on that stopped themselves for a fault of links, and nobody whom another fault holds. */
async function goOn({ opportunity, scope, stop }: Injection): Promise<void> {
  if (stop !== scope && 'when' in opportunity.entry.starts) await stop.now();
}

function refuse(injection: Injection, reason: string): void {
  injection.state = 'refused';
  injection.reason = reason;
  injection.proof = { proved: false, reason };
}
