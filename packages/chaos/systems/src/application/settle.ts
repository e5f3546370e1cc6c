import {
  FINAL_READS,
  type History,
  isFaultEvent,
  isNodeEvent,
  type Json,
  type Operation,
  operations,
} from '@qflow/checkers';
import {
  type ClusterNode,
  type Look,
  type PlannedOperation,
  quietMsOn,
  REFUSED,
  serversOf,
  untilAtRest,
  type WorkloadRun,
} from '@qflow/core';
import { type Application, isWrite, operationNamed, readOf, urlOf } from './application.ts';
import { behindAmong, type Expectation, expectationsIn, isMet } from './expectations.ts';
import { awaitInvariant } from './invariant.ts';

/** How the final reads ended: the value of the node event `settled`. */
export type Settlement = {
  readonly deadlineNs: number;
  /** Items were still coming right when the reads gave up. */
  readonly isProgressing: boolean;
  /** The time without progress in the end. */
  readonly quietMs?: number;
  /** A sound item was read after the last attempt at the others. */
  readonly isServing: boolean;
  readonly starvation: string | null;
};

const SETTLED = 'settled';
const PARALLEL = 8;
/** A pass ends after so many errors in a row: a server that hangs would cost a timeout for each item. */
const MOST_ERRORS = 8;

export function settlementIn({ events }: History): Settlement | undefined {
  return events.filter(isNodeEvent).findLast(({ event }) => event === SETTLED)?.value as Settlement | undefined;
}

/** Reads each item until it keeps its promises, or until the deadline has passed and nothing moves any more. */
export async function settle(application: Application, run: WorkloadRun, deadlineNs: number): Promise<void> {
  const { cluster, history, signal } = run;
  const { clock } = cluster;
  const expectations = (): readonly Expectation[] => expectationsIn(history.soFar(), application);

  await finishRetries(application, run);
  const { state, quietMs } = await untilAtRest(run, deadlineNs, passesOf(application, run));
  const counts = expectations().filter((one) => one.promise === 'once' && isMet(one));
  if (counts.length > 0) {
    // A job that a killed process held may be delivered again at any time up to the deadline.
    if (mayRedeliver(application, history.soFar()))
      await clock.sleep(Math.max(0, (deadlineNs - clock.nowNs()) / 1e6), signal);
    await request(application, run, counts);
  }
  const server = serversOf(cluster)[0]!;
  const sound = expectations().find((one) => one.promise === 'kept' && isMet(one));
  const isServing =
    sound !== undefined && (await run.apply(server, readOf(sound.write.key, sound.write.f))).type === 'ok';
  await awaitInvariant(application, run, Math.max(deadlineNs, clock.nowNs() + quietMsOn(run) * 1e6));

  const value: Json = {
    deadlineNs,
    isProgressing: state === 'moving',
    quietMs,
    isServing,
    starvation: run.starvation(),
  } satisfies Settlement;
  history.nodeEvent({ node: server.name, event: SETTLED, value, honest: true, time: clock.nowNs() });
}

const mayRedeliver = ({ services }: Application, { events }: History): boolean =>
  services.some(({ role }) => role === 'worker') &&
  events.some((event) => isFaultEvent(event) && event.f === 'processes.kill');

/** Repeats the retried writes that the load has left unacknowledged. */
async function finishRetries(application: Application, run: WorkloadRun): Promise<void> {
  const retried = operations(run.history.soFar()).filter(({ f }) => operationNamed(application, f)?.isRetried === true);
  const done = new Set(
    retried
      .filter(({ outcome, completion }) => outcome === 'ok' || completion?.error === REFUSED)
      .map(({ value }) => value),
  );
  const open = new Map(
    retried.filter(({ value }) => !done.has(value)).map(({ f, key, value }) => [value, { f, key: key!, value }]),
  );
  await sendAll(
    run,
    [...open.values()].map((write) => [serversOf(run.cluster)[0]!, write]),
  );
}

