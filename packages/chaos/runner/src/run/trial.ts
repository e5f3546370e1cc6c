import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import {
  type Blame,
  type Client,
  type Cluster,
  clusterNodesOf,
  type DeployRequest,
  type DirectedLink,
  type Experiment,
  HostWatch,
  type LinkTraffic,
  NeverEnds,
  recordHistory,
  serversOf,
  startTimeoutMs,
  type Target,
  type Terms,
  type Workload,
} from '@qflow/core';
import { hostCommands } from '@qflow/host';
import { disagreement, whyNotServing } from '@qflow/systems';
import { linkNeedsOf } from '../request/quick.ts';
import type { RunRequest } from '../request/request.ts';
import { type Pool, useByTrial } from '../reuse/pool.ts';
import { maskLogs } from './masked-outputs.ts';
import { sustainableRate } from './sustainable-rate.ts';
import { type KeptLogs, keptLogs, saveLogs } from './trial-logs.ts';

/** Longest wait until every node serves, where the target states no times. */
const SERVES_WITHIN_MS = 15_000;

/** The system does not do what was said of it, so that no experiment would show anything. */
export class NotAsDescribed extends Error {
  override readonly name = 'NotAsDescribed';
  logs: KeptLogs | undefined;
  blame: Blame | undefined;
  /** The nodes run and respond, so another environment would not help. */
  isOfRequests = false;
  isHostStarved = false;
}

