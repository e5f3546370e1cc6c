import { FINAL_READS, type Json, operations } from '@qflow/checkers';
import { type Outcome, REFUSED, rehearsal, serversOf, type WorkloadRun } from '@qflow/core';
import { isLoginRejected, type Preflight, retry } from '../system/preflight.ts';
import { type Application, readOf, writeOf } from './application.ts';
import { expectationsIn, isMet, wrongField } from './expectations.ts';
import { WITHIN_MS } from './experiment.ts';
import { invariant } from './invariant.ts';
import { settle } from './settle.ts';

/** Takes one item the whole way. Resolves with the request and response at which it stopped, or null. */
export async function firstItem(application: Application, preflight: Preflight): Promise<string | null> {
  const { cluster, workload, signal } = preflight;
  const { write } = application.requests;
  const run = rehearsal(cluster, workload.timeoutMs, signal);
  run.history.phase(FINAL_READS);

  const { key, outcome } = await retry(
    preflight,
    async () => {
      const operation = write === undefined ? readOf() : writeOf();
      return { key: operation.key, outcome: await run.apply(serversOf(cluster)[0]!, operation) };
    },
    ({ outcome }) => {
      if (outcome.type === 'ok') return 'final';
      return Number(outcome.exchange?.status) < 500 || isLoginRejected(outcome) ? 'rejected' : 'unserved';
    },
  );
  if (outcome.type !== 'ok') {
    if (isLoginRejected(outcome)) return `${outcome.error}. Check "login"`;
    const lack = outcome.exchange?.lacks === undefined ? '' : `, which has nothing for {${outcome.exchange.lacks}}`;
    return `${write === undefined ? 'a read was not served' : 'a write was not acknowledged'}: ${shown(outcome)}${lack}`;
  }
  const problem = (await brokenPromise(application, run)) ?? (await echoIn(application, run, key));
  if (problem !== null || !application.overwrites) return problem;

  const again = await run.apply(serversOf(cluster)[0]!, writeOf(key, 2));
  if (again.type === 'ok') return brokenPromise(application, run);
  const status = Number(again.exchange?.status);
  const createsOnly =
    again.error === REFUSED || status === 409 || (write?.method === 'POST' && status >= 400 && status !== 429);
  if (!createsOnly) return `a second write to a key was not acknowledged: ${shown(again)}`;
  application.overwrites = false;
  return null;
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
    const problem = last?.outcome === 'ok' ? problemIn(last)?.text : 'cannot be read';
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

/** A read that repeats its query holds the value whatever is stored. So the tool reads an item that nobody has written. */
async function echoIn({ requests }: Application, run: WorkloadRun, writtenKey: string): Promise<string | null> {
  if (requests.write === undefined) return null;
  const outcome = await run.apply(serversOf(run.cluster)[0]!, { ...readOf(), value: writtenKey });
  if (outcome.type !== 'ok' || outcome.value === null) return null;
  // A promise may tell a stored item from an echo.
  const becomes = (requests.promises?.becomes ?? {}) as Json;
  if (outcome.exchange?.count === 0 || wrongField(operations(run.history.soFar()).at(-1)!, becomes) !== null)
    return null;
  const remedy =
    'Name the field of the stored value with "valueAt: PATH", or the text of an empty result with "nothing: TEXT"';
  return `the read repeats its query, and so finds a value that was never written: ${shown(outcome)}. ${remedy}`;
}

const shown = ({ exchange, error }: Pick<Outcome, 'exchange'> & { readonly error?: string } = {}): string =>
  exchange === undefined ? (error ?? 'no request') : `${exchange.request} → ${exchange.response}`;
