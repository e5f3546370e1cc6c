import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Json } from '@qflow/checkers';
import {
  type Client,
  type Cluster,
  type ClusterNode,
  type Experiment,
  NeverEnds,
  type Outcome,
  type PlannedOperation,
  recordHistory,
  serversOf,
  type Workload,
} from '@qflow/core';
import { hostCommands } from '@qflow/host';
import { NOT_UNDERSTOOD } from '@qflow/systems';
import type { RunRequest } from '../request/request.ts';
import { maskLogs } from './masked-outputs.ts';
import { sustainableRate } from './sustainable-rate.ts';

/** How long a system may take until it serves through every node, and then until all nodes say the same. */
const bounds = { servesWithinMs: 15_000, agreesWithinMs: 2_000 };
/** An answer that makes no sense at first, while nodes find each other, still makes none after so many times. */
const STRANGE_ANSWERS = 5;

/** The system does not do what was said of it, so that no experiment would show anything. */
export class NotAsDescribed extends Error {
  override readonly name = 'NotAsDescribed';
}

/** What was found out before anything is harmed. */
export interface Trial {
  readonly nodes: number;
  readonly readyAfterMs: number;
  /** What is strange, and may be right all the same. */
  readonly remark: string | null;
  /** In place of a default that would overload the system. */
  readonly ratePerSecond?: number;
}

/** A trial, or nothing where simulated nodes loop for ever: the experiments then fail with the stack. */
export async function guardedTrial(...given: Parameters<typeof trial>): Promise<Trial | undefined> {
  let found: Trial | undefined;
  const run = async (): Promise<void> => {
    found = await trial(...given);
  };
  await (given[0].environment.guard?.(run) ?? run()).catch((thrown) => {
    if (!(thrown instanceof NeverEnds)) throw thrown;
  });
  return found;
}

/**
 * Starts a system once, writes and reads through every node, and ends it: what is wrong with its description shows in
 * seconds, and once, not in every experiment. It is asked what an experiment asks that fits it. @throws NotAsDescribed
 */
export async function trial(
  { environment, target, seed, mask }: Pick<RunRequest, 'environment' | 'target' | 'seed' | 'mask'>,
  { workload: written, cluster: { nodes } }: Pick<Experiment, 'workload' | 'cluster'>,
  runId: string,
  signal: AbortSignal,
): Promise<Trial> {
  const directory = mkdtempSync(join(tmpdir(), 'qflow-chaos-trial-'));
  const startMs = performance.now();
  const size = target.attached?.nodes ?? target.size ?? nodes;
  const { promises, startsWithinMs = 0, timeoutMs = written.timeoutMs } = target;
  const workload = { ...written, timeoutMs };
  const isOfApplication = workload.settle !== undefined && workload.burst === undefined;
  const withinMs = Math.max(bounds.servesWithinMs, startsWithinMs) + (promises?.failoverMs ?? 0);
  const history = recordHistory(() => undefined);
  const cluster = await environment
    .deploy({ target, size, seed, runId, directory, history, signal })
    .catch(async (thrown) => {
      await maskLogs(directory, mask);
      throw new NotAsDescribed(thrown instanceof Error ? thrown.message : String(thrown));
    });
  const commands = hostCommands({ runId, directory });
  try {
    // The preflight of an application waits for its service, and shows the request that fails.
    const waiting = isOfApplication ? [] : serversOf(cluster);
    await Promise.all(waiting.map((node) => serves(cluster, node, workload, withinMs, signal)));
    const readyAfterMs = performance.now() - startMs;
    const problem = await target.preflight?.({
      cluster: { ...cluster, commands },
      workload,
      promises,
      scope: 'run',
      withinMs,
      signal,
    });
    if (typeof problem === 'string') throw new NotAsDescribed(problem);
    const isMeasured = isOfApplication && target.ratePerSecond === undefined && target.attached === undefined;
    const ratePerSecond = isMeasured ? await sustainableRate(cluster, workload, signal) : null;
    if (ratePerSecond !== null) {
      const remark = `the application responds slowly, so it gets ${ratePerSecond} requests a second, not ${workload.ratePerSecond}; "rate" overrides that`;
      return { nodes: size, readyAfterMs, remark, ratePerSecond };
    }
    // Replicas that may lag are compared by the experiments, within the promised time.
    const remark = promises?.consistency === 'eventual' ? null : await disagreement(cluster, workload, signal);
    return { nodes: size, readyAfterMs, remark };
  } finally {
    await Promise.all([cluster.stop(), commands.close()]);
    // Logs of a system that failed are looked at; these are not.
    if (signal.aborted) await maskLogs(directory, mask);
    else rmSync(directory, { recursive: true, force: true });
  }
}

