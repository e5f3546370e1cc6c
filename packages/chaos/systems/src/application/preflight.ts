import { FINAL_READS, type Json, operations } from '@qflow/checkers';
import { type Outcome, REFUSED, rehearsal, serversOf, type WorkloadRun } from '@qflow/core';
import { holesOf } from '../http/request-template.ts';
import { blameOf, isLoginRejected, type Preflight, retry } from '../system/preflight.ts';
import { type Application, newKey, operationNamed, readOf, writeOf } from './application.ts';
import { type Expectation, expectationsIn, isMet, lastServed, wrongField } from './expectations.ts';
import { WITHIN_MS } from './experiment.ts';
import { awaitInvariant, invariant } from './invariant.ts';
import type { ItemOperation } from './operations.ts';
import { settle } from './settle.ts';

/** An update whose value the read of its item does not show in this time is taken for one that it never shows. */
const SHOWS_WITHIN_MS = 3_000;

/** Takes one item of each operation the whole way. Resolves with the request and response at which it stopped, or null. */
export async function firstItems(application: Application, preflight: Preflight): Promise<string | null> {
  // An operation comes after those that it needs, so that a mistake is told where it stands.
  const inOrder = application.operations.toSorted((one, other) => one.chain.length - other.chain.length);
  for (const operation of inOrder) {
    preflight.blame?.({ key: keyOf(operation.name, 'read') });
    const problem = await operation.conventions.tried(() => firstItem(application, operation, preflight));
    if (problem !== null) return operation.name === 'write' ? problem : `operations.${operation.name}: ${problem}`;
  }
  const run = rehearsalOf(preflight);
  if (inOrder.length === 0) {
    const { outcome } = await firstRequest(run, preflight, readOf);
    preflight.blame?.(blameOf(outcome, 'read'));
    if (outcome.type !== 'ok') return notServed('a read was not served', outcome);
  }
  if (application.invariant === undefined) return null;
  preflight.blame?.({ key: application.requests.invariant === undefined ? 'promises.invariant' : 'invariant' });
  await awaitInvariant(application, run, deadlineOf(application, run));
  const held = invariant().check(run.history.soFar());
  return held.verdict === 'pass' ? null : `"invariant" does not hold without any fault: ${held.reason}`;
}

/** The key of a part of an operation. */
function keyOf(name: string, part: string): string {
  if (name !== 'write') return `operations.${name}.${part}`;
  return part === 'write' || part === 'read' ? part : `promises.${part}`;
}

function rehearsalOf({ cluster, workload, signal }: Preflight): WorkloadRun {
  const run = rehearsal(cluster, workload.timeoutMs, signal);
  run.history.phase(FINAL_READS);
  return run;
}

const send = (run: WorkloadRun, request: Parameters<WorkloadRun['apply']>[1]) =>
  run.apply(serversOf(run.cluster)[0]!, request);

/** The application may still be starting. Each attempt has a new key, since one with an unknown outcome may still arrive. */
const firstRequest = (run: WorkloadRun, preflight: Preflight, requestOf: (key: string) => Parameters<typeof send>[1]) =>
  retry(
    preflight,
    async () => {
      const key = newKey();
      return { key, outcome: await send(run, requestOf(key)) };
    },
    ({ outcome }) => {
      if (outcome.type === 'ok') return 'final';
      if (outcome.exchange?.unfilled !== undefined) return 'rejected';
      return Number(outcome.exchange?.status) < 500 || isLoginRejected(outcome) ? 'rejected' : 'unserved';
    },
  );

function notServed(what: string, outcome: Outcome & { readonly error: string }): string {
  const { step = 'login', setting, lacks }: Readonly<Record<string, Json>> = outcome.exchange ?? {};
  if (isLoginRejected(outcome)) return `${outcome.error}. Check "${setting === 'before' ? setting : step}"`;
  return `${what}: ${shown(outcome)}${lacks === undefined ? '' : `, which has nothing for {${lacks}}`}`;
}

async function firstItem(
  application: Application,
  operation: ItemOperation,
  preflight: Preflight,
): Promise<string | null> {
  const { name, chain, subject } = operation;
  const run = rehearsalOf(preflight);
  let { key, outcome } = await firstRequest(run, preflight, (one) => writeOf(one, 1, chain[0]));
  for (let version = 2; version <= chain.length && outcome.type === 'ok'; version++) {
    const problem = await brokenPromise(application, run);
    if (problem !== null) return problem;
    outcome = await send(run, writeOf(key, version, chain[version - 1]));
    // An operation may be there to be refused.
    if (outcome.type !== 'ok' && outcome.error === REFUSED && version === chain.length) return null;
  }
  if (outcome.type !== 'ok') {
    preflight.blame?.(blameOf(outcome, keyOf(name, 'write')));
    return notServed('a write was not acknowledged', outcome);
  }
  if (subject !== name && operation.effect === 'stored' && !operation.conventions.isSettled) {
    const { value } = outcome;
    const shows = (read: Outcome): boolean => read.type === 'ok' && read.value === value;
    const read = () => send(run, readOf(key, name));
    const last = await retry({ ...preflight, withinMs: SHOWS_WITHIN_MS }, read, (one) =>
      shows(one) ? 'final' : 'stale',
    );
    if (!shows(last)) operation.effect = null;
  }
  if (operation.effect === 'gone' && !operation.conventions.isSettled && !namesWholeItem(application, operation)) {
    // A job may delete the item later, so only the whole wait shows that it stays.
    const unmet = await firstUnmet(application, run);
    if (unmet?.promise === 'kept' && lastServed(unmet) !== undefined) operation.effect = null;
  }
  const problem =
    (await brokenPromise(application, run, preflight.blame)) ??
    (await echoIn(operation, run, key)) ??
    (await displacement(application, operation, run, key));
  if (problem !== null || !operation.overwrites) return problem;

  const again = await send(run, writeOf(key, 2));
  if (again.type === 'ok') return brokenPromise(application, run);
  const status = Number(again.exchange?.status);
  // A form shows its error with a 200.
  const isRejected = operation.write.method === 'POST' && (status === 200 || status >= 400) && status !== 429;
  if (again.error !== REFUSED && status !== 409 && !isRejected)
    return `a second write to a key was not acknowledged: ${shown(again)}`;
  operation.overwrites = false;
  return null;
}

