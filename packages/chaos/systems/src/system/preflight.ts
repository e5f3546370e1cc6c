import { randomBytes } from 'node:crypto';
import type { Json } from '@qflow/checkers';
import {
  ABORTED,
  type Blame,
  type ClusterNode,
  errorAndCauseOf,
  MISMATCH,
  measuredCause,
  type Outcome,
  type PlannedOperation,
  REFUSED,
  serversOf,
  type Target,
  type Workload,
} from '@qflow/core';

export type Preflight = Parameters<NonNullable<Target['preflight']>>[0];

/** An outcome with its request and response, from a client that can show them. */
export type Transcribed = Outcome & { readonly transcript?: string };

/** A strict system gets some time, too: a stale read is a finding for the experiment, and no sign of a wrong description. */
const visibleWithinMs = { linearizable: 3_000, eventual: 20_000 };
/** A system that is still starting may send a few responses that make no sense. */
const MOST_REJECTIONS = 10;
const AGREES_WITHIN_MS = 2_000;
const POLL_MS = 200;

/**
 * The state after one attempt. `final`: another would change nothing; `unserved`: the system may not serve yet;
 * `rejected`: it serves, but not this request; `stale`: it serves old data.
 */
type Progress = 'final' | 'unserved' | 'rejected' | 'stale';

/** The loop of every preflight. Resolves with the result of the last attempt. */
export async function retry<Result>(
  { cluster: { clock }, withinMs, signal }: Preflight,
  attempt: (number: number) => Promise<Result>,
  progressOf: (result: Result) => Progress,
): Promise<Result> {
  const endNs = clock.nowNs() + withinMs * 1e6;
  for (let number = 1, rejections = 0; ; number++) {
    const startNs = clock.nowNs();
    const result = await attempt(number);
    signal.throwIfAborted();
    const progress = progressOf(result);
    if (progress === 'rejected') rejections += 1;
    // Old data is late only in a read that began after the deadline.
    const isLate = (progress === 'stale' ? startNs : clock.nowNs()) >= endNs;
    if (progress === 'final' || isLate || rejections >= MOST_REJECTIONS) return result;
    await clock.sleep(POLL_MS, signal);
  }
}

/** Whether the system has understood a login, and has not let it in. Waiting would not change that. */
export const isLoginRejected = ({ exchange }: Outcome): boolean =>
  Number(exchange?.loginStatus) < 500 && exchange?.loginStatus !== 429;

/** The setting that a failed request is about: a step that came before it, or else `key`. */
export function blameOf({ exchange }: Outcome, key: string): Blame {
  const { setting = key, unfilled, lacks }: Readonly<Record<string, Json>> = exchange ?? {};
  return { key: String(setting), placeholder: (unfilled ?? lacks)?.toString() };
}

type OfWorkload = Preflight & { readonly workload: Pick<Workload, 'finalReads' | 'converges'> };

/**
 * Waits until every server takes a write, and a read before and after it. Resolves with the reason why one does not, or null.
 * @param onRejected is called where a server has responded, and the fault lies with the request
 */
export async function whyNotServing(preflight: OfWorkload, onRejected?: () => void): Promise<string | null> {
  const { cluster, workload, withinMs } = preflight;
  const reads = workload.finalReads().slice(0, 1);
  async function failureAt(node: ClusterNode, attempt: number): Promise<Failure | null> {
    for (const operation of [...reads, workload.probe(`${node.name}-${attempt}`), ...reads]) {
      const outcome = await send(operation, preflight, node);
      if (outcome.type === 'ok' || outcome.error === REFUSED) continue;
      if (outcome.cause === 'not-understood' || isLoginRejected(outcome)) {
        onRejected?.();
        if (isLoginRejected(outcome)) preflight.blame?.(blameOf(outcome, 'login'));
        return { progress: 'rejected', reason: outcome.error };
      }
      const isConflict = [MISMATCH, ABORTED].includes(outcome.error) && outcome.transcript !== undefined;
      return {
        progress: 'unserved',
        reason: `${node.name} did not serve within ${withinMs / 1_000} s: ${outcome.error}${isConflict ? ` (${outcome.transcript})` : ''}`,
      };
    }
    return null;
  }
  const reasons = serversOf(cluster).map((node) => lastReason(preflight, (attempt) => failureAt(node, attempt)));
  return (await Promise.all(reasons)).find((reason) => reason !== null) ?? null;
}

