import { DriverError, NotExecuted } from '../../database/traits.ts';
import { ConnectionPool, exchange } from '../../http/exchange.ts';
import type { Gateway, Response } from './operations.ts';

const RANGE = 'kv/range';

/** A connection to the JSON gateway of one node. */
export class GatewayConnection implements Gateway {
  readonly #url: string;
  readonly #readsAreSerializable: boolean;
  readonly #pool = new ConnectionPool();
  #withinMs = 0;
  #isClosed = false;
  hasOnlyRead = true;

  /** @param readsAreSerializable the node serves reads from its own data, which may be stale */
  constructor(url: string, readsAreSerializable: boolean) {
    this.#url = url;
    this.#readsAreSerializable = readsAreSerializable;
  }

  begin(withinMs: number): void {
    this.#withinMs = withinMs;
    this.hasOnlyRead = true;
  }

  range(body: object): Promise<Response> {
    return this.post(RANGE, { serializable: this.#readsAreSerializable, ...body });
  }

  async post<Body = Response>(path: string, body: object): Promise<Body> {
    if (this.#isClosed) throw new NotExecuted('the connection was closed', 'reset');
    // Even an error of the gateway comes after the request was handed on.
    this.hasOnlyRead &&= path === RANGE;
    const request = {
      method: 'POST',
      path: `/v3/${path}`,
      body: { type: 'application/json', text: JSON.stringify(body) },
    };
    const answer = await exchange(this.#url, request, this.#withinMs, { pool: this.#pool });
    // Only the last request of an operation changes a key, so the next node can start over.
    if (answer.came === 'refusal') throw new NotExecuted(answer.why, answer.cause);
    if (answer.came === 'silence') throw new DriverError(answer.why, answer.cause);
    if (answer.status !== 200)
      throw new DriverError(errorIn(answer.text) ?? `${answer.status} ${answer.reason}`, 'status');
    return JSON.parse(answer.text);
  }

  close(): void {
    this.#isClosed = true;
    this.#pool.close();
  }
}

function errorIn(text: string): string | undefined {
  try {
    // Since etcd 3.6 an error has only a message.
    const { error, message } = JSON.parse(text) as { readonly error?: string; readonly message?: string };
    return error ?? message;
  } catch {
    return undefined;
  }
}
