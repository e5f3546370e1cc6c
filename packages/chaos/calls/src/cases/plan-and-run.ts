import { Masks } from '../effects/masks.ts';
import { callsOf, type Harness, type Reference } from '../harness/harness.ts';
import { IDLE_STORES_EVENT, idleStoresOf } from '../sight/idle-stores.ts';
import { findLateWrites } from '../sight/late-writes.ts';
import { trafficOf } from '../state/dependencies.ts';
import { brief, keyOf, type Point } from '../trace/point.ts';
import { IDLE_MS } from '../trace/recorder.ts';
import { meets } from '../trace/timers.ts';
import type { Case } from './case.ts';
import { NoSuchCase, runCases } from './run-cases.ts';

/** The calls between requests that write, or that look where these requests write. */
function straysOf({ recorder, requester }: Harness, calls: readonly Point[]): readonly Point[] {
  const usual = new Set([...requester.usualCalls, ...calls].map(keyOf));
  return recorder.background.strays.filter((call) => !usual.has(keyOf(call)) && (call.isDurable || meets(call, calls)));
}

/** The first listening lasts a second, so a slower timer shows only between later requests. Resolves with whether it has listened again. */
async function listenForSlowTimers(harness: Harness, plain: Reference): Promise<boolean> {
  const { recorder } = harness;
  const lastMs = Math.max(...straysOf(harness, callsOf(plain)).map(({ startNs }) => startNs / 1e6));
  const leftMs = lastMs + IDLE_MS.withoutPolls - recorder.nowMs;
  if (leftMs <= 0 || harness.run.selection === 'quick') return false;
  if (!harness.hasTimeToPlan('slow timers')) return false;
  await recorder.listenWhileIdle(IDLE_MS.least + leftMs);
  return true;
}

/** Plans the cases of one operation, and runs them. A timer that is found meanwhile leads to a second plan. */
export async function planAndRun(
  harness: Harness,
  plan: () => Promise<{ readonly plain: Reference; readonly cases: readonly Case[] }>,
): Promise<void> {
  const { recorder, requester } = harness;
  const jobsOf = async ({ scenario }: Reference) =>
    (await requester.profileOf(scenario.requests[0]!.operation)).jobs.length;
  let { plain, cases } = await plan();
  let hasListened = false;
  async function planAgain(): Promise<boolean> {
    const { length } = recorder.timers;
    if (!hasListened) hasListened = await listenForSlowTimers(harness, plain);
    if (recorder.timers.length <= length) return false;
    requester.forgetProfiles();
    harness.masks = new Masks(harness.application.requests.ignore);
    ({ plain, cases } = await plan());
    return true;
  }

  await planAgain();
  const [done, jobs] = [cases, await jobsOf(plain)];
  const lack = await runCases(harness, cases).catch((thrown) =>
    thrown instanceof NoSuchCase ? thrown : Promise.reject(thrown),
  );
  await findLateWrites(harness, plain);
  const isServed = typeof harness.run.selection === 'object' && lack === undefined;
  if (!isServed && (await planAgain())) {
    // The first cases have not waited for a job of that timer.
    const areBlind = (await jobsOf(plain)) > jobs;
    await runCases(
      harness,
      cases.filter(({ call, fault }) => areBlind || !done.some((one) => one.call === call && one.fault === fault)),
    );
  } else if (lack !== undefined) throw lack;
  // One operation need not call a database, so this only warns.
  const idle = idleStoresOf(harness.application.services, await trafficOf(harness.run.cluster));
  if (idle.hasNoDatabase) harness.record(IDLE_STORES_EVENT, idle);
  const [stray, ...others] = straysOf(harness, callsOf(plain));
  if (stray !== undefined)
    harness.leaveOut(
      `"${brief(stray)}"${others.length > 0 ? ` and ${others.length} more calls` : ''} in the background`,
      'only the calls that follow each request, or come every 5 s or sooner, are held and failed',
    );
}