/**
 * A remark where servers go on returning different values after the last write, or null.
 * @param waitsForLag replicas that may lag are compared too, within their promised time. Otherwise that is left to the experiments.
 */
export async function disagreement(preflight: OfWorkload, waitsForLag = false): Promise<string | null> {
  const [read] = preflight.workload.finalReads();
  const { consistency, withinMs: promisedMs = visibleWithinMs.eventual } = preflight.promises ?? {};
  const mayLag = consistency === 'eventual' || preflight.workload.converges === true;
  if (read === undefined || (mayLag && !waitsForLag)) return null;
  const withinMs = mayLag ? promisedMs : AGREES_WITHIN_MS;
  const servers = serversOf(preflight.cluster);
  return lastReason({ ...preflight, withinMs }, async () => {
    const outcomes = await Promise.all(servers.map((node) => send(read, preflight, node)));
    const values = outcomes.map((outcome) => (outcome.type === 'ok' ? contentOf(outcome.value) : null));
    const other = servers.find((_, place) => values[place] !== values[0]);
    if (other === undefined) return null;
    const reason = `${servers[0]!.name} and ${other.name} return different values ${withinMs / 1_000} s after the last write: do they share their data?`;
    return { progress: 'unserved', reason };
  });
}

/** The order of a set's elements does not count, nor the place of a delivered event. */
const contentOf = (value: Json): string =>
  JSON.stringify(Array.isArray(value) ? value.map((one) => JSON.stringify(Object(one).id ?? one)).sort() : value);

const lastReason = async (preflight: Preflight, attempt: (number: number) => Promise<Failure | null>) =>
  (await retry(preflight, attempt, (failure) => failure?.progress ?? 'final'))?.reason ?? null;

interface Step extends PlannedOperation {
  readonly key: string;
  readonly expects: 'acknowledged' | 'visible' | 'refused';
  /** The finding when the step fails. */
  readonly problem: string;
}

interface Failure {
  readonly reason: string;
  readonly progress: Progress;
}

/**
 * Verifies, on keys of its own, that the workload's writes can be read back. Otherwise a slip in the description of a
 * system would look like data loss. Resolves with the reason why they cannot, or null.
 */
export async function readBack(preflight: Preflight): Promise<string | null> {
  if (preflight.workload.converges === true) return preflight.scope === 'run' ? readProbeBack(preflight) : null;
  if (!['register', 'set'].includes(preflight.workload.name)) return null;
  // Fresh keys each time: a write with an unknown outcome may still arrive.
  return lastReason(preflight, () => firstFailure(stepsFor(preflight, randomBytes(2).toString('hex')), preflight));
}

/** Only the trial does this, since the checks of an experiment would not know who wrote the probe. */
async function readProbeBack(preflight: Preflight): Promise<string | null> {
  const { workload, promises } = preflight;
  const [read] = workload.finalReads?.().filter(({ f }) => f !== 'read') ?? [];
  const probe = workload.probe('read-back');
  if (read === undefined || probe.f === 'write') return null;
  const written = await send(probe, preflight);
  if (written.type !== 'ok') return `"${probe.f}" was not acknowledged: ${written.transcript ?? written.error}`;
  // An event comes with its place, and content is compared by the client.
  const showsProbe = (outcome: Outcome): boolean =>
    outcome.type === 'ok' &&
    [outcome.value].flat().some((one) => [probe.value, 'right'].includes(Object(one).id ?? one));
  const last = await retry(
    { ...preflight, withinMs: promises?.withinMs ?? visibleWithinMs.eventual },
    () => send(read, preflight),
    (outcome) => (showsProbe(outcome) || progressOf(outcome) === 'rejected' ? 'final' : 'stale'),
  );
  const steps = [show(probe, written), show(read, last)];
  return showsProbe(last) ? null : `a written value was not read back: ${steps.join(', then ')}`;
}

