import { onlyReads } from '../../cluster/client.ts';
import type { ClusterNode } from '../../cluster/cluster.ts';
import { serversOf } from '../../cluster/services.ts';
import { isServed } from '../../workloads/driver.ts';
import type { Stage } from '../stage.ts';
import { isPrompt } from './excuse.ts';
import { SILENCE_MS, serviceByNode } from './node-service.ts';
import { type Request, requestsSince } from './requests.ts';
import { type Demand, type Sample, SLICE_MS } from './steadiness.ts';
import { tellHoldings } from './tell-holdings.ts';
import { FIRST_WATCHER } from './watch.ts';

const POLL_MS = 100;
const POLLS_PER_RESOURCE_SAMPLE = 10;

/** The `set` workload only writes until its final read, so a register that nobody wrote is read beside it. */
const read = { f: 'read', key: 'r1', value: null };

/** The nodes that serve that read before any fault: the same is expected of them afterwards. */
export async function readableNodes(stage: Stage, workloads: readonly string[]): Promise<readonly ClusterNode[]> {
  const { experiment, cluster } = stage;
  const isNeeded = experiment.terms?.promises !== undefined && experiment.workload.name === 'set';
  if (!isNeeded || !workloads.includes('register')) return [];
  const servers = serversOf(cluster);
  const served = await Promise.all(servers.map(async (node) => (await reads(stage, node)) || reads(stage, node)));
  return servers.filter((_, place) => served[place]);
}

type Judge<Found> = (samples: readonly Sample[], nowMs: number, demand: Demand) => Found | null;

/** Judges the requests that are sent from some moment on, whether that moment has just come or lies in the past. */
export class ServiceWatch {
  readonly #stage: Stage;
  readonly #fromNs: number;
  readonly #requests: () => readonly Request[];
  readonly #readProbes: Sample[] = [];
  readonly #startMs: number;
  #polls = 0;
  #seenMs = 0;

  constructor(stage: Stage, fromNs: number) {
    this.#stage = stage;
    this.#fromNs = fromNs;
    this.#requests = requestsSince(stage.history, fromNs);
    this.#startMs = this.#sinceMs();
  }

  /** The time that has been judged so far. */
  get seenMs(): number {
    return this.#seenMs;
  }

  /** The requests in that time, with their outcomes as known now. */
  get samples(): readonly Sample[] {
    return this.#all().filter(({ atMs }) => atMs <= this.#seenMs);
  }

  /** Goes through the past as if it were being watched, up to `untilMs`. Null if the judge has not decided by then. */
  recall<Found>(judge: Judge<Found>, demand: Demand, untilMs = this.#sinceMs()): Found | null {
    const all = this.#all();
    for (;;) {
      this.#seenMs = Math.min(untilMs, this.#seenMs + SLICE_MS);
      const found = judge(
        all.filter(({ atMs }) => atMs <= this.#seenMs),
        this.#seenMs,
        demand,
      );
      if (found !== null || this.#seenMs >= untilMs) return found;
    }
  }

  /** Goes on to watch until the judge decides. */
  async until<Found>(judge: Judge<Found>, demand: Demand): Promise<Found> {
    const stage = this.#stage;
    const watchesResources =
      stage.phase.name === 'recovery' &&
      stage.experiment.terms?.promises !== undefined &&
      stage.experiment.checks.some(({ reads }) => reads?.includes('resources'));
    for (;;) {
      const found = this.recall(judge, demand);
      if (found !== null) return found;
      if (watchesResources && this.#polls++ % POLLS_PER_RESOURCE_SAMPLE === 0) await tellHoldings(stage);
      this.#probeReads();
      this.#probeWrites(demand);
      await stage.cluster.clock.sleep(POLL_MS, stage.cut.signal);
    }
  }

  #sinceMs(timeNs = this.#stage.cluster.clock.nowNs()): number {
    return (timeNs - this.#fromNs) / 1e6;
  }

  #all(): readonly Sample[] {
    const sent = this.#requests()
      .filter(({ invocation }) => invocation.process < FIRST_WATCHER)
      .map((request) => this.#sampleOf(request));
    // A client that ignores its timeout must not hold up the verdict.
    const overdueMs = 2 * this.#stage.experiment.workload.timeoutMs;
    return [...sent, ...this.#readProbes].map((one) =>
      one.isServed === null && one.atMs + overdueMs < this.#sinceMs()
        ? { ...one, isServed: false, endedMs: one.atMs + overdueMs }
        : one,
    );
  }

  /** A target without promises has one kind of request: the schedule of its workload, as in its baseline. */
  #sampleOf(request: Request): Sample {
    const { invocation, completion } = request;
    const { f, due, node } = invocation;
    const { experiment, load } = this.#stage;
    const { timeoutMs, cycle = 0, isReadOnly = false } = experiment.workload;
    const hasKinds = experiment.terms?.promises !== undefined;
    const ownKind = f === 'read' ? 'reads' : cycle === 0 ? 'writes' : `requests of "${f}"`;
    const plainKind = due !== undefined && !load!.isBesideRate(due) ? 'operations' : null;
    return {
      kind: hasKinds ? ownKind : plainKind,
      f,
      node,
      isRead: hasKinds && !isReadOnly && onlyReads(invocation),
      atMs: this.#sinceMs(invocation.time),
      endedMs: completion && this.#sinceMs(completion.time),
      isPrompt: isPrompt(request, timeoutMs),
      isServed: completion === undefined ? null : isServed(completion),
    };
  }

  #probeReads(): void {
    const { readable, experiment } = this.#stage;
    const { ratePerSecond, timeoutMs } = experiment.workload;
    const probes = this.#readProbes;
    const node = readable[probes.length % readable.length];
    const atMs = this.#sinceMs();
    if (node === undefined || probes.length > ((atMs - this.#startMs) / 1_000) * (ratePerSecond / 2)) return;
    const probe: Sample = { kind: 'reads', f: 'read', node: node.name, isRead: true, atMs, isServed: null };
    probes.push(probe);
    void reads(this.#stage, node).then((isServed) => {
      const endedMs = this.#sinceMs();
      Object.assign(probe, { isServed, endedMs, isPrompt: endedMs - atMs < timeoutMs / 2 });
    });
  }

  /** The clients of a node that is not back may all wait for a timeout, or be gone. A fresh client then asks it. */
  #probeWrites(demand: Demand): void {
    const { cluster, experiment, processes, history } = this.#stage;
    const { workload } = experiment;
    const samples = this.#all();
    for (const { node: name, isRead, backMs } of serviceByNode(samples, demand)) {
      const askedMs = samples.findLast((one) => one.node === name && !one.isRead)?.atMs ?? 0;
      const node = cluster.nodes.find((one) => one.name === name);
      if (isRead || backMs < Infinity || this.#sinceMs() - askedMs < SILENCE_MS || node === undefined) continue;
      const probe = workload.probe(`recovery-${history.soFar().events.length}`);
      this.#stage.openProbes.push(processes.applyAt(node, probe, workload.timeoutMs));
    }
  }
}

/** Kept out of the history, whose checks expect the operations of one workload. */
async function reads({ cluster, experiment }: Stage, node: ClusterNode): Promise<boolean> {
  try {
    const client = cluster.client(node);
    return isServed(await client.apply(read, experiment.workload.timeoutMs).finally(() => client.close()));
  } catch {
    return false;
  }
}
