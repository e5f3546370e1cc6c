import { onlyReads } from '../../cluster/client.ts';
import { isServed } from '../../workloads/driver.ts';
import type { Stage } from '../stage.ts';
import { isPrompt } from './excuse.ts';
import { SILENCE_MS, serviceByNode } from './node-service.ts';
import { probeRead } from './read-probes.ts';
import { type Request, sentBetween } from './requests.ts';
import type { Demand, Sample } from './sample.ts';
import { SLICE_MS } from './steadiness.ts';
import { tellHoldings } from './tell-holdings.ts';
import { FIRST_WATCHER } from './watch.ts';

const POLL_MS = 100;
const POLLS_PER_RESOURCE_SAMPLE = 10;

type Judge<Found> = (samples: readonly Sample[], nowMs: number, demand: Demand) => Found | null;

/** Judges the requests that are sent from some moment on, whether that moment has just come or lies in the past. */
export class ServiceWatch {
  readonly #stage: Stage;
  readonly #fromNs: number;
  #polls = 0;
  #seenMs = 0;

  constructor(stage: Stage, fromNs: number) {
    this.#stage = stage;
    this.#fromNs = fromNs;
  }

  /** The time that has been judged so far. */
  get seenMs(): number {
    return this.#seenMs;
  }

  /** The requests in that time, with their outcomes as known now. */
  get samples(): readonly Sample[] {
    const toNs = this.#fromNs + this.#seenMs * 1e6;
    return [this.#stage.requests(), this.#stage.readProbes]
      .flatMap((requests) => sentBetween(requests, this.#fromNs, toNs))
      .filter(({ invocation }) => invocation.process < FIRST_WATCHER)
      .map((request) => this.#sampleOf(request));
  }

  /** Goes through the past as if it were being watched, up to `untilMs`. Null if the judge has not decided by then. */
  recall<Found>(judge: Judge<Found>, demand: Demand, untilMs = this.#sinceMs()): Found | null {
    for (;;) {
      this.#seenMs = Math.min(untilMs, this.#seenMs + SLICE_MS);
      const found = judge(this.samples, this.#seenMs, demand);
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
      probeRead(stage);
      this.#probeNodes(demand);
      await stage.cluster.clock.sleep(POLL_MS, stage.cut.signal);
    }
  }

  #sinceMs(timeNs = this.#stage.cluster.clock.nowNs()): number {
    return (timeNs - this.#fromNs) / 1e6;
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
    const atMs = this.#sinceMs(invocation.time);
    // A client that ignores its timeout must not hold up the verdict.
    const overdueMs = atMs + 2 * timeoutMs;
    const isOverdue = this.#sinceMs() > overdueMs;
    return {
      kind: hasKinds ? ownKind : plainKind,
      operation: invocation,
      node,
      isRead: hasKinds && !isReadOnly && onlyReads(invocation),
      atMs,
      endedMs: completion === undefined ? overdueMs : this.#sinceMs(completion.time),
      isPrompt: isPrompt(request, timeoutMs),
      isServed: completion === undefined ? (isOverdue ? false : null) : isServed(completion),
    };
  }

  /** The clients of a node that is not back may all wait for a timeout, or be gone. A fresh client then asks it. */
  #probeNodes(demand: Demand): void {
    const { cluster, experiment, processes, history, readable, openProbes } = this.#stage;
    const { workload } = experiment;
    const { samples } = this;
    for (const { node: name, isRead, backMs, lastFailure } of serviceByNode(samples, demand)) {
      const node = cluster.nodes.find((one) => one.name === name)!;
      const askedMs = samples.findLast((one) => one.node === name && one.isRead === isRead)?.atMs ?? 0;
      const isProbedAnyway = isRead && readable.includes(node);
      if (backMs < Infinity || isProbedAnyway || this.#sinceMs() - askedMs < SILENCE_MS) continue;
      const probe = isRead ? lastFailure!.operation! : workload.probe(`recovery-${history.soFar().events.length}`);
      openProbes.push(processes.applyAt(node, probe, workload.timeoutMs));
    }
  }
}