function stepsFor({ workload, scope }: Preflight, mark: string): readonly Step[] {
  const { f, key: suffix } = workload.probe(mark);
  const {
    keys,
    valueBytes = 0,
    mix,
  } = (workload.options ?? {}) as { keys?: number; valueBytes?: number; mix?: { cas: number } };
  const value = (number: number): string => `check${number}`.padEnd(scope === 'run' ? 0 : valueBytes, '.');
  const [key, otherKey] = [`${mark}a-${suffix}`, `${mark}b-${suffix}`];
  const write = (to: string, number: number, problem: string): Step => ({
    f,
    key: to,
    value: value(number),
    expects: 'acknowledged',
    problem,
  });
  const read = (number: number, problem: string): Step => ({
    f: 'read',
    key,
    value: value(number),
    expects: 'visible',
    problem,
  });
  const cas = (from: string | null, expects: Step['expects'], problem: string): Step => ({
    f: 'cas',
    key,
    value: [from, value(4)],
    expects,
    problem,
  });

  const steps = [write(key, 1, 'a write was not acknowledged'), read(1, 'a written value was not read back')];
  if (keys !== 1) {
    steps.push(write(otherKey, 2, 'a write was not acknowledged'), read(1, 'a write to one key changed another'));
  }
  if (scope === 'run' || f !== 'write') return steps;
  steps.push(write(key, 3, 'an overwrite was not acknowledged'), read(3, 'an overwritten value was not read back'));
  if (!mix?.cas) return steps;
  return [
    ...steps,
    cas(value(0), 'refused', 'a cas that expected another value was not refused'),
    cas(null, 'refused', 'a cas that expected no value was not refused'),
    cas(value(3), 'acknowledged', 'a cas that expected the current value was not acknowledged'),
    read(4, 'the value of a cas was not read back'),
  ];
}

async function firstFailure(steps: readonly Step[], preflight: Preflight): Promise<Failure | null> {
  let lastWrite = '';
  for (const step of steps) {
    const isRead = step.expects === 'visible';
    const outcome = await (isRead ? readUntilVisible(step, preflight) : send(step, preflight));
    const shown = show(step, outcome);
    if (!meets(step, outcome)) {
      const evidence = isRead ? `${lastWrite}, then ${shown}` : shown;
      return {
        progress: progressOf(outcome),
        reason: `${step.problem}: ${evidence}${adviceOn(step, outcome, preflight)}`,
      };
    }
    lastWrite = shown;
  }
  return null;
}

function meets({ expects, value }: Step, outcome: Outcome): boolean {
  if (expects === 'refused') return outcome.type === 'fail';
  return outcome.type === 'ok' && (expects === 'acknowledged' || [outcome.value].flat().includes(value));
}

function progressOf(outcome: Outcome): Progress {
  if (outcome.type === 'ok') return 'final';
  const isRejected = [MISMATCH, REFUSED].includes(outcome.error) || outcome.cause === 'not-understood';
  return isRejected || isLoginRejected(outcome) ? 'rejected' : 'unserved';
}

function readUntilVisible(step: Step, preflight: Preflight): Promise<Transcribed> {
  const { consistency = 'linearizable', withinMs } = preflight.promises ?? {};
  const waitMs = (consistency === 'eventual' ? withinMs : undefined) ?? visibleWithinMs[consistency];
  return retry(
    { ...preflight, withinMs: waitMs },
    () => send({ f: step.f, key: step.key, value: null }, preflight),
    (outcome) => (meets(step, outcome) || progressOf(outcome) === 'rejected' ? 'final' : 'stale'),
  );
}

/** The read-back uses the first node alone: whether nodes share their data is a question for the experiment. */
export async function send(
  { f, key, value }: PlannedOperation,
  { cluster, workload, signal }: Preflight,
  node = cluster.nodes[0]!,
): Promise<Transcribed> {
  signal.throwIfAborted();
  const client = cluster.client(node);
  try {
    const outcome = await client.apply({ f, ...(key === undefined ? {} : { key }), value }, workload.timeoutMs);
    return outcome.type === 'ok' ? outcome : { ...outcome, cause: measuredCause(outcome, 0, workload.timeoutMs) };
  } catch (thrown) {
    return { type: 'info', ...errorAndCauseOf(thrown) };
  } finally {
    client.close();
  }
}

function show({ f, key = 'a value' }: PlannedOperation, outcome: Transcribed): string {
  if (outcome.transcript !== undefined) return outcome.transcript;
  if (outcome.type !== 'ok') return `${f} of ${key} failed: ${outcome.error}`;
  return `${f} of ${key} returned ${JSON.stringify(outcome.value ?? null).slice(0, 80)}`;
}

function adviceOn({ expects }: Step, outcome: Transcribed, { promises }: Preflight): string {
  if (expects === 'refused' && outcome.transcript !== undefined) {
    return '. Check "cas"; if that response is a refusal, say "mismatch: TEXT"';
  }
  if (expects !== 'visible' || outcome.type !== 'ok') return '';
  const remedy = promises?.consistency === 'eventual' ? 'raise promises.within' : 'set promises.consistency: eventual';
  return `. Check "read" and "write"; if writes show late, ${remedy}`;
}
