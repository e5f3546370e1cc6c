import type { CaseRun, Trap } from '@qflow/core';
import { type Call, hasData, keyOf } from '../trace/call.ts';
import type { Recorder } from '../trace/recorder.ts';
import { WAITS } from '../trace/waits.ts';
import type { Processes } from './processes.ts';
import type { Profile } from './profile.ts';

/** A way to keep a job from beginning: its workers are paused, or one call is held. */
export type Gate = 'workers' | { readonly point: Call; readonly action: Trap['action'] };

/** The first call of a job that is not to its queue. */
export function firstWorkOf({ callsOfJobs }: Profile): Call | undefined {
  const queue = callsOfJobs.find(({ isBlocking }) => isBlocking)?.dependency;
  const work = callsOfJobs.filter((call) => hasData(call) && !call.isBlocking);
  return work.find(({ dependency }) => dependency !== queue) ?? work[0];
}

/** The calls at which the job of an operation can be held, the earliest first. */
export function gatesOf(profile: Profile): readonly Gate[] {
  const delivery = profile.callsOfJobs.find(({ isBlocking }) => isBlocking);
  const work = firstWorkOf(profile);
  if (delivery === undefined && profile.poll !== undefined) return [{ point: profile.poll, action: 'hold-request' }];
  return [
    ...(delivery === undefined ? [] : [{ point: delivery, action: 'hold' } as const]),
    ...(work === undefined ? [] : [{ point: work, action: 'hold-request' } as const]),
  ];
}

/** Puts the job of one request off, while other requests run. */
export class Deferral {
  readonly #run: CaseRun;
  readonly #recorder: Recorder;
  readonly #processes: Processes;
  #active: { readonly profile: Profile; resume(): Promise<unknown> } | undefined;

  constructor(run: CaseRun, recorder: Recorder, processes: Processes) {
    this.#run = run;
    this.#recorder = recorder;
    this.#processes = processes;
  }

  get isActive(): boolean {
    return this.#active !== undefined;
  }

  /** Whether the job still waits. A second tick of its timer may have passed the gate. */
  get isIntact(): boolean {
    const jobs = this.#active?.profile.jobs.filter(({ isBlocking }) => !isBlocking).map(keyOf);
    return jobs !== undefined && !this.#recorder.trace.some((call) => call.isOfJob && jobs.includes(keyOf(call)));
  }

  /** Sends a request as the first of its trace. Afterwards `isIntact` tells whether its job waits. */
  async send<Result>(gate: Gate, profile: Profile, send: () => Promise<Result>): Promise<Result> {
    const recorder = this.#recorder;
    if (gate === 'workers') {
      this.#active = { profile, resume: await this.#processes.pauseWorkers() };
      return send();
    }
    this.#active = { profile, resume: async () => recorder.tap.park?.(false) };
    const { point, action } = gate;
    // Each node has a timer of its own.
    for (const _ of point.isOfTimer ? recorder.serviceOf(point.from).nodes : []) {
      await recorder.aim(point, action);
      await this.#park(profile);
    }
    if (point.isOfTimer) return send();
    await recorder.aim(point, action);
    const [reply, isParked] = await Promise.all([send(), this.#park(profile)]);
    if (!isParked) await this.resume();
    return reply;
  }

  /** Lets the job go on where the request seems to wait for it. */
  async guard<Result extends object>(request: Promise<Result>): Promise<Result> {
    const active = this.#active;
    if (active === undefined) return request;
    const ended = new AbortController();
    const timeout = this.#run.cluster.clock
      .sleep(WAITS.hold.behindJobMs + 2 * active.profile.tookMs, ended.signal)
      .catch(() => undefined);
    const reply = await Promise.race([request, timeout]).finally(() => ended.abort());
    if (reply === undefined) await this.resume();
    return request;
  }

  async resume(): Promise<void> {
    const active = this.#active;
    this.#active = undefined;
    await active?.resume();
    if (active !== undefined) this.#recorder.touch();
  }

  /** Lets the job run to its end. The other requests may have changed its path, so only silence tells. */
  async finish(): Promise<void> {
    const quietMs = this.#active?.profile.quietMs;
    await this.resume();
    if (quietMs !== undefined) await this.#recorder.rest(quietMs, 'job');
  }

  async #park({ tookMs, quietMs, poll }: Profile): Promise<boolean> {
    const recorder = this.#recorder;
    const dueMs = Math.max(quietMs, poll === undefined ? 0 : recorder.background.periodMs([poll]));
    const isParked =
      (await recorder.until('call', () => recorder.trapped, 2 * tookMs + dueMs + WAITS.job.ms)) && this.isActive;
    if (isParked) await recorder.tap.park?.(true);
    await recorder.tap.release('deliver');
    return isParked && recorder.tap.park !== undefined;
  }
}
