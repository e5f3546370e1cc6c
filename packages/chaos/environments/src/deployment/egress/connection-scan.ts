import type { ProcessIdentity } from '@qflow/core';
import { membersOf, type OpenSocket, processChanges, socketsOf, socketTable } from '@qflow/host';
import { isLoopback } from '@qflow/host/child';
import { keyOf } from './addresses.ts';
import { Attempts } from './attempts.ts';

/** Scans take this share of the time, after a burst that covers the recording of a few requests. */
const budget = { share: 0.01, burstMs: 200 };

/** Finds the outgoing TCP connections of processes without an adapter in /proc. A connection shows only while it is open. */
export class ConnectionScan {
  /** An address counts once, since no attempt is refused. */
  readonly attempts = new Attempts();
  readonly #named: readonly number[];
  readonly #ownPorts = new Set<number>();
  readonly #hasChanged = processChanges();
  #pids: readonly number[] = [];
  #judged: ReadonlySet<string> = new Set();
  #paidAtMs = 0;

  constructor(named: readonly number[], ownPort?: number) {
    if (ownPort !== undefined) this.#ownPorts.add(ownPort);
    this.#named = named;
  }

  async scan(trees: readonly ProcessIdentity[], guarded: ReadonlySet<number>): Promise<void> {
    const beganMs = performance.now();
    if (process.platform !== 'linux' || trees.length === 0) return;
    if ((this.#paidAtMs - beganMs) * budget.share > budget.burstMs) return;
    if (this.#hasChanged()) this.#pids = trees.flatMap((tree) => membersOf(tree).map(({ pid }) => pid));
    const files = filesOf(this.#pids.filter((pid) => !guarded.has(pid)));
    if ([...files].some((file) => !this.#judged.has(file))) this.#judge(files, await socketTable('tcp'));
    this.#judged = files;
    this.#paidAtMs = Math.max(this.#paidAtMs, beganMs) + (performance.now() - beganMs) / budget.share;
  }

  #judge(files: ReadonlySet<string>, table: readonly OpenSocket[]): void {
    const ofNode = filesOf(this.#pids);
    const own = table.filter(({ file }) => ofNode.has(file));
    for (const { local, isListening } of own) if (isListening) this.#ownPorts.add(local.port);
    // Two processes of the node may stay connected after their listener has closed.
    const ownEnds = new Set(own.map(({ local }) => keyOf(local)));
    for (const { local, remote, file } of own) {
      if (!files.has(file) || this.#ownPorts.has(local.port) || ownEnds.has(keyOf(remote))) continue;
      const { port } = remote;
      const host = isLoopback(remote.host) ? 'localhost' : remote.host;
      if (host === 'localhost' && (this.#named.includes(port) || this.#ownPorts.has(port))) continue;
      if (!this.attempts.all().some((one) => one.host === host && one.port === port)) this.attempts.add({ host, port });
    }
  }
}

const filesOf = (pids: readonly number[]): ReadonlySet<string> => new Set(pids.flatMap((pid) => socketsOf(pid) ?? []));
