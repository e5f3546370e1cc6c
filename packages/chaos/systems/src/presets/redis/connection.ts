import { once } from 'node:events';
import { connect, type Socket } from 'node:net';
import { DriverError, NotExecuted } from '../../database/traits.ts';
import type { Master } from './operations.ts';
import { RefusedByRedis, type Reply, repliesIn } from './replies.ts';

/** A connection to one server, which executes operations only while it is the master. */
export class RedisConnection implements Master {
  readonly #socket: Socket;
  readonly #confirmedBy: number;
  #received = Buffer.alloc(0);
  #pending:
    | { readonly count: number; resolve(replies: readonly Reply[]): void; reject(error: Error): void }
    | undefined;
  /** The timeout of the current operation. */
  withinMs = 0;

  /** @param confirmedBy replicas that have to confirm each change */
  static async open(address: { readonly host: string; readonly port: number }, confirmedBy: number) {
    // An attempt that the pool has given up on must not keep the process alive.
    const socket = connect({ ...address, noDelay: true }).unref();
    await once(socket, 'connect');
    return new RedisConnection(socket, confirmedBy);
  }

  private constructor(socket: Socket, confirmedBy: number) {
    this.#socket = socket;
    this.#confirmedBy = confirmedBy;
    socket.on('error', (error) => this.#pending?.reject(error));
    socket.on('end', () => socket.destroy(new DriverError('the connection was closed', 'reset')));
    socket.on('data', (part) => this.#receive(part));
  }

  /** The pool discards a connection after an error. */
  on(event: 'error', listener: () => void): void {
    this.#socket.on(event, listener);
  }

  close(): void {
    this.#socket.destroy(new DriverError('the connection was closed', 'reset'));
  }

  /** Sends commands all at once. @throws NotExecuted where the server refuses the first */
  async send(...commands: readonly (readonly string[])[]): Promise<readonly Reply[]> {
    if (this.#socket.destroyed) throw new NotExecuted('the connection was closed', 'reset');
    const replies = await new Promise<readonly Reply[]>((resolve, reject) => {
      this.#pending = { count: commands.length, resolve, reject };
      this.#socket.write(commands.map(encoded).join(''));
    });
    if (replies[0] instanceof RefusedByRedis) throw new NotExecuted(replies[0].text, 'status');
    return replies;
  }

  async query<Result>(...command: string[]): Promise<Result> {
    const [reply, role] = await this.send(command, ['ROLE']);
    // A replica's data may be stale by design.
    if (!Array.isArray(role) || role[0] !== 'master') throw new NotExecuted('a replica', 'status');
    return reply as Result;
  }

  async change<Result>(...command: string[]): Promise<Result> {
    // A timeout of 0 would wait for ever.
    const wait = ['WAIT', String(this.#confirmedBy), String(Math.max(1, Math.round(this.withinMs / 2)))];
    const [reply, replicas = 0] = await this.send(command, ...(this.#confirmedBy > 0 ? [wait] : []));
    if (reply === null || Number(replicas) >= this.#confirmedBy) return reply as Result;
    throw new DriverError(`confirmed by ${Number(replicas)} replicas of ${this.#confirmedBy}`, 'status');
  }

  #receive(part: Buffer): void {
    const pending = this.#pending;
    // A server at its limit of clients sends an error unasked.
    if (pending === undefined) {
      this.close();
      return;
    }
    this.#received = Buffer.concat([this.#received, part]);
    try {
      const replies = repliesIn(this.#received, pending.count);
      if (replies === undefined) return;
      this.#received = Buffer.alloc(0);
      this.#pending = undefined;
      pending.resolve(replies);
    } catch (error) {
      this.#socket.destroy(error as Error);
    }
  }
}

const encoded = (words: readonly string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`;
