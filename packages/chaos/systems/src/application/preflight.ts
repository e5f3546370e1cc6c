import { FINAL_READS } from '@qflow/checkers';
import { type Outcome, type PlannedOperation, rehearsal, serversOf, type WorkloadRun } from '@qflow/core';
import type { Preflight } from '../system/read-back.ts';
import { NOT_UNDERSTOOD } from '../system/understood.ts';
import { type Application, readOf, writeOf } from './application.ts';
import { expectationsIn, isMet } from './expectations.ts';
import { WITHIN_MS } from './experiment.ts';
import { invariant } from './invariant.ts';
import { settle } from './settle.ts';

const POLL_MS = 200;
/** A server that is still starting may reject a few requests. */
const MOST_REJECTIONS = 10;

/** Takes one item the whole way. Resolves with the request and response at which it stopped, or null. */
export async function firstItem(application: Application, preflight: Preflight): Promise<string | null> {
  const { cluster, workload, signal, withinMs } = preflight;
  const { write } = application.requests;
  const run = rehearsal(cluster, workload.timeoutMs, signal);
  run.history.phase(FINAL_READS);

  const { key, outcome } = await untilServed(run, () => (write === undefined ? readOf() : writeOf()), withinMs);
  if (outcome.type !== 'ok') {
    const [, lack = ''] = outcome.error.startsWith(NOT_UNDERSTOOD)
      ? (/(, which has nothing for \S+)$/.exec(outcome.error) ?? [])
      : [];
    return `${write === undefined ? 'a read was not served' : 'a write was not acknowledged'}: ${shown(outcome)}${lack}`;
  }
  const problem = await brokenPromise(application, run);
  if (problem !== null || !application.overwrites) return problem;

  const again = await run.apply(serversOf(cluster)[0]!, writeOf(key, 2));
  if (again.type === 'ok') return brokenPromise(application, run);
  const status = Number(again.exchange?.status);
  const createsOnly = status === 409 || (write?.method === 'POST' && status >= 400 && status !== 429);
  if (!createsOnly) return `a second write to a key was not acknowledged: ${shown(again)}`;
  application.overwrites = false;
  return null;
}

async function untilServed({ cluster, apply, signal }: WorkloadRun, next: () => PlannedOperation, withinMs: number) {
  const endNs = cluster.clock.nowNs() + withinMs * 1e6;
  for (let rejections = 0; ; ) {
    const operation = next();
    const outcome = await apply(serversOf(cluster)[0]!, operation);
    if (Number(outcome.exchange?.status) < 500) rejections += 1;
    if (outcome.type === 'ok' || rejections >= MOST_REJECTIONS || cluster.clock.nowNs() >= endNs)
      return { key: operation.key, outcome };
    await cluster.clock.sleep(POLL_MS, signal);
  }
}

async function brokenPromise(application: Application, run: WorkloadRun): Promise<string | null> {
  // A worker may still be starting, so a short bound does not apply yet.
  const withinMs = Math.max(WITHIN_MS, application.requests.promises?.within ?? 0);
  await settle(application, run, run.cluster.clock.nowNs() + withinMs * 1e6);
  const history = run.history.soFar();
  const unmet = expectationsIn(history, application).find((one) => one.write.outcome === 'ok' && !isMet(one));
  if (unmet !== undefined) {
    const { promise, write, attempts, problemIn } = unmet;
    const last = attempts.at(-1);
    const problem = last?.outcome === 'ok' ? problemIn(last) : 'cannot be read';
    const keys =
      promise === 'kept' ? '"write" and "read", whose response must hold the written value' : `promises.${promise}`;
    const trail = `${shown(write.completion)}, then ${shown(last?.completion)}`;
    return `without any fault, an item ${problem} after ${withinMs / 1_000} s: ${trail}. Check ${keys}`;
  }
  const held = application.invariant && invariant().check(history);
  return held === undefined || held.verdict === 'pass'
    ? null
    : `"invariant" does not hold without any fault: ${held.reason}`;
}

const shown = ({ exchange, error }: Pick<Outcome, 'exchange'> & { readonly error?: string } = {}): string =>
  exchange === undefined ? (error ?? 'no request') : `${exchange.request} → ${exchange.response}`;
