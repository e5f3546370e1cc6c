import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Experiment, NeverEnds, recordHistory, startTimeoutMs, type Terms } from '@qflow/core';
import { hostCommands } from '@qflow/host';
import { disagreement, whyNotServing } from '@qflow/systems';
import type { RunRequest } from '../request/request.ts';
import { maskLogs } from './masked-outputs.ts';
import { sustainableRate } from './sustainable-rate.ts';

/** Longest wait until every node serves, where the target states no times. */
const SERVES_WITHIN_MS = 15_000;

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
  /** The terms that were measured, for the target of the experiments. */
  readonly terms: Pick<Terms, 'loadShare' | 'restartsWithinMs'>;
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
  const withinMs = Math.max(SERVES_WITHIN_MS, startsWithinMs) + (promises?.failoverMs ?? 0);
  const history = recordHistory(() => undefined);
  const cluster = await environment
    .deploy({ target, size, seed, runId, directory, history, signal })
    .catch(async (thrown) => {
      await maskLogs(directory, mask);
      throw new NotAsDescribed(thrown instanceof Error ? thrown.message : String(thrown));
    });
  const commands = hostCommands({ runId, directory });
  try {
    const preflight = {
      cluster: { ...cluster, commands },
      workload,
      promises,
      scope: 'run' as const,
      withinMs,
      signal,
    };
    // The preflight of an application waits for its service, and shows the request that fails.
    const unserved = isOfApplication ? null : await whyNotServing(preflight);
    const readyAfterMs = performance.now() - startMs;
    const problem = unserved ?? (await target.preflight?.(preflight));
    if (typeof problem === 'string') throw new NotAsDescribed(problem);
    const isMeasured = isOfApplication && target.ratePerSecond === undefined && target.attached === undefined;
    const ratePerSecond = isMeasured ? await sustainableRate(cluster, workload, signal) : null;
    const { restartsWithinMs = 0 } = cluster;
    const terms = restartsWithinMs > startTimeoutMs(target) ? { restartsWithinMs } : {};
    if (ratePerSecond !== null) {
      const remark = `the application responds slowly, so it gets ${ratePerSecond} requests a second, not ${workload.ratePerSecond}; "rate" overrides that`;
      return {
        nodes: size,
        readyAfterMs,
        remark,
        terms: { ...terms, loadShare: ratePerSecond / workload.ratePerSecond },
      };
    }
    return { nodes: size, readyAfterMs, remark: await disagreement(preflight), terms };
  } finally {
    await Promise.all([cluster.stop(), commands.close()]);
    // Logs of a system that failed are looked at; these are not.
    if (signal.aborted) await maskLogs(directory, mask);
    else rmSync(directory, { recursive: true, force: true });
  }
}
