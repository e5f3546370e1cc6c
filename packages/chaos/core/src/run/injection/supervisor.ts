import { type History, isNodeEvent, type NodeEvent } from '@qflow/checkers';
import type { Cluster, ClusterNode } from '../../cluster/cluster.ts';
import type { ProcessControl } from '../../cluster/controls.ts';
import type { Journal } from '../../cluster/journal.ts';
import { NodeDidNotStart } from '../../cluster/starting.ts';
import type { Target } from '../../cluster/target.ts';
import type { Lifted, Undo } from '../../cluster/undo.ts';
import { CallMeter } from './call-meter.ts';
import { Downtime } from './downtime.ts';

/** A node that exited by itself. `how` has the exit code and the end of its output. */
export interface UnexpectedExit {
  readonly event: NodeEvent;
  readonly how: string;
}

interface SupervisorOptions {
  readonly target: Pick<Target, 'attached' | 'startsWithinMs' | 'restartsWithinMs'>;
  onFailedRestart(error: NodeDidNotStart): void;
}

/** Knows which nodes the run has taken down, and so tells the effects of faults from the failures of nodes. */
export class Supervisor {
  readonly downtime: Downtime;
  readonly meter: CallMeter;
  readonly #cluster: Cluster;
  readonly #options: SupervisorOptions;
  /** Times in which a fault means a node to end: from the registration of its restart until that restart. */
  readonly #planned: { readonly node: string; readonly fromNs: number; toNs: number }[] = [];
  readonly #failedRestarts = new Map<string, NodeDidNotStart>();
  /** Nodes whose start is in progress. */
  readonly #starting = new Set<string>();
  readonly #revivals = new Map<string, Promise<boolean>>();
  /** The nodes that have failed to restart within `excusingRestarts`. */
  readonly #excused = new Set<string>();
  #isExcusing = false;

  constructor(cluster: Cluster, options: SupervisorOptions) {
    this.#cluster = cluster;
    this.#options = options;
    this.downtime = new Downtime(cluster);
    this.meter = new CallMeter(cluster);
  }

  /** Members to use in place of the cluster's own. A simulation gets none, since each further `await` changes its replay. */
  members(): Partial<Cluster> {
    const cluster = this.#cluster;
    if (cluster.processes === undefined || cluster.fingerprint !== undefined) return {};
    return {
      processes: this.#watched(cluster.processes),
      client: (node) => this.downtime.watched(cluster.client(node)),
      observe: (withinMs) => this.meter.observe(withinMs),
      undo: (undo, lifted) => this.#undo(undo, lifted),
    };
  }

  /** The journal, read along for planned restarts. The watchdog's deadlines grow by slow starts, behind which undos queue. */
  journal(journal: Journal): Journal {
    const { clock, nodes } = this.#cluster;
    const { target } = this.#options;
    const startsMs = (target.restartsWithinMs ?? target.startsWithinMs ?? 0) * nodes.length;
    return {
      write: (entry) => {
        if (entry.entry !== 'registered') return journal.write(entry);
        const { undo, notAfterMs } = entry;
        if (undo.undo === 'processes.start') {
          this.#planned.push({ node: undo.node, fromNs: clock.nowNs(), toNs: Number.POSITIVE_INFINITY });
        }
        return journal.write(notAfterMs === undefined ? entry : { ...entry, notAfterMs: notAfterMs + startsMs });
      },
    };
  }

  unexpectedExits({ events }: History): readonly UnexpectedExit[] {
    return events.flatMap((event) => {
      if (!isNodeEvent(event) || event.event !== 'process-exited' || !event.honest) return [];
      const { unexpected: how } = (event.value ?? {}) as { readonly unexpected?: unknown };
      return typeof how === 'string' && !this.#isPlanned(event.node, event.time) ? [{ event, how }] : [];
    });
  }