async function serves(
  cluster: Cluster,
  node: ClusterNode,
  workload: Workload,
  withinMs: number,
  signal: AbortSignal,
): Promise<void> {
  const endMs = performance.now() + withinMs;
  const read = workload.finalReads()[0];
  let strange = 0;
  for (let attempt = 1; ; attempt++) {
    const probe = workload.probe(`${node.name}-${attempt}`);
    // Also what it says where there is nothing.
    const outcome = await firstRefused(
      cluster,
      node,
      read === undefined ? [probe] : [read, probe, read],
      workload.timeoutMs,
    );
    if (outcome === null) return;
    signal.throwIfAborted();
    const isStrange = outcome.error.startsWith(NOT_UNDERSTOOD);
    strange += isStrange ? 1 : 0;
    if (strange >= STRANGE_ANSWERS) throw new NotAsDescribed(outcome.error);
    if (performance.now() > endMs) {
      throw new NotAsDescribed(`${node.name} did not serve within ${withinMs / 1000} s: ${outcome.error}`);
    }
    await cluster.clock.sleep(100, signal);
  }
}

/** Asks one after the other, up to what does not succeed. */
async function firstRefused(
  cluster: Cluster,
  node: ClusterNode,
  operations: readonly PlannedOperation[],
  timeoutMs: number,
): Promise<Exclude<Outcome, { readonly type: 'ok' }> | null> {
  for (const operation of operations) {
    const outcome = await askAt(cluster, node, operation, timeoutMs);
    if (outcome.type !== 'ok') return outcome;
  }
  return null;
}

/** Whether nodes go on returning different values when nobody writes any more. */
async function disagreement(cluster: Cluster, workload: Workload, signal: AbortSignal): Promise<string | null> {
  const read = workload.finalReads()[0];
  if (read === undefined) return null;
  const servers = serversOf(cluster);
  const endMs = performance.now() + bounds.agreesWithinMs;
  for (;;) {
    const said = await Promise.all(servers.map((node) => askAt(cluster, node, read, workload.timeoutMs)));
    const values = said.map((outcome) => (outcome.type === 'ok' ? contentOf(outcome.value) : null));
    const other = values.findIndex((value) => value !== values[0]);
    if (other < 0) return null;
    if (performance.now() > endMs) {
      return `${servers[0]!.name} and ${servers[other]!.name} return different values ${bounds.agreesWithinMs / 1000} s after the last write: do they share their data?`;
    }
    await cluster.clock.sleep(50, signal);
  }
}

/** The same for the same, and for a set in whatever order its elements come. */
export const contentOf = (value: Json): string =>
  JSON.stringify(Array.isArray(value) ? value.map((one) => JSON.stringify(one)).sort() : value);

async function askAt(
  cluster: Cluster,
  node: ClusterNode,
  operation: PlannedOperation,
  timeoutMs: number,
): Promise<Outcome> {
  const client: Client = cluster.client(node);
  try {
    return await client.apply(operation, timeoutMs);
  } catch (thrown) {
    return { type: 'info', error: thrown instanceof Error ? thrown.message : String(thrown) };
  } finally {
    client.close();
  }
}
