import { type History, isDeed, isNodeEvent, type Json } from '@qflow/checkers';
import { serversOf, type WorkloadRun } from '@qflow/core';
import { type Application, readOf, urlOf } from './application.ts';
import { type Expectation, expectationsIn, isMet } from './expectations.ts';
import { awaitInvariant } from './invariant.ts';

/** How the final reads ended: the value of the node event `settled`. */
export type Settlement = {
  readonly deadlineNs: number;
  /** Items were still coming right when the reads gave up. */
  readonly isProgressing: boolean;
  /** A sound item was read after the last attempt at the others. */
  readonly isServing: boolean;
  readonly starvation: string | null;
};

const SETTLED = 'settled';
const PARALLEL = 8;
/** A pass ends after so many errors in a row: a server that hangs would cost a timeout for each item. */
const MOST_ERRORS = 8;
/** Without progress for so long, an item is stuck and not just last in a queue. */
const quietNs = { usual: 3e9, starved: 8e9 };
const LONGEST_OVERTIME_NS = 60e9;

export function settlementIn({ events }: History): Settlement | undefined {
  return events.filter(isNodeEvent).findLast(({ event }) => event === SETTLED)?.value as Settlement | undefined;
}

/** Reads each item until it keeps its promises, or until the deadline has passed and nothing moves any more. */
export async function settle(application: Application, run: WorkloadRun, deadlineNs: number): Promise<void> {
  const { cluster, history, signal } = run;
  const { clock } = cluster;
  const expectations = (): readonly Expectation[] => expectationsIn(history.soFar(), application);

  const isProgressing = await untilMet(application, run, deadlineNs);
  const counts = expectations().filter((one) => one.promise === 'once' && isMet(one));
  if (counts.length > 0) {
    // A job that a killed process held may be delivered again at any time up to the deadline.
    if (mayRedeliver(application, history.soFar()))
      await clock.sleep(Math.max(0, (deadlineNs - clock.nowNs()) / 1e6), signal);
    await request(application, run, counts);
  }
  const server = serversOf(cluster)[0]!;
  const sound = expectations().find((one) => one.promise === 'kept' && isMet(one));
  const isServing = sound !== undefined && (await run.apply(server, readOf(sound.write.key))).type === 'ok';
  await awaitInvariant(application, run, Math.max(deadlineNs, clock.nowNs() + quietNsOf(run)));

  const value: Json = { deadlineNs, isProgressing, isServing, starvation: run.starvation() } satisfies Settlement;
  history.nodeEvent({ node: server.name, event: SETTLED, value, honest: true, time: clock.nowNs() });
}

const quietNsOf = (run: WorkloadRun): number => (run.starvation() === null ? quietNs.usual : quietNs.starved);

const mayRedeliver = ({ services }: Application, { events }: History): boolean =>
  services.some(({ role }) => role === 'worker') &&
  events.some((event) => isDeed(event) && event.f === 'processes.kill');

/** Resolves with whether it gave up on a system that was still making progress. */
async function untilMet(application: Application, run: WorkloadRun, deadlineNs: number): Promise<boolean> {
  const { clock } = run.cluster;
  const unmet = () => expectationsIn(run.history.soFar(), application).filter((one) => !isMet(one));
  let progressNs = clock.nowNs();
  for (let open = unmet(); ; ) {
    const startNs = clock.nowNs();
    await request(application, run, open);
    const left = unmet();
    if (left.length === 0) return false;
    if (left.length < open.length) progressNs = clock.nowNs();
    if (startNs > Math.max(deadlineNs, progressNs + quietNsOf(run))) return false;
    if (startNs > deadlineNs + LONGEST_OVERTIME_NS) return true;
    open = left;
    await clock.sleep(Math.min(500, 100 + 10 * open.length), run.signal);
  }
}

/** One pass. Promises that the same request shows share it, and the least tried go first. */
async function request(
  application: Application,
  run: WorkloadRun,
  expectations: readonly Expectation[],
): Promise<void> {
  const service = application.requests.promises?.once?.ask?.service;
  const url = service === undefined ? null : await urlOf(application, service, run.cluster);
  const distinct = new Map(expectations.map((one) => [`${one.f} ${one.server} ${one.write.key}`, one]));
  const queue = [...distinct.values()].sort((one, other) => one.attempts.length - other.attempts.length).values();
  let errors = 0;
  const reader = async (): Promise<void> => {
    for (const { f, server, write } of queue) {
      run.signal.throwIfAborted();
      const node = run.cluster.nodes.find(({ name }) => name === server)!;
      const { type } = await run.apply(node, { f, key: write.key!, value: f === 'count' ? url : null });
      errors = type === 'ok' ? 0 : errors + 1;
      if (errors >= MOST_ERRORS) return;
    }
  };
  await Promise.all(Array.from({ length: PARALLEL }, reader));
}
