/**
 * Keeps a repair in force on all connections under one tap.
 *
 * A transaction belongs to one connection, but a pool may give a request another one for each statement. Its UPDATE would then wait
 * for the lock that the repair has taken for its own SELECT. So while the proxy keeps a transaction open on an idle connection, the
 * next caller changes servers with that connection. A race runs one request at a time, so that caller is the same request, unless a
 * hold has begun meanwhile. In the same way, a caller becomes the guest of a transaction that the application has open.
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
  /** By each server that has a guest: the caller whose transaction it runs. */
  readonly #owners = new Map<TappedConnection, TappedConnection>();
  /** False once a caller has closed its connection. Each request then has its own, and another one's server could end under it. */
  #hasPool = true;

  constructor(connections: ReadonlySet<TappedConnection>) {
    this.#connections = connections;
  }

  /** Resolves with whether the last repair was still in force. */
  async set(repair: Repair | null): Promise<boolean> {
    const hasLasted = this.#repair !== undefined;
    await this.#end();
    // No later case may run in a transaction of this repair, or on another connection's server.
    for (const one of this.#connections) if (one.repairer?.hidesTransaction || one.server !== one) one.reset();
    this.#repair = repair ?? undefined;
    if (repair !== null) this.#watchdog = setInterval(() => this.#endIfStalled(), STALLED_MS / 10).unref();
    return hasLasted;
  }

  #end(): Promise<void> {
    clearInterval(this.#watchdog);
    this.#repair = undefined;
    return this.endTransactions('rollback');
  }

  /** Resolves once the servers have ended them, so that a reading of the stores shows their writes. */
  async endTransactions(how: 'commit' | 'rollback'): Promise<void> {
    const all = [...this.#connections];
    for (const server of this.#owners.keys()) if (server.hasEnded) this.#owners.delete(server);
    for (const { repairer, caller } of all.filter((one) => !this.#owners.has(one)))
      if (caller.isBetweenCalls) repairer?.endTransaction(how);
    const isWaiting = () => all.some(({ repairer, hasEnded }) => repairer?.isWaiting && !hasEnded);
    for (let waitedMs = 0; waitedMs < END_WITHIN_MS && isWaiting(); waitedMs++) await setTimeout(1);
    this.#giveServersBack();
  }

  /** A repairer can only come or go between two calls, when no message is under way. */
  beforeRequest(connection: TappedConnection, bytes: Buffer): void {
    if (this.#repair === undefined && connection.repairer === undefined) return;
    const [home] = [...this.#owners].find(([, owner]) => owner === connection) ?? [];
    if (home !== undefined) {
      this.#returnTo(home, connection);
      return;
    }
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
    if (server.repairer?.isGoodbye(bytes)) {
      this.#hasPool = false;
      // It takes its own server with it.
      if (canMove(connection.caller)) move(connection, connection);
    } else if (this.#hasPool || this.#repair.joinsOpenTransactions) this.#visitKeeper(connection);
  }

  /** The decoder has read a call, and no server has got it yet. */
  beforeCall(connection: TappedConnection, shape: string): void {
    if (!this.#repair?.later?.includes(shape)) return;
    for (const { repairer, caller } of this.#keepers().filter((one) => !this.#owners.has(one)))
      if (caller.isBetweenCalls || (caller === connection && connection.open.length === 1))
        repairer?.endTransaction('commit');
  }

  /** The servers with a transaction that other callers may join, without those of a held request. */
  #keepers(): readonly TappedConnection[] {
    const all = [...this.#connections];
    const joins = this.#repair?.joinsOpenTransactions;
    const keepers = all.filter(
      ({ repairer, caller }) => repairer?.hidesTransaction || (joins && repairer && caller.last?.isInTransaction),
    );
    this.#ofHeld = all.some(({ isHeld }) => isHeld) ? (this.#ofHeld ?? keepers) : undefined;
    return keepers.filter((one) => !this.#ofHeld?.includes(one));
  }

  /** Leads a caller to the server with the open transaction of its request. */
  #visitKeeper(connection: TappedConnection): void {
    const keepers = this.#keepers();
    const isFree = canMove(connection) && !connection.last?.isInTransaction;
    if (!isFree || connection.server.repairer?.hidesTransaction) return;
    const keeper = keepers.find(
      ({ caller, link, database }) => canMove(caller) && link === connection.link && database === connection.database,
    );
    if (keeper === undefined) return;
    if (!keeper.repairer!.hidesTransaction) {
      // A guest that is in a transaction of its own has to stay.
      if (this.#owners.has(keeper)) return;
      this.#owners.set(keeper, keeper.caller);
      keeper.repairer!.setGuest(true);
    }
    move(connection, keeper);
  }

  #returnTo(home: TappedConnection, owner: TappedConnection): void {
    // Without its transaction, its statement would commit at once.
    if (!home.caller.isBetweenCalls) {
      owner.reset();
      return;
    }
    this.#owners.delete(home);
    home.repairer?.setGuest(false);
    move(owner, home);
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
    if (all.some(isStalled) && !all.some(({ isHeld }) => isHeld)) void this.#end();
  }
}

/** No call and no prepared statement ties it to its server. */
const canMove = ({ isBetweenCalls, hasPrepared, server }: TappedConnection): boolean =>
  isBetweenCalls && !hasPrepared && server.repairer?.isIdle === true;

/** The present caller of that server gets the other one in exchange. */
function move(caller: TappedConnection, server: TappedConnection): void {
  join(server.caller, caller.server);
  join(caller, server);
}

function join(caller: TappedConnection, server: TappedConnection): void {
  caller.server = server;
  server.caller = caller;
}
