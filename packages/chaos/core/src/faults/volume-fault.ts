import * as z from 'zod';
import type { Cluster, ClusterNode } from '../cluster/cluster.ts';
import type { Healing } from '../cluster/healing.ts';
import {
  type Crash,
  type DiskActivity,
  type DiskRules,
  diskRuleName,
  FUSE_DISK,
  type PowerLoss,
} from '../cluster/volumes.ts';
import { control } from './fault-options.ts';

/** Longest wait for the call that a fault is meant for. */
export const CALL_WITHIN_MS = 10_000;
const POLL_MS = 25;

/** The members that all faults of a FUSE disk share. Saving a disk and mounting it again take time. */
export const onFuseDisk = { needs: [FUSE_DISK, 'processes.kill', 'processes.restart'], timeoutMs: 60_000 } as const;

export const filesField = z
  .string()
  .min(1)
  .max(200)
  .refine((pattern) => !/^\/|(^|\/)\.\.(\/|$)/.test(pattern), 'must be a pattern below {data}, such as "*.log"')
  .exactOptional();

export const nthField = z.int().min(1).max(100_000).default(1);

/** "write 3 of `*.log`", "the next sync". */
export const describeTrigger = (operation: string, nth: number, files: string | undefined): string =>
  `${nth === 1 ? `the next ${operation}` : `${operation} number ${nth}`}${files === undefined ? '' : ` of \`${files}\``}`;

/** The disks of a fault's victims. */
export class VictimDisks {
  readonly #cluster: Cluster;
  readonly #victims: readonly ClusterNode[];

  constructor(cluster: Cluster, victims: readonly ClusterNode[]) {
    this.#cluster = cluster;
    // Only a service with a data directory is on a FUSE disk, also where a fault selects all nodes.
    this.#victims = victims.filter(({ service }) => {
      return cluster.services?.find(({ name }) => name === service)?.hasData !== false;
    });
    if (this.#victims.length === 0) throw new Error(`${victims.map(({ name }) => name).join(', ')} has no {data}`);
  }

  get nodes(): readonly ClusterNode[] {
    return this.#victims;
  }

  get names(): string {
    return this.#victims.map(({ name }) => name).join(', ');
  }

  /** From here until the restart, the exit of a victim is no failure. */
  async planRestart(healing: Healing): Promise<void> {
    await this.#each(({ name }) => healing.register({ undo: 'processes.start', node: name }));
  }

  async set(healing: Healing, rules: DiskRules): Promise<void> {
    for (const harm of (Object.keys(rules) as (keyof DiskRules)[]).map(diskRuleName)) {
      await this.#each(({ name }) => healing.register({ undo: 'lift', harm, on: name, endsWithCluster: true }));
    }
    await this.#each((node) => control(this.#cluster, 'volumes').set(node, rules));
  }

  activity(): Promise<readonly DiskActivity[]> {
    return this.#each((node) => control(this.#cluster, 'volumes').activity(node));
  }

  /** Waits until the condition holds on any disk, no victim runs, or the time is up. Resolves with the last activity. */
  async until(holds: (activity: DiskActivity) => boolean, withinMs = CALL_WITHIN_MS): Promise<readonly DiskActivity[]> {
    const { clock } = this.#cluster;
    const endNs = clock.nowNs() + withinMs * 1e6;
    for (;;) {
      const isOver = clock.nowNs() >= endNs || (await this.running()) === 0;
      const activity = await this.activity();
      if (isOver || activity.some(holds)) return activity;
      await clock.sleep(POLL_MS);
    }
  }

  /** Also ends when an abort has removed the rule. */
  untilHit(rule: keyof DiskRules, withinMs?: number): Promise<readonly DiskActivity[]> {
    return this.until(({ hits, rules }) => rule in hits || !rules[rule], withinMs);
  }

  async running(): Promise<number> {
    const states = await this.#each((node) => control(this.#cluster, 'processes').state(node));
    return states.filter((state) => state !== 'gone').length;
  }

  /** @throws HealingClosed after an abort, so that the power stays on */
  async powerOff(
    healing: Healing,
    keep: Crash['keep'],
    filesystem: Crash['filesystem'] = 'xfs',
  ): Promise<readonly PowerLoss[]> {
    await this.planRestart(healing);
    const volumes = control(this.#cluster, 'volumes');
    return this.#each((node) => volumes.powerOff(node, { keep, filesystem, seed: this.#cluster.random.uint32() }));
  }

  /** Why these disks show nothing about the system, or null. */
  whyUnused(activity: readonly Pick<DiskActivity, 'changes'>[]): string | null {
    return activity.some(({ changes }) => changes > 0)
      ? null
      : `${this.names} wrote nothing below {data} under load; make the program keep its data there`;
  }

  /** A failure on one disk must not leave the work on the others running. */
  async #each<Result>(work: (node: ClusterNode) => Promise<Result>): Promise<Result[]> {
    const results = this.#victims.map(work);
    await Promise.allSettled(results);
    return Promise.all(results);
  }
}
