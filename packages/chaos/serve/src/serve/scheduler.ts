import type { Alert } from '@qflow/core';
import type { Schedule } from '@qflow/runner/schedules';
import { type Due, pickExperiments, Timetable } from '../schedules/timetable.ts';
import { actors } from '../state/audit-log.ts';
import type { Context } from './context.ts';
import { unwritableLog } from './refusal.ts';
import type { RunQueue } from './run-queue.ts';

/** The skips of a schedule since the server started. */
interface Skips {
  total: number;
  inARow: number;
  /** The skips in a row that count towards an alert. A run of the server counts once, however long it lasts. */
  strikes: number;
  lastRun?: string | undefined;
}

const MIN_STRIKES = 3;

/** Turns due schedules into runs, and sends the alerts of schedules that a failure has paused or that it keeps skipping. */
export class Scheduler {
  readonly #context: Context;
  readonly #queue: RunQueue;
  readonly #timetable: Timetable;
  readonly #alerting = new Map<string, Promise<void>>();
  readonly #skips = new Map<string, Skips>();
  /** Schedules whose alert about skips is still to be sent, with the reason of the skip. */
  readonly #starved = new Map<string, string>();

  constructor(context: Context, queue: RunQueue) {
    const { setup, store } = context;
    this.#context = context;
    this.#queue = queue;
    this.#timetable = new Timetable(setup.schedules, Date.now(), (name) => store.lastDueMs.get(name) ?? 0);
  }

  /** Null while the schedule is paused. */
  nextOf(schedule: Schedule): number | null {
    return this.#context.store.pauses.has(schedule.name) ? null : this.#timetable.nextOf(schedule);
  }

  skipsOf(name: string): Readonly<Skips> {
    return this.#skips.get(name) ?? { total: 0, inARow: 0, strikes: 0 };
  }

  pause({ name }: Schedule, reason: string, by: string): void {
    const { store } = this.#context;
    if (!store.pauses.has(name)) store.record(by, { event: 'schedule-paused', schedule: name, reason });
  }

  /** @throws Refusal */
  resume({ name }: Schedule, by: string): void {
    const { store } = this.#context;
    if (store.pauses.has(name) && !store.commit(by, { event: 'schedule-resumed', schedule: name }))
      throw unwritableLog();
  }

  startDue(): void {
    for (const due of this.#timetable.takeDue(Date.now())) this.#start(due);
  }

  #start({ schedule, dueMs, isMissed }: Due): void {
    const { store } = this.#context;
    const { name } = schedule;
    if (store.pauses.has(name)) return;
    const reason = isMissed ? 'its time was missed' : this.#queue.whyBusy();
    if (reason === null) {
      const dueAt = new Date(dueMs).toISOString();
      this.#queue.add(pickExperiments(schedule), `schedule ${name}`, { schedule: name, dueAt });
      this.#skips.set(name, { total: this.skipsOf(name).total, inARow: 0, strikes: 0 });
    } else {
      this.#skip(name, reason);
    }
  }

  #skip(name: string, reason: string): void {
    const { store, setup } = this.#context;
    // Only the first of equal skips is logged, or a long halt would fill the log.
    if (store.skips.get(name) !== reason)
      store.record(actors.server, { event: 'schedule-skipped', schedule: name, reason });
    const before = this.skipsOf(name);
    const lastRun = store.unfinished.find(({ status }) => status === 'running')?.id;
    const isStrike = lastRun === undefined || lastRun !== before.lastRun;
    const strikes = before.strikes + Number(isStrike);
    this.#skips.set(name, { total: before.total + 1, inARow: before.inARow + 1, strikes, lastRun });
    // Schedules with the same times take turns, so each may wait for a run of every schedule.
    if (isStrike && strikes === Math.max(MIN_STRIKES, setup.schedules.length + 1)) this.#starved.set(name, reason);
  }

  /** Resolves when each open alert was sent, or has failed. */
  async sendAlerts(): Promise<void> {
    const { store, setup } = this.#context;
    if (!setup.alerts.some(({ on }) => on?.includes('failure') ?? true)) return;
    for (const name of new Set([...store.unalerted, ...this.#starved.keys()])) {
      if (!this.#alerting.has(name)) this.#alerting.set(name, this.#alert(name));
    }
    await Promise.all(this.#alerting.values());
  }

  async #alert(schedule: string): Promise<void> {
    const { store, setup, host } = this.#context;
    const isOfPause = store.unalerted.has(schedule);
    const alert = {
      event: 'failure' as const,
      ...(isOfPause ? this.#pauseOf(schedule) : this.#starvationOf(schedule)),
      schedule,
    };
    this.#starved.delete(schedule);
    const { exitCode, error } = await host.startJob({ kind: 'alert', channels: setup.alerts, alert }).ended;
    this.#alerting.delete(schedule);
    // Either entry would close the alert of a pause that came meanwhile.
    if (!isOfPause && store.unalerted.has(schedule)) return;
    if (exitCode === 0) store.record(actors.server, { event: 'alert-sent', schedule });
    else store.record(actors.server, { event: 'alert-failed', schedule, reason: error });
  }

  #pauseOf(schedule: string): Omit<Alert, 'event'> {
    const { store } = this.#context;
    const { run = '', at, reason } = store.pauses.get(schedule)!;
    const experiment = store.runs.get(run)?.experiments.join(', ') ?? '';
    return { run, experiment, at, reason: `the schedule ${schedule} is paused: ${reason}` };
  }

  #starvationOf(schedule: string): Omit<Alert, 'event'> {
    const reason = `the schedule ${schedule} is skipped again and again: ${this.#starved.get(schedule)}`;
    return { run: '', experiment: '', at: new Date().toISOString(), reason };
  }
}
