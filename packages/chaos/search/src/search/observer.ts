import { type HistoryEvent, isNodeEvent, isOperation } from '@qflow/checkers';
import { type Cluster, type ClusterNode, type ExperimentPlace, leaderOf, logsOf } from '@qflow/core';
import type { Mask } from '@qflow/runner/secrets';
import { templateOf } from './template.ts';

/** Something that any program shows of itself. */
export interface Signal {
  readonly timeNs: number;
  readonly kind: 'log' | 'log-order' | 'outcome' | 'leader' | 'disk' | 'exit';
  readonly text: string;
}

const POLL_MS = 500;
const MOST_LINES = 20_000;

/** Collects the signals of one run. It only reads, and its failures cost no verdict. */
export class Observer {
  readonly signals: Signal[] = [];
  readonly #mask: Mask;
  readonly #diskCalls = new Map<string, number>();
  #leader: string | undefined;

  constructor(mask: Mask) {
    this.#mask = mask;
  }

  /** The members to add to the experiment's place. */
  readonly place: Pick<ExperimentPlace, 'historyEvent' | 'watch'> = {
    historyEvent: (event) => this.#onEvent(event),
    watch: (cluster) => {
      const stop = new AbortController();
      this.#poll(cluster, stop.signal).catch(() => undefined);
      return async () => {
        stop.abort();
        await this.#readLogs(cluster);
      };
    },
  };

  #templateOf(text: string): string | null {
    return templateOf(this.#mask.text(text));
  }

  #onEvent(event: HistoryEvent): void {
    if (isOperation(event) && event.type !== 'invoke') {
      const error = event.error === undefined ? null : this.#templateOf(event.error);
      this.signals.push({ timeNs: event.time, kind: 'outcome', text: `${event.f} ${event.type} ${error ?? ''}` });
    } else if (isNodeEvent(event) && event.event === 'process-exited') {
      this.signals.push({ timeNs: event.time, kind: 'exit', text: event.node.replace(/\d+$/, '') });
    }
  }

  async #poll(cluster: Cluster, signal: AbortSignal): Promise<void> {
    for (;;) {
      await cluster.clock.sleep(POLL_MS, signal);
      // A node has no disk to read while it is on a plain one, or without power.
      for (const node of cluster.nodes) await this.#readDisk(cluster, node).catch(() => undefined);
      if (cluster.nodes.length > 1 && !signal.aborted) await this.#readLeader(cluster);
    }
  }

  async #readLeader(cluster: Cluster): Promise<void> {
    const observations = await cluster.observe(POLL_MS);
    const leader = leaderOf(observations);
    const named = new Set(observations.flatMap((one) => one.leader ?? [])).size;
    const change = leader === undefined ? 'none' : leader === this.#leader ? 'same' : 'new';
    this.signals.push({ timeNs: cluster.clock.nowNs(), kind: 'leader', text: `${change}, ${named} named` });
    this.#leader = leader ?? this.#leader;
  }

  async #readDisk({ volumes, clock }: Cluster, node: ClusterNode): Promise<void> {
    for (const { id, operation, files, count } of (await volumes?.activity(node))?.steps ?? []) {
      const key = `${node.name} ${id}`;
      if (this.#diskCalls.get(key) === count) continue;
      this.#diskCalls.set(key, count);
      this.signals.push({ timeNs: clock.nowNs(), kind: 'disk', text: `${operation} ${this.#mask.text(files)}` });
    }
  }

  /** The order of two lines tells a restart in the middle of a task from one after it. */
  async #readLogs(cluster: Cluster): Promise<void> {
    for (const lines of (await logsOf(cluster)).values()) {
      let previous = '';
      for (const { timeNs, text: line } of lines.slice(-MOST_LINES)) {
        const text = this.#templateOf(line);
        if (text === null) continue;
        this.signals.push({ timeNs, kind: 'log', text }, { timeNs, kind: 'log-order', text: `${previous}\n${text}` });
        previous = text;
      }
    }
  }
}