/** Whether a request goes to the item's own address. An item that outlives such a deletion is a bug, or is only marked. */
function namesWholeItem(application: Application, { write, read, subject }: ItemOperation): boolean {
  const bare = (path: string): string => path.replace(/\{([^{}.]+)\.[^{}]+\}/g, '{$1}').replace(/\/$/, '');
  const collection = bare(operationNamed(application, subject)!.write.path);
  const addresses = [read!.path, read!.path.split('?')[0]!, `${collection}/{${subject}}`];
  return write.body === undefined && addresses.map(bare).includes(bare(write.path));
}

/** A worker may still be starting, so a short bound does not apply yet. */
const withinMsOf = ({ requests }: Application): number => Math.max(WITHIN_MS, requests.promises?.within ?? 0);
const deadlineOf = (application: Application, run: WorkloadRun): number =>
  run.cluster.clock.nowNs() + withinMsOf(application) * 1e6;

async function firstUnmet(application: Application, run: WorkloadRun): Promise<Expectation | undefined> {
  await settle({ ...application, invariant: undefined }, run, deadlineOf(application, run));
  return expectationsIn(run.history.soFar(), application).find((one) => one.write.outcome === 'ok' && !isMet(one));
}

async function brokenPromise(
  application: Application,
  run: WorkloadRun,
  blame?: Preflight['blame'],
): Promise<string | null> {
  const unmet = await firstUnmet(application, run);
  if (unmet === undefined) return null;
  const { promise, write, attempts, problemIn } = unmet;
  blame?.({ key: keyOf(write.f, promise === 'kept' ? 'read' : promise) });
  const last = attempts.at(-1);
  const problem = last?.outcome === 'ok' ? problemIn(last) : null;
  const ofKept =
    problem?.kind === 'undeleted'
      ? '"read"; if a deleted item is only marked, say how with "becomes"'
      : '"write" and "read", whose response must hold the written value';
  const keys = promise === 'kept' ? ofKept : write.f === 'write' ? `promises.${promise}` : `"${promise}"`;
  const trail = `${shown(write.completion)}, then ${shown(last?.completion)}`;
  return `without any fault, an item ${problem?.text ?? 'cannot be read'} after ${withinMsOf(application) / 1_000} s: ${trail}. Check ${keys}`;
}

/** A read that repeats its query holds the value whatever is stored. So the tool reads an item that nobody has written. */
async function echoIn(
  { name, subject, hasValue, read, becomes }: ItemOperation,
  run: WorkloadRun,
  like: string,
): Promise<string | null> {
  if (subject !== name || !hasValue || read === undefined) return null;
  const fields = operations(run.history.soFar()).findLast(({ f }) => f === name)?.completion?.exchange;
  // A read by an id alone has nothing to repeat.
  if (!holesOf(read).some((hole) => ['key', 'value'].includes(hole) || String(fields?.[hole]).includes(like)))
    return null;
  const outcome = await send(run, { ...readOf(), value: { of: name, like } });
  if (outcome.type !== 'ok' || outcome.value === null) return null;
  // A promise may tell a stored item from an echo.
  if (outcome.exchange?.count === 0 || wrongField(operations(run.history.soFar()).at(-1)!, becomes) !== null)
    return null;
  const remedy =
    'Name the field of the stored value with "valueAt: PATH", or the text of an empty result with "nothing: TEXT"';
  return `the read repeats its query, and so finds a value that was never written: ${shown(outcome)}. ${remedy}`;
}

/** A read that names no item may show only the last write, and each earlier one would then look lost. */
async function displacement(
  application: Application,
  operation: ItemOperation,
  run: WorkloadRun,
  key: string,
): Promise<string | null> {
  const { name, chain, read, needsId } = operation;
  if (read === undefined || chain.length > 1 || needsId.read || holesOf(read).some((hole) => !hole.includes('.')))
    return null;
  await send(run, writeOf(newKey(), 1, name));
  const problem = await brokenPromise(application, run);
  const outcome = await send(run, readOf(key, name));
  if (outcome.type !== 'ok' || outcome.value !== null) return problem;
  return `the read names no item, and a second write has replaced the first in it: ${shown(outcome)}. Name the item by {key} or {${name}.id}`;
}

const shown = ({ exchange, error }: Pick<Outcome, 'exchange'> & { readonly error?: string } = {}): string =>
  exchange === undefined ? (error ?? 'no request') : `${exchange.request} → ${exchange.response}`;