/** What was found out before anything is harmed. */
export interface Trial {
  readonly nodes: number;
  readonly readyAfterMs: number;
  /** The time that each service took to start, and that of `before`. Empty where the environment does not tell. */
  readonly startsMs: Readonly<Record<string, number>>;
  /** What is strange, and may be right all the same. */
  readonly remark: string | null;
  /** The terms that were measured, for the target of the experiments. */
  readonly terms: Pick<Terms, 'loadShare' | 'restartsWithinMs'>;
  /** The bytes that each link carried during its requests, where they were counted. */
  readonly traffic: readonly LinkTraffic[] | undefined;
  readonly connections: readonly DirectedLink[];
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

type Tried = Pick<RunRequest, 'environment' | 'target' | 'seed' | 'mask' | 'onProcesses'>;

export interface TrialOptions {
  readonly runId: string;
  readonly signal: AbortSignal;
  /** The experiments that are to be ranked by the trial's traffic. None: no traffic is counted. */
  readonly ranked: readonly Experiment[];
  /** The experiments that follow. The first one may get the trial's deployment from the pool. */
  readonly planned: readonly Experiment[];
  readonly pool: Pool | undefined;
  onStep(step: string): void;
  /** Makes the folder for the logs of a trial that failed. */
  logsFolder(): string;
  /** The logs are kept also where the trial succeeds. */
  readonly keepsLogs?: boolean | undefined;
  /** Wraps each client. Such a trial is read by a person, so it sends no bursts to measure the rate. */
  readonly watched?: ((client: Client) => Client) | undefined;
  /** Gets the cluster, with a tap on its calls, once the description has proved right. */
  readonly inspect?: ((cluster: Cluster, signal: AbortSignal) => Promise<void>) | undefined;
}

/**
 * Starts a system once, writes and reads through every node, and ends or keeps it: what is wrong with its description shows in
 * seconds, and once, not in every experiment. It is asked what an experiment asks that fits it. @throws NotAsDescribed
 */
async function trial(
  request: Tried,
  experiment: Pick<Experiment, 'workload' | 'cluster'>,
  options: TrialOptions,
): Promise<Trial> {
  const { environment, target, seed, mask } = request;
  const { runId, signal, pool } = options;
  const [next] = options.planned;
  const kept = next && pool?.open(next);
  const { startsMs, onStart } = timedStarts(options);
  const directory = kept?.directory ?? mkdtempSync(join(tmpdir(), 'qflow-chaos-trial-'));
  const startMs = performance.now();
  const size = target.attached?.nodes ?? target.size ?? experiment.cluster.nodes;
  const deploy = (more = {}) =>
    (kept ?? environment).deploy({
      target,
      size,
      seed,
      runId,
      directory,
      history: recordHistory(() => undefined),
      signal,
      onStart,
      ...(kept && useByTrial(next, request)),
      ...(options.inspect && { tapsCalls: true }),
      ...more,
    });
  /** The undo journal of a deployment that was not ended must stay. */
  let isEnded = false;
  try {
    const cluster = await deployed(deploy, options).catch((thrown) => {
      isEnded = !(thrown instanceof AggregateError);
      throw new NotAsDescribed(thrown instanceof Error ? thrown.message : String(thrown));
    });
    onStart([]);
    let isKept = false;
    const commands = hostCommands({ runId, directory, maskLog: mask.log });
    try {
      const { watched = (client) => client } = options;
      const client: Cluster['client'] = (node) => watched(cluster.client(node));
      const found = await examined({ ...cluster, commands, client }, target, experiment.workload, {
        ...options,
        startMs,
        needsReplication: request.onProcesses !== undefined,
      });
      await options.inspect?.({ ...cluster, commands }, signal);
      if (options.keepsLogs) {
        await maskLogs(directory, mask);
        keptLogs(join(directory, 'logs'), options.logsFolder, [], '');
      }
      isKept = kept !== undefined;
      if (kept) pool?.keep(kept);
      return { ...found, startsMs };
    } catch (thrown) {
      if (thrown instanceof NotAsDescribed && !signal.aborted) {
        thrown.isHostStarved = await isStarved(cluster);
        await saveLogs(cluster, join(directory, 'logs')).catch(() => undefined);
      }
      throw thrown;
    } finally {
      await Promise.all([isKept || cluster.stop(), commands.close()]);
      isEnded = !isKept;
    }
  } catch (thrown) {
    await maskLogs(directory, mask);
    if (thrown instanceof NotAsDescribed && !signal.aborted) {
      const servers = serversOf({ nodes: clusterNodesOf(target, size), services: target.services });
      const logs = join(directory, 'logs');
      const copy = keptLogs(logs, options.logsFolder, servers, thrown.message);
      thrown.logs = copy;
      // The folder of the deployment is about to be removed.
      if (copy) thrown.message = thrown.message.replaceAll(logs, () => copy.folder);
    }
    throw thrown;
  } finally {
    if (isEnded && kept) kept.remove();
    else if (isEnded) rmSync(directory, { recursive: true, force: true });
  }
}

/** Each step ends where the next begins. The last one has no names. */
function timedStarts({ onStep }: TrialOptions) {
  const startsMs: Record<string, number> = {};
  let last = { names: [] as readonly string[], atMs: 0 };
  function onStart(names: readonly string[]): void {
    for (const name of last.names) startsMs[name] = performance.now() - last.atMs;
    last = { names, atMs: performance.now() };
    if (names.length === 0) onStep('sending the first requests');
    else onStep(names[0] === 'before' ? 'running "before"' : `starting ${names.join(', ')}`);
  }
  return { startsMs, onStart };
}

/** Pods get sidecars, which count their traffic, only where a link fault needs them. A cluster may refuse sidecars. */
async function deployed(
  deploy: (more?: Pick<DeployRequest, 'needs'>) => Promise<Cluster>,
  { ranked, signal }: TrialOptions,
): Promise<Cluster> {
  const cluster = await deploy();
  const needs = ranked.flatMap(linkNeedsOf);
  if (cluster.links !== undefined || needs.length === 0) return cluster;
  await cluster.stop();
  return deploy({ needs }).catch((thrown) => (signal.aborted ? Promise.reject(thrown) : deploy()));
}

interface Examination extends TrialOptions {
  readonly startMs: number;
  /** The environment was a guess, and nodes that do not replicate show that it was wrong. */
  readonly needsReplication: boolean;
}

async function examined(
  cluster: Cluster,
  target: Target,
  written: Workload,
  { signal, ranked, planned, watched, startMs, needsReplication }: Examination,
): Promise<Omit<Trial, 'startsMs'>> {
  const { promises, startsWithinMs = 0, timeoutMs = written.timeoutMs } = target;
  const workload = { ...written, timeoutMs };
  const isOfApplication = workload.settle !== undefined && workload.burst === undefined;
  const withinMs = Math.max(SERVES_WITHIN_MS, startsWithinMs) + (promises?.failoverMs ?? 0);
  let blamed: Blame | undefined;
  const blame = (setting: Blame): void => {
    blamed = setting;
  };
  const preflight = { cluster, workload, promises, scope: 'run' as const, withinMs, signal, blame };
  const carried = async () => (ranked.length > 0 ? cluster.links?.traffic?.().catch(() => undefined) : undefined);
  const before = await carried();

  // The preflight of an application waits for its service, and shows the request that fails.
  let hasResponded = false;
  const unserved = isOfApplication ? null : await whyNotServing(preflight, () => (hasResponded = true));
  const readyAfterMs = performance.now() - startMs;
  const problem = unserved ?? (await target.preflight?.(preflight));
  if (typeof problem === 'string')
    throw Object.assign(new NotAsDescribed(problem), {
      blame: blamed,
      isOfRequests: hasResponded || (unserved === null && !isOfApplication),
    });
  const isMeasured =
    watched === undefined && isOfApplication && target.ratePerSecond === undefined && target.attached === undefined;
  // Cases send single requests. A search plans no experiments, and all of its runs have a load.
  const hasLoad = planned.length === 0 || [...planned, ...ranked].some(({ cases }) => cases === undefined);
  const rate = isMeasured && hasLoad ? await sustainableRate(cluster, workload, signal) : null;
  const after = await carried();

  const apart = rate === null ? await disagreement(preflight, needsReplication) : null;
  if (apart !== null && needsReplication) throw new NotAsDescribed(apart);

  const { restartsWithinMs = 0 } = cluster;
  return {
    nodes: cluster.nodes.length,
    readyAfterMs,
    remark:
      rate === null
        ? apart
        : `the application responds slowly, so it gets ${rate} requests a second, not ${workload.ratePerSecond}; "rate" overrides that`,
    terms: {
      ...(restartsWithinMs > startTimeoutMs(target) ? { restartsWithinMs } : {}),
      ...(rate === null ? {} : { loadShare: rate / workload.ratePerSecond }),
    },
    connections: (await cluster.links?.connections?.().catch(() => undefined)) ?? [],
    traffic: before && after?.map((link) => ({ ...link, bytes: link.bytes - bytesOn(link, before) })),
  };
}

const bytesOn = ({ from, to }: LinkTraffic, links: readonly LinkTraffic[]): number =>
  links.find((link) => link.from === from && link.to === to)?.bytes ?? 0;

async function isStarved(cluster: Cluster): Promise<boolean> {
  const host = new HostWatch(cluster);
  await host.read().catch(() => undefined);
  return host.starvation() !== null;
}
