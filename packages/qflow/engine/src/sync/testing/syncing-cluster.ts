import type { Json, Ports } from '@qflow/ports';
import type { LinkQuality } from '@qflow/simulation';
import { defaultLimits, type EngineConfiguration, type SnapshotSettings } from '../../configuration.ts';
import { initializeLog } from '../../consensus/vote-log.ts';
import type { Node } from '../../contract.ts';
import type { Answer } from '../../ledger/answer.ts';
import type { Operation, Request } from '../../ledger/request.ts';
import { createNode } from '../../node.ts';
import { type Rules, soundRules } from '../../rules.ts';
import { TracedCluster } from '../../testing/traced-cluster.ts';

export interface SyncingClusterSettings {
  readonly seed?: number | string;
  readonly nodes?: number;
  readonly link?: Partial<LinkQuality>;
  readonly snapshots?: Partial<SnapshotSettings>;
  readonly rules?: Rules;
  /** Stands between a node and its world. */
  readonly wrap?: (index: number, ports: Ports) => Ports;
}

/** Small enough that a short run has several snapshots of many pieces. */
const smallSnapshots: SnapshotSettings = { everyBlocks: 8, everyBytes: 2 ** 30, keptBlocks: 0, pieceBytes: 200 };

/** Whole nodes with small snapshots in a simulated world. */
export class SyncingCluster extends TracedCluster {
  readonly #settings: SyncingClusterSettings;
  readonly #nodes: (Node | undefined)[] = [];
  #requests = 0;

  constructor(settings: SyncingClusterSettings = {}) {
    const { seed = 1, nodes = 4, link = {} } = settings;
    super({ seed, nodes, link, transport: { silenceDetectedMs: 300 } });
    this.#settings = settings;
    for (const index of this.indices()) {
      const ports = this.world.node(index);
      initializeLog(ports.storage, this.configuration(index), ports.crypto);
      this.#run(index, ports);
    }
    this.wait(200);
  }

  configuration(self: number): EngineConfiguration {
    return {
      cluster: 'syncing',
      epoch: 1,
      validators: this.#settings.nodes ?? 4,
      self,
      timing: { viewTimeoutMs: 200, greatestViewTimeoutMs: 1_600, blockIntervalMs: 5, resendMs: 60 },
      limits: defaultLimits,
      snapshots: { ...smallSnapshots, ...this.#settings.snapshots },
    };
  }

  node(index: number): Node {
    const node = this.#nodes[index];
    if (node === undefined) {
      throw new Error(`Node ${index} was never started.`);
    }
    return node;
  }

  restart(index: number): void {
    this.#run(index, this.world.restart(index));
  }

  /** Replaces the disk of a crashed node by an empty one. */
  wipe(index: number): void {
    this.world.disk(index).wipe();
  }

  submit(index: number, operation: Operation, answer: (answer: Answer) => void = () => {}): Request {
    this.#requests += 1;
    const expiresAfterView = this.node(index).status().view + 5_000;
    const request = { client: 'tester', sequence: this.#requests, expiresAfterView, operation };
    this.node(index).submit(request, answer);
    return request;
  }

  /** Writes so many keys one after the other, each once the one before is final at that node. False when it takes too long. */
  writes(count: number, index: number, withinMs = 20_000): boolean {
    for (let written = 0; written < count; written += 1) {
      let isDone = false;
      const key = `key ${this.#requests % 40}`;
      this.submit(index, { kind: 'write', key, value: `value ${this.#requests}` }, () => {
        isDone = true;
      });
      if (!this.until(() => isDone, withinMs)) {
        return false;
      }
    }
    return true;
  }

  height(index: number): number {
    return this.node(index).status().finalized.height;
  }

  /** Whether all living nodes come to the same last block and state. */
  agrees(withinMs = 20_000): boolean {
    return this.until(() => {
      const ends = this.living().map((index) => this.node(index).status().finalized);
      return new Set(ends.map(({ digest, stateRoot }) => `${digest} ${stateRoot}`)).size === 1;
    }, withinMs);
  }

  living(): readonly number[] {
    return this.indices().filter((index) => this.world.isAlive(index));
  }

  of(event: string, node?: number): readonly { readonly [field: string]: Json }[] {
    return this.said(event)
      .filter((traced) => node === undefined || traced.node === node)
      .map(({ value }) => value as { readonly [field: string]: Json });
  }

  #run(index: number, world: Ports): void {
    const ports = this.#settings.wrap?.(index, world) ?? world;
    this.#nodes[index] = createNode(ports, this.configuration(index), this.#settings.rules ?? soundRules);
  }
}
