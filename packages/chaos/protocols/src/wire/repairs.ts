/**
 * Keeps a repair in force on all connections under one tap.
 *
 * A transaction belongs to one connection, but a pool may give a request another one for each statement. Its UPDATE would then wait
 * for the lock that the repair has taken for its own SELECT. So while the proxy keeps a transaction open on an idle connection, the
 * next caller changes servers with that connection. A race runs one request at a time, so that caller is the same request, unless a
 * hold has begun meanwhile.
 */
import { setTimeout } from 'node:timers/promises';
import type { Repair } from '@qflow/core';
import { machineNs } from './call-log.ts';
import type { TappedConnection } from './tapped-connection.ts';

/** For a server to respond to the proxy's COMMIT. */
const END_WITHIN_MS = 2_000;
/** A call that takes longer, while none is held, waits for its own request. */
const STALLED_MS = 3_000;

export class Repairs {
  readonly #connections: ReadonlySet<TappedConnection>;
  #repair: Repair | undefined;
  #watchdog: NodeJS.Timeout | undefined;
  /** During a hold: the servers that keep a transaction of the held request. */
  #ofHeld: readonly TappedConnection[] | undefined;

  constructor(connections: ReadonlySet<TappedConnection>) {
    this.#connections = connections;
  }

  /** Resolves with whether the last repair was still in force. */
  async set(repair: Repair | null): Promise<boolean> {
    const hasLasted = this.#repair !== undefined;
    clearInterval(this.#watchdog);
    this.#repair = repair ?? undefined;
    if (repair !== null) this.#watchdog = setInterval(() => this.#endIfStalled(), STALLED_MS / 10).unref();
    await this.endTransactions('rollback');
    return hasLasted;
  }

  /** Resolves once the servers have ended them, so that a reading of the stores shows their writes. */
  async endTransactions(how: 'commit' | 'rollback'): Promise<void> {
    const all = [...this.#connections];
    for (const { repairer, caller } of all) if (caller.isBetweenCalls) repairer?.endTransaction(how);
    const isWaiting = () => all.some(({ repairer, hasEnded }) => repairer?.isWaiting && !hasEnded);
    for (let waitedMs = 0; waitedMs < END_WITHIN_MS && isWaiting(); waitedMs++) await setTimeout(1);
    this.#giveServersBack();
  }

  /** A repairer can only come or go between two calls, when no message is under way. */
  beforeRequest(connection: TappedConnection): void {
    if (this.#repair === undefined && connection.repairer === undefined) return;
    if (this.#repair === undefined) this.#giveServersBack();
    const { last, server } = connection;
    if (last === undefined || !connection.isBetweenCalls || server.repairer?.isIdle === false) return;
    if (this.#repair === undefined) {
      if (server === connection) connection.repairer = undefined;
      return;
    }
    server.repairer ??= server.openRepairer?.({
      repair: () => this.#repair,
      toServer: server.toServer,
      isInTransaction: last.isInTransaction,
    });
    const keeper = this.#keeperFor(connection);
    if (keeper !== undefined) {
      join(keeper.caller, server);
      join(connection, keeper);
    }
  }

  /** The decoder has read a call, and no server has got it yet. */
  beforeCall(connection: TappedConnection, shape: string): void {
    if (!this.#repair?.later?.includes(shape)) return;
    for (const { repairer, caller } of this.#keepers())
      if (caller.isBetweenCalls || (caller === connection && connection.open.length === 1))
        repairer?.endTransaction('commit');
  }

  /** The servers with a transaction that the proxy keeps open, without those of a held request. */
  #keepers(): readonly TappedConnection[] {
    const all = [...this.#connections];
    const keepers = all.filter(({ repairer }) => repairer?.hidesTransaction);
    this.#ofHeld = all.some(({ isHeld }) => isHeld) ? (this.#ofHeld ?? keepers) : undefined;
    return keepers.filter((one) => !this.#ofHeld?.includes(one));
  }

  /** The server with the open transaction of the request that now uses this connection. */
  #keeperFor(connection: TappedConnection): TappedConnection | undefined {
    const keepers = this.#keepers();
    if (!isFree(connection) || connection.server.repairer?.hidesTransaction !== false) return undefined;
    return keepers.find(
      ({ caller, link, database }) => isFree(caller) && link === connection.link && database === connection.database,
    );
  }

  #giveServersBack(): void {
    const moved = [...this.#connections].filter((one) => one.server !== one);
    const isOver = ({ isBetweenCalls, last, repairer }: TappedConnection): boolean =>
      isBetweenCalls && !last?.isInTransaction && repairer?.isIdle === true && !repairer.hidesTransaction;
    if (!moved.every(isOver)) return;
    // Its statement would be missing on its own server.
    if (moved.some(({ hasPrepared }) => hasPrepared)) for (const one of moved) one.reset();
    for (const one of moved) join(one, one);
  }

  #endIfStalled(): void {
    const all = [...this.#connections];
    const isStalled = ({ repairer, open: [call] }: TappedConnection): boolean =>
      repairer !== undefined && call !== undefined && machineNs() - call.startNs > STALLED_MS * 1e6;
    if (all.some(isStalled) && !all.some(({ isHeld }) => isHeld)) void this.set(null);
  }
}

/** It has no state on its server, and so may get another one. */
const isFree = ({ isBetweenCalls, last, hasPrepared, server }: TappedConnection): boolean =>
  isBetweenCalls && !last?.isInTransaction && !hasPrepared && server.repairer?.isIdle === true;

function join(caller: TappedConnection, server: TappedConnection): void {
  caller.server = server;
  server.caller = caller;
}
