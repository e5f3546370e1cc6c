import { FINAL_READS, type History, isDeed, isNodeEvent, type Json, type Operation, operations } from '@qflow/checkers';
import { type Look, quietMsOn, serversOf, untilAtRest, type WorkloadRun } from '@qflow/core';
import { fieldsIn, holesOf } from '../http/request-template.ts';
import { type Application, readOf, urlOf } from './application.ts';
import { behindAmong, type Expectation, expectationsIn, isMet } from './expectations.ts';
import { awaitInvariant } from './invariant.ts';

/** How the final reads ended: the value of the node event `settled`. */
export type Settlement = {
  readonly deadlineNs: number;
  /** Items were still coming right when the reads gave up. */
  readonly isProgressing: boolean;
  /** The time without progress in the end. Absent in histories up to 0.2.0. */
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
  const isServing = sound !== undefined && (await run.apply(server, readOf(sound.write.key))).type === 'ok';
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
  events.some((event) => isDeed(event) && event.f === 'processes.kill');

type Wanted = Pick<Expectation, 'f' | 'server' | 'write' | 'attempts'>;

/** The passes over the open items. A queue also holds writes whose outcome is unknown, so these are read too, where they can be. */
function passesOf(application: Application, run: WorkloadRun): () => Promise<Look> {
  const areReadable = fieldsIn('write', holesOf(application.requests.read)).length === 0;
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
      ...(areReadable ? unsure : []).map((write): Wanted => ({ f: 'read', server, write, attempts: [] })),
    ];
    const shown = all.filter(
      ({ phase, outcome, result }) => phase === FINAL_READS && outcome === 'ok' && result !== null,
    );
    return {
      open: open.length,
      states: shown.map(stateOf),
      ...(isBehind && { hiddenWrites: areReadable ? 0 : unsure.length }),
    };
  };
}

/** A count that goes on growing is no progress. */
function stateOf({ f, key, result, invocation, completion }: Operation): string {
  const { fields, count } = completion?.exchange ?? { fields: null, count: null };
  return JSON.stringify([key, invocation.node, f === 'read' && result, fields, Number(count) > 0]);
}

/** Writes with an unknown outcome whose value no read has shown. */
function unseenWrites(all: readonly Operation[]): readonly Operation[] {
  const seen = new Set(all.map(({ f, result }) => f === 'read' && result));
  return all.filter(({ f, outcome, value }) => f === 'write' && outcome === 'info' && !seen.has(value as string));
}

/** One pass. Promises that the same request shows share it, and the least tried go first. */
async function request(application: Application, run: WorkloadRun, expectations: readonly Wanted[]): Promise<void> {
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
