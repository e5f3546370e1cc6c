import { type CaseRun, type ClusterNode, caseEvents } from '@qflow/core';
import type { Application } from '@qflow/systems';
import type { HttpResponse } from '../http/message.ts';
import { type OpenStore, Stores } from '../state/stores.ts';
import { type PausedTest, Recorder } from '../trace/recorder.ts';
import { unscheduledIn } from '../trace/unscheduled.ts';
import { WAITS, Waits } from '../trace/waits.ts';
import { CaseLog } from './case-log.ts';
import { Commands } from './commands.ts';
import { Deferral } from './deferral.ts';
import type { TracedEvent } from './entry.ts';
import { asAdvice } from './internal-error.ts';
import { Learnt } from './learnt.ts';
import { OutsideCalls } from './outside-calls.ts';
import { Processes } from './processes.ts';
import { Requester } from './requester.ts';

// The instruments observe and disturb an application, and know nothing of cases or findings.
//
// When a request runs `update cards set balance = 40`, `trace/` records that call from the proxy, and `state/` reads the changed row from
// the store. `effects/` turns the row into a fact that can be compared with other runs, and `rewind/` puts the store back. `harness/` sends
// entries and takes such runs. `visibility/` finds the writes that none of these could see. `code/` maps a call to its source line,
// `changes/` a diff to the endpoints that it touches, and `http/` replays a request.

/** The means of one experiment to observe and to disturb the application. The knowledge about one entry is in its `Sampler`. */
export type Instruments = ReturnType<typeof instrumentsOf>;

/** A request has used a mock, a mailbox or a queue of the tests, where production would call another service. */
export interface MockedCall {
  readonly name: string;
  /** On the run's clock, as the times of calls are. */
  readonly timeNs: number;
}

/** A server that lives in a test. It can tell and undo more than a process of its own. */
export interface Sandbox extends PausedTest {
  /** Each rewind gives a fresh copy of all its memory, so nothing outlasts a case. */
  readonly forks: boolean;
  /** Takes the place of a restart of processes. */
  restart(): Promise<void>;
  /** Whether it has refused a new connection since the last rewind. That refusal then leaves no entry untested. */
  dropRefusals?(): boolean;
  /** Surrounds each request, since its response may tell that no work is left. */
  during(send: () => Promise<HttpResponse | 'timeout' | 'broken'>): ReturnType<typeof send>;
  /** Since the last rewind. */
  readonly events?: readonly TracedEvent[];
  /** The uses of mocks between the two rewinds around this time. */
  mockedCallsAround?(timeNs: number): readonly MockedCall[];
  /** The latest requests have met this refusal without a fault, so it spoils no later case. */
  takeRefusal?(): object | undefined;
  whyNoSecondProcess?(): string | undefined;
  /** The server in a process that shares no memory with the first. It lasts until the next rewind. */
  secondProcess?(): ClusterNode;
}

/** The time that a line of the application may take to reach its log. A fork reports each error before it responds. */
export const logDelayMsOf = ({ sandbox }: { readonly sandbox: Sandbox | undefined }): number =>
  sandbox?.forks && sandbox.isAlone ? 0 : WAITS.log.ms;

/** @param log is shared by the workers of a run */
export function instrumentsOf(
  run: CaseRun,
  application: Application,
  openStore?: OpenStore,
  sandbox?: Sandbox,
  log = new CaseLog(run),
) {
  const { services, requests } = application;
  const waits = new Waits(run);
  const learnt = Learnt.in(run);
  const recorder = new Recorder(run, services, waits, sandbox);
  const processes = new Processes(run, services, waits, sandbox && (() => sandbox.restart()));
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
    sandbox,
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
    asAdvice(thrown);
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
