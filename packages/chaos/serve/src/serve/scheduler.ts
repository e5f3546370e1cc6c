import type { Schedule } from '@qflow/runner/schedules';
import { type Due, pickExperiments, Timetable } from '../schedules/timetable.ts';
import { actors } from '../state/audit-log.ts';
import type { Context } from './context.ts';
import { unwritableLog } from './refusal.ts';
import type { RunQueue } from './run-queue.ts';

/** Turns due schedules into runs, and sends the alerts of schedules that a failure has paused. */
export class Scheduler {
  readonly #context: Context;
  readonly #queue: RunQueue;
  readonly #timetable: Timetable;
  readonly #alerting = new Map<string, Promise<void>>();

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
    } else if (store.skips.get(name) !== reason) {
      // Only the first of equal skips is logged, or a long halt would fill the log.
      store.record(actors.server, { event: 'schedule-skipped', schedule: name, reason });
    }
  }

  /** Resolves when each open alert was sent, or has failed. */
  async sendAlerts(): Promise<void> {
    const { store, setup } = this.#context;
    if (!setup.alerts.some(({ on }) => on?.includes('failure') ?? true)) return;
    for (const name of store.unalerted) if (!this.#alerting.has(name)) this.#alerting.set(name, this.#alert(name));
    await Promise.all(this.#alerting.values());
  }

  async #alert(schedule: string): Promise<void> {
    const { store, setup, host } = this.#context;
    const { run = '', at, reason } = store.pauses.get(schedule)!;
    const alert = {
      event: 'failure' as const,
      run,
      experiment: store.runs.get(run)?.experiments.join(', ') ?? '',
      at,
      reason: `the schedule ${schedule} is paused: ${reason}`,
      schedule,
    };
    const { exitCode, error } = await host.startJob({ kind: 'alert', channels: setup.alerts, alert }).ended;
    if (exitCode === 0) store.record(actors.server, { event: 'alert-sent', schedule });
    else store.record(actors.server, { event: 'alert-failed', schedule, reason: error });
    this.#alerting.delete(schedule);
  }
}
