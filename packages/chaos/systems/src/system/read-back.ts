import { randomBytes } from 'node:crypto';
import { MISMATCH, type Outcome, type PlannedOperation, type Target } from '@qflow/core';
import { NOT_UNDERSTOOD } from './understood.ts';

export type Preflight = Parameters<NonNullable<Target['preflight']>>[0];

/** An outcome with its request and response, from a client that can show them. */
export type Transcribed = Outcome & { readonly transcript?: string };

/** A strict system gets some time, too: a stale read is a finding for the experiment, and no sign of a wrong description. */
const visibleWithinMs = { linearizable: 3_000, eventual: 20_000 };
/** A system that is still starting may send a few responses that make no sense. */
const MOST_REJECTIONS = 10;
const POLL_MS = 100;

interface Step extends PlannedOperation {
  readonly expects: 'acknowledged' | 'visible' | 'refused';
  /** The finding when the step fails. */
  readonly problem: string;
}

interface Failure {
  readonly reason: string;
  /** `error`: the system may not serve yet; `rejection`: it serves, but not this request; `wrong`: no retry will help. */
  readonly kind: 'error' | 'rejection' | 'wrong';
}

/**
 * Verifies, on keys of its own, that the workload's writes can be read back. Otherwise a slip in the description of a
 * system would look like data loss. Resolves with the reason why they cannot, or null.
 */
export async function readBack(preflight: Preflight): Promise<string | null> {
  const { cluster, workload, withinMs, signal } = preflight;
  if (!['register', 'set'].includes(workload.name)) return null;
  const endNs = cluster.clock.nowNs() + withinMs * 1e6;
  for (let rejections = 0; ; ) {
    // Fresh keys each time: a write with an unknown outcome may still arrive.
    const failure = await firstFailure(stepsFor(preflight, randomBytes(2).toString('hex')), preflight);
    if (failure === null) return null;
    if (failure.kind === 'rejection') rejections += 1;
    if (failure.kind === 'wrong' || rejections >= MOST_REJECTIONS || cluster.clock.nowNs() >= endNs)
      return failure.reason;
    await cluster.clock.sleep(POLL_MS, signal);
  }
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
      return { kind: kindOf(outcome), reason: `${step.problem}: ${evidence}${adviceOn(step, outcome, preflight)}` };
    }
    lastWrite = shown;
  }
  return null;
}

function meets({ expects, value }: Step, outcome: Outcome): boolean {
  if (expects === 'refused') return outcome.type === 'fail';
  return outcome.type === 'ok' && (expects === 'acknowledged' || [outcome.value].flat().includes(value));
}

function kindOf(outcome: Outcome): Failure['kind'] {
  if (outcome.type === 'ok') return 'wrong';
  return outcome.error === MISMATCH || outcome.error.startsWith(NOT_UNDERSTOOD) ? 'rejection' : 'error';
}

async function readUntilVisible(step: Step, preflight: Preflight): Promise<Transcribed> {
  const { cluster, promises: { consistency = 'linearizable', withinMs } = {}, signal } = preflight;
  const waitMs = (consistency === 'eventual' ? withinMs : undefined) ?? visibleWithinMs[consistency];
  const endNs = cluster.clock.nowNs() + waitMs * 1e6;
  for (;;) {
    const isLast = cluster.clock.nowNs() >= endNs;
    const outcome = await send({ ...step, value: null }, preflight);
    if (isLast || meets(step, outcome) || kindOf(outcome) === 'rejection') return outcome;
    await cluster.clock.sleep(POLL_MS, signal);
  }
}

/** Always to the first node: whether nodes share their data is a question for the experiment. */
async function send({ f, key = '', value }: Step, { cluster, workload, signal }: Preflight): Promise<Transcribed> {
  signal.throwIfAborted();
  const client = cluster.client(cluster.nodes[0]!);
  try {
    return await client.apply({ f, key, value }, workload.timeoutMs);
  } catch (thrown) {
    return { type: 'info', error: thrown instanceof Error ? thrown.message : String(thrown) };
  } finally {
    client.close();
  }
}

function show({ f, key }: Step, outcome: Transcribed): string {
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