type Wanted = Pick<Expectation, 'f' | 'server' | 'write' | 'attempts'>;

/** The passes over the open items. A queue also holds writes whose outcome is unknown, so these are read too, where they can be. */
function passesOf(application: Application, run: WorkloadRun): () => Promise<Look> {
  const isReadable = ({ f }: Operation): boolean => {
    const operation = operationNamed(application, f);
    return operation?.effect === 'stored' && !operation.needsId.read;
  };
  const server = serversOf(run.cluster)[0]!.name;
  let wanted: readonly Wanted[] = expectationsIn(run.history.soFar(), application).filter((one) => !isMet(one));
  return async () => {
    await request(application, run, wanted);
    const history = run.history.soFar();
    const expectations = expectationsIn(history, application);
    const open = expectations.filter((one) => !isMet(one));
    const all = operations(history);
    const isBehind = behindAmong(expectations).length > 0;
    const unsure = isBehind ? unseenWrites(all) : [];
    wanted = [
      ...open,
      ...unsure.filter(isReadable).map((write): Wanted => ({ f: 'read', server, write, attempts: [] })),
    ];
    const deleted = expectations.filter(
      (one) => operationNamed(application, one.write.f)?.effect === 'gone' && isMet(one),
    );
    const shown = all.filter(
      (one) => one.phase === FINAL_READS && !isWrite(one) && one.outcome === 'ok' && one.result !== null,
    );
    return {
      open: open.length,
      states: [...shown.map(stateOf), ...deleted.map(({ write, server }) => `${write.key} is gone at ${server}`)],
      ...(isBehind && { hiddenWrites: unsure.filter((write) => !isReadable(write)).length }),
    };
  };
}

/** A count that goes on growing is no progress. */
function stateOf({ f, key, result, invocation, completion }: Operation): string {
  const { fields, count } = completion?.exchange ?? { fields: null, count: null };
  return JSON.stringify([key, invocation.node, f === 'read' && result, fields, Number(count) > 0]);
}

/** Writes with an unknown outcome that no read has shown, and no repetition has settled. */
function unseenWrites(all: readonly Operation[]): readonly Operation[] {
  const seen = new Set(all.map(({ result }) => result));
  return all.filter((one) => isWrite(one) && one.outcome === 'info' && !seen.has(one.value as string));
}

/** One pass. Promises that the same request shows share it, and the least tried go first. */
async function request(application: Application, run: WorkloadRun, expectations: readonly Wanted[]): Promise<void> {
  const urls = new Map<string, string>();
  for (const { name, once } of application.operations) {
    if (once?.ask?.service !== undefined) urls.set(name, await urlOf(application, once.ask.service, run.cluster));
  }
  const distinct = new Map(expectations.map((one) => [`${one.f} ${one.server} ${one.write.key}`, one]));
  const leastTriedFirst = [...distinct.values()].sort((one, other) => one.attempts.length - other.attempts.length);
  await sendAll(
    run,
    leastTriedFirst.map(({ f, server, write }) => {
      const read = readOf(write.key, write.f);
      const count = { ...read, f, value: { of: write.f, url: urls.get(write.f) ?? null } };
      return [run.cluster.nodes.find(({ name }) => name === server)!, f === 'read' ? read : count];
    }),
  );
}

async function sendAll(
  run: WorkloadRun,
  requests: readonly (readonly [ClusterNode, PlannedOperation])[],
): Promise<void> {
  const queue = requests.values();
  let errors = 0;
  const lane = async (): Promise<void> => {
    for (const [node, operation] of queue) {
      run.signal.throwIfAborted();
      errors = (await run.apply(node, operation)).type === 'ok' ? 0 : errors + 1;
      if (errors >= MOST_ERRORS) return;
    }
  };
  await Promise.all(Array.from({ length: PARALLEL }, lane));
}
