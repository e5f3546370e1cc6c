import { connectToRedis, type RedisClient, type RedisReply } from '@qflow/protocols';
import { DriverError, NotExecuted } from '../../database/traits.ts';
import type { Master } from './operations.ts';

/** A connection to one server, which executes operations only while it is the master. */
export class RedisConnection implements Master {
  readonly #client: RedisClient;
  readonly #confirmedBy: number;
  /** The timeout of the current operation. */
  withinMs = 0;

  /** @param confirmedBy replicas that have to confirm each change */
  static async open({ host, port }: { readonly host: string; readonly port: number }, confirmedBy: number) {
    return new RedisConnection(await connectToRedis(host, port), confirmedBy);
  }

  private constructor(client: RedisClient, confirmedBy: number) {
    this.#client = client;
    this.#confirmedBy = confirmedBy;
  }

  /** The pool discards a connection after an error, and each error closes the socket. */
  on(_event: 'error', listener: () => void): void {
    this.#client.socket.on('close', listener);
  }

  close(): void {
    this.#client.socket.destroy();
  }

  /** Sends commands all at once. @throws NotExecuted where the server refuses the first */
  async send(...commands: readonly (readonly string[])[]): Promise<readonly RedisReply[]> {
    const { socket, send } = this.#client;
    if (socket.destroyed) throw new NotExecuted('the connection was closed', 'reset');
    const replies = await send(commands.map((words) => words.map(asBytes))).catch(() => {
      throw socket.errored ?? new DriverError('the connection was closed', 'reset');
    });
    if (replies[0] instanceof Error) throw new NotExecuted(replies[0].message, 'status');
    return replies.map(asText);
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
}

/** The client takes and gives bytes as Latin-1, while operations have text. */
const asBytes = (text: string): string => Buffer.from(text).toString('latin1');

function asText(reply: RedisReply): RedisReply {
  if (Array.isArray(reply)) return reply.map(asText);
  return typeof reply === 'string' ? Buffer.from(reply, 'latin1').toString() : reply;
}