  /** Starts a node that has exited by itself, and resolves with whether it runs. While a fault lasts, the start may fail. */
  async revive(node: string): Promise<boolean> {
    const cluster = this.#cluster;
    if (this.#starting.has(node) || this.#isPlanned(node, cluster.clock.nowNs())) return false;
    const revival = this.#start(node, () => cluster.undo({ undo: 'processes.start', node }))
      .then(
        () => true,
        () => false,
      )
      .finally(() => this.#revivals.delete(node));
    this.#revivals.set(node, revival);
    return revival;
  }

  /** The first node that failed to restart, even if the run had been cut short by then. */
  failedRestart(): NodeDidNotStart | undefined {
    return [...this.#failedRestarts].find(([node]) => !this.#excused.has(node))?.[1];
  }

  /** A node that fails to restart during this work stays down, and neither ends nor fails the experiment. */
  async excusingRestarts(work: () => Promise<void>): Promise<void> {
    this.#isExcusing = true;
    await work().finally(() => (this.#isExcusing = false));
  }

  excusedRestart(): NodeDidNotStart | undefined {
    return [...this.#failedRestarts].find(([node]) => this.#excused.has(node))?.[1];
  }

  /** A deployed node that does not restart is no leftover: the run would have ended it anyway. */
  leavesLeftover(thrown: unknown): boolean {
    return (
      this.#options.target.attached !== undefined || ![...this.#failedRestarts.values()].some((one) => one === thrown)
    );
  }

  /** Starts every node that is gone. */
  async restartExited(): Promise<void> {
    const nodes = this.#cluster.nodes.filter(({ name }) => !this.#excused.has(name));
    await Promise.all(nodes.map(({ name }) => this.#undo({ undo: 'processes.start', node: name })));
  }

  #isPlanned(name: string, atNs: number): boolean {
    return this.#planned.some(({ node, fromNs, toNs }) => node === name && fromNs <= atNs && atNs <= toNs);
  }

  #watched(control: ProcessControl): ProcessControl {
    const takeDown = async <Result>({ name }: ClusterNode, state: 'paused' | 'dead', signalled: Promise<Result>) => {
      const result = await signalled;
      if (state === 'paused' || control.exitOf === undefined) this.downtime.begin(name, state);
      return result;
    };
    return {
      identityOf: (node) => control.identityOf(node),
      state: (node) => control.state(node),
      exitOf: control.exitOf,
      kill: (node) => takeDown(node, 'dead', control.kill(node)),
      terminate: (node) => takeDown(node, 'dead', control.terminate(node)),
      pause: (node) => takeDown(node, 'paused', control.pause(node)),
      resume: (node) => {
        this.downtime.end(node.name);
        return control.resume(node);
      },
      start: (node, options) => this.#start(node.name, () => control.start(node, options)),
    };
  }

  async #undo(undo: Undo, lifted?: Lifted): Promise<void> {
    const cluster = this.#cluster;
    if (undo.undo !== 'processes.start') {
      for (const { name } of cluster.nodes.filter((node) => this.#mayResume(undo, node))) this.downtime.end(name);
      return cluster.undo(undo, lifted);
    }
    if (this.#revivals.has(undo.node)) await this.#revivals.get(undo.node);
    const failed = this.#failedRestarts.get(undo.node);
    // Only a service that has to outlive the run is worth another wait.
    if (failed !== undefined && this.#options.target.attached === undefined) throw failed;
    try {
      await this.#start(undo.node, () => cluster.undo(undo, lifted));
    } catch (error) {
      if (error instanceof NodeDidNotStart && error.failure !== null && (cluster.uncared?.() ?? null) === null) {
        this.#failedRestarts.set(undo.node, error);
        if (this.#isExcusing || cluster.byzantine?.has(undo.node)) this.#excused.add(undo.node);
        else this.#options.onFailedRestart(error);
      }
      throw error;
    }
  }

  #mayResume(undo: Undo, node: ClusterNode): boolean {
    if (undo.undo === 'processes.resume') return this.#cluster.processes?.identityOf(node).pid === undo.process.pid;
    return 'on' in undo && undo.on === node.name;
  }

  async #start(node: string, start: () => Promise<void>): Promise<void> {
    this.downtime.end(node);
    this.#starting.add(node);
    try {
      await start();
    } finally {
      this.#starting.delete(node);
    }
    const nowNs = this.#cluster.clock.nowNs();
    for (const planned of this.#planned.filter((one) => one.node === node))
      planned.toNs = Math.min(planned.toNs, nowNs);
  }
}
