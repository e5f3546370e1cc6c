import { messageOf } from '../cluster/bounded.ts';
import { errorAndCauseOf, measuredCause } from '../cluster/cause.ts';
import type { Client, Outcome, PlannedOperation } from '../cluster/client.ts';
import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import type { HistoryRecorder } from '../cluster/recorder.ts';
import { serversOf } from '../cluster/services.ts';
import type { SessionOperation } from './workload-run.ts';

export interface LogicalProcessesOptions {
  /** How many of the nodes are asked first; all where left out. */
  readonly asked?: number | undefined;
  /** Whether a retired client leaves its place to another of the same node, so that none of them is left out. */
  readonly replacesRetired?: boolean | undefined;
}

type Follower = (operation: PlannedOperation, outcome: Outcome) => Promise<void>;

/** A client with a number: it has at most one operation open, and is retired by one whose outcome is unknown. */
interface LogicalProcess {
  readonly number: number;
  readonly node: ClusterNode;
  readonly client: Client;
}

/**
 * The logical clients of a run. Free ones are used in turn, so that every node is asked; a retired one is closed and its
 * number never used again.
 */
export class LogicalProcesses {
  readonly #cluster: Cluster;
  readonly #history: HistoryRecorder;
  readonly #asked: readonly ClusterNode[];
  readonly #replacesRetired: boolean;
  readonly #free: LogicalProcess[] = [];
  readonly #open = new Set<LogicalProcess>();
  readonly #followers = new Set<Follower>();
  #numbered = 0;
  #isClosed = false;
  #lastAsked: ClusterNode | null = null;

  constructor(
    cluster: Cluster,
    history: HistoryRecorder,
    { asked = cluster.nodes.length, replacesRetired = false }: LogicalProcessesOptions = {},
  ) {
    this.#cluster = cluster;
    this.#history = history;
    this.#asked = serversOf(cluster).slice(0, asked);
    this.#replacesRetired = replacesRetired;
    for (const node of this.#asked) this.#free.push(this.#make(node));
  }

  get openOperations(): number {
    return this.#open.size;
  }

  /** Asks whichever client is free. `dueNs`: when the schedule wanted it. */
  async apply(operation: SessionOperation, timeoutMs: number, dueNs?: number, isAtSameNode = false): Promise<Outcome> {
    const process = this.#take(isAtSameNode ? this.#lastAsked : null);
    this.#lastAsked = process.node;
    const outcome = await this.#ask(process, operation, timeoutMs, dueNs);
    for (const follower of this.#followers) void follower(operation, outcome);
    if (outcome.type === 'info' && this.#replacesRetired) this.#free.push(this.#make(process.node));
    return outcome;
  }

  /** Tells of each outcome of `apply` as it comes, until the returned function is called. */
  follow(follower: Follower): () => void {
    this.#followers.add(follower);
    return () => this.#followers.delete(follower);
  }

  /** Asks one node, by a client of its own that serves once. */
  async applyAt(node: ClusterNode, operation: SessionOperation, timeoutMs: number): Promise<Outcome> {
    const process = this.#make(node);
    try {
      return await this.#ask(process, operation, timeoutMs);
    } finally {
      const place = this.#free.indexOf(process);
      if (place >= 0) this.#free.splice(place, 1);
      process.client.close();
    }
  }

  /** Writes an operation down that fell due and was never sent: it surely did not happen. */
  shed({ f, key, value }: PlannedOperation, dueNs: number): void {
    const process = this.#numbered++;
    const asked = { process, f, ...(key === undefined ? {} : { key }), value };
    this.#history.operation({ ...asked, type: 'invoke', due: dueNs });
    this.#history.operation({ ...asked, type: 'fail', error: 'shed: too many operations are open', cause: 'other' });
  }

  /** Closes what a burst has left: of the free clients one stays at each node, as there was before the load. */
  rest(): void {
    const kept = this.#asked.flatMap((node) => this.#free.find((process) => process.node === node) ?? []);
    for (const { client } of this.#free.filter((process) => !kept.includes(process))) client.close();
    this.#free.splice(0, this.#free.length, ...kept);
  }

  close(): void {
    this.#isClosed = true;
    for (const { client } of [...this.#free.splice(0), ...this.#open]) client.close();
  }

  async #ask(
    process: LogicalProcess,
    { f, key, value, followUp }: SessionOperation,
    timeoutMs: number,
    dueNs?: number,
    isFollowUp = false,
  ): Promise<Outcome> {
    const asked = { process: process.number, f, ...(key === undefined ? {} : { key }) };
    const due = dueNs === undefined ? {} : { due: dueNs };
    this.#history.operation({ ...asked, type: 'invoke', value, node: process.node.name, ...due });
    this.#open.add(process);

    const sentNs = this.#cluster.clock.nowNs();
    // A client promises not to throw; one that does has told nobody what became of the operation.
    const told = await process.client
      .apply({ f, ...(key === undefined ? {} : { key }), value }, timeoutMs)
      .catch((thrown): Outcome => ({ type: 'info', ...errorAndCauseOf(thrown) }));
    const tookMs = (this.#cluster.clock.nowNs() - sentNs) / 1e6;
    const outcome = told.type === 'ok' ? told : { ...told, cause: measuredCause(told, tookMs, timeoutMs) };

    this.#history.operation({
      ...asked,
      type: outcome.type,
      value: outcome.type === 'ok' ? outcome.value : value,
      node: outcome.node ?? process.node.name,
      ...(outcome.type === 'ok' ? {} : { error: outcome.error, cause: outcome.cause }),
      ...(outcome.type === 'ok' || outcome.code === undefined ? {} : { code: outcome.code }),
      ...(outcome.exchange === undefined ? {} : { exchange: outcome.exchange }),
    });
    if (isFollowUp) return outcome;

    let last: Outcome = outcome;
    if (followUp !== undefined) {
      await followUp(outcome, {
        sleep: (ms) => this.#cluster.clock.sleep(ms),
        apply: async (next) => {
          last = this.#isClosed
            ? { type: 'info', error: 'the run has ended' }
            : await this.#ask(process, next, timeoutMs, undefined, true);
          return last;
        },
      });
    }
    this.#open.delete(process);
    if (last.type === 'info') process.client.close();
    else this.#free.push(process);
    return outcome;
  }

  /** @param node null: any */
  #take(node: ClusterNode | null): LogicalProcess {
    const wanted = node !== null && this.#isHonest(node) ? node : null;
    const place = this.#free.findIndex((free) => (wanted === null ? this.#isHonest(free.node) : free.node === wanted));
    return place < 0 ? this.#make(wanted ?? this.#nodeFor(this.#numbered)) : this.#free.splice(place, 1)[0]!;
  }

  #isHonest({ name }: ClusterNode): boolean {
    return this.#cluster.byzantine?.has(name) !== true;
  }

  #make(node: ClusterNode): LogicalProcess {
    return { number: this.#numbered++, node, client: this.#clientOf(node) };
  }

  /** One that cannot be made has surely asked nothing. */
  #clientOf(node: ClusterNode): Client {
    try {
      return this.#cluster.client(node);
    } catch (thrown) {
      const error = messageOf(thrown);
      return { apply: async () => ({ type: 'fail', error }), close: () => undefined };
    }
  }

  #nodeFor(number: number): ClusterNode {
    const honest = this.#asked.filter((node) => this.#isHonest(node));
    return honest[number % honest.length] ?? this.#asked[0]!;
  }
}
