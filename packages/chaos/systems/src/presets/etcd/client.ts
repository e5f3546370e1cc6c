import type { Client, ClientRequest } from '@qflow/core';
import { ConnectionPool } from '../../http/exchange.ts';
import { askInTurn } from '../../http/in-turn.ts';
import { perform } from '../../operations/perform.ts';
import { namingFor } from '../../system/naming.ts';
import { etcdOperations, type Response } from './operations.ts';

export interface EtcdClientOptions {
  /** Answered by the node that is asked from what it has, be it old. */
  readonly readsAreSerializable: boolean;
}

/** A request to etcd's JSON gateway. */
export const toGateway = (path: string, body: object) => ({
  method: 'POST',
  path: `/v3/${path}`,
  body: { type: 'application/json', text: JSON.stringify(body) },
});

const RANGE = 'kv/range';

/** A client of etcd's JSON gateway. It sends no request twice. */
export function etcdClient(
  { readsAreSerializable }: EtcdClientOptions,
  route: Omit<ClientRequest, 'name'>,
  naming = namingFor(),
): Client {
  const pool = new ConnectionPool();
  return {
    async apply(operation, withinMs) {
      const endMs = performance.now() + withinMs;
      let node = `n${route.first + 1}`;
      let mayHaveWritten = false;

      async function post(path: string, body: object): Promise<Response> {
        const { answer, ...sent } = await askInTurn(route, toGateway(path, body), endMs - performance.now(), { pool });
        node = sent.node;
        // Even an error of the gateway comes after the request was handed on.
        mayHaveWritten ||= path !== RANGE && answer.came !== 'refusal';
        if (answer.came !== 'answer') throw new Error(answer.why);
        if (answer.status !== 200) throw new Error(errorIn(answer.text) ?? `${answer.status} ${answer.reason}`);
        return JSON.parse(answer.text);
      }
      const range = (body: object) => post(RANGE, { serializable: readsAreSerializable, ...body });

      try {
        return { ...(await perform(etcdOperations, { post, range }, operation, { naming })), node };
      } catch (error) {
        return { type: mayHaveWritten ? 'info' : 'fail', error: (error as Error).message, node };
      }
    },
    close: () => pool.close(),
  };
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
