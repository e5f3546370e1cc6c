import { type CaseRun, caseEvents } from '@qflow/core';
import type { Application } from '@qflow/systems';
import { type OpenStore, Stores } from '../state/stores.ts';
import { Recorder } from '../trace/recorder.ts';
import { unscheduledIn } from '../trace/unscheduled.ts';
import { Waits } from '../trace/waits.ts';
import { CaseLog } from './case-log.ts';
import { Commands } from './commands.ts';
import { Deferral } from './deferral.ts';
import { INTERNAL_ADVICE, internalErrorIn } from './internal-error.ts';
import { Learnt } from './learnt.ts';
import { OutsideCalls } from './outside-calls.ts';
import { Processes } from './processes.ts';
import { Requester } from './requester.ts';

/** The means of one experiment to observe and to disturb the application. The knowledge about one entry is in its `Sampler`. */
export type Instruments = ReturnType<typeof instrumentsOf>;

/** @param resetServer takes the place of a restart, where the server lives in a test */
export function instrumentsOf(
  run: CaseRun,
  application: Application,
  openStore?: OpenStore,
  resetServer?: () => Promise<void>,
) {
  const { services, requests } = application;
  const [log, waits, learnt] = [new CaseLog(run), new Waits(run), Learnt.in(run)];
  const recorder = new Recorder(run, services, waits);
  const processes = new Processes(run, services, waits, resetServer);
  const deferral = new Deferral(run, recorder, processes);
  const requester = new Requester(run, application, recorder, deferral, learnt);
  const stores = new Stores(application, run.cluster, openStore);
  const outside = new OutsideCalls(run, application);
  recorder.filter.ignored = services.flatMap(({ name, nodes }) => (requests.ignore?.includes(name) ? nodes : []));
  recorder.listeners.add((call) => stores.onCall(call));
  return Object.freeze({
    run,
    application,
    log,
    waits,
    learnt,
    recorder,
    processes,
    deferral,
    requester,
    stores,
    outside,
    commands: new Commands(run, application),
  });
}

/**
 * Listens for timers and workers, and then does the work. It leaves no call held and no connection open, however that ends.
 * @param wasSilent an earlier experiment has listened, and has found none
 */
export async function observing(
  { run, log, waits, recorder, deferral, stores, outside, commands }: Instruments,
  work: () => Promise<void>,
  wasSilent = false,
): Promise<void> {
  try {
    commands.tellUnused(log);
    if (!wasSilent || !(await recorder.isStillSilent())) await recorder.listenWhileIdle();
    await work();
    for (const { what, why } of await unscheduledIn(run.cluster, recorder.filter)) log.leaveOut(what, why);
  } catch (thrown) {
    const internal = internalErrorIn(thrown);
    throw internal === undefined ? thrown : new Error(`${internal}. ${INTERNAL_ADVICE}`);
  } finally {
    const { tap } = recorder;
    await Promise.allSettled([
      commands.kill(),
      deferral.resume(),
      tap.release('deliver'),
      tap.disconnect([]),
      stores.close(),
      outside.warn(),
    ]);
    if (!run.signal.aborted) log.record(caseEvents.waits, waits.sumsMs);
  }
}

export async function openStores({ stores, log }: Instruments): Promise<void> {
  await stores.close();
  for (const [service, why] of await stores.open()) log.leaveOut(`the data of ${service}`, why);
}
