import { type Client, type ClientRequest, type Outcome, onlyReads, type PlannedOperation } from '@qflow/core';
import { perform } from '../../operations/perform.ts';
import { namingFor } from '../../system/naming.ts';
import { type Master, redisOperations } from './operations.ts';
import { RefusedByRedis } from './replies.ts';
import { type Connections, connections } from './send.ts';

export interface RedisClientOptions {
  /** So many replicas have to confirm a write before it counts as acknowledged. */
  readonly confirmedBy: number;
}

/** A node did nothing, and the next one may be the master. */
class Refused extends Error {}

/** As most programs do, it stays with the master that it knows until that refuses or is gone. Sends nothing twice. */
export function redisClient(
  { confirmedBy }: RedisClientOptions,
  { first, endpoints }: Omit<ClientRequest, 'name'>,
  naming = namingFor(),
): Client {
  const { send, close } = connections();
  let known = first;

  async function outcomeAt(
    endpoint: string,
    operation: PlannedOperation,
    withinMs: number,
  ): Promise<Outcome | { readonly refused: string }> {
    try {
      return await perform(redisOperations, masterAt(send, endpoint, withinMs, confirmedBy), operation, { naming });
    } catch (error) {
      if (error instanceof Refused) return { refused: error.message };
      return { type: onlyReads(operation) ? 'fail' : 'info', error: (error as Error).message };
    }
  }

  return {
    async apply(operation, withinMs) {
      const endMs = performance.now() + withinMs;
      const all = endpoints();
      const causes = new Set<string>();
      for (let turn = 0; turn < all.length; turn++) {
        const endpoint = all[known % all.length];
        const outcome =
          endpoint === null || endpoint === undefined
            ? { refused: 'down' }
            : await outcomeAt(endpoint, operation, Math.max(1, endMs - performance.now()));
        if ('type' in outcome) return { ...outcome, node: `n${(known % all.length) + 1}` };
        causes.add(outcome.refused);
        known += 1;
      }
      return {
        type: 'fail',
        error: `no node serves as master: ${[...causes].sort().join('; ')}`,
        node: `n${first + 1}`,
      };
    },
    close,
  };
}

function masterAt(send: Connections['send'], endpoint: string, withinMs: number, confirmedBy: number): Master {
  const endMs = performance.now() + withinMs;
  async function repliesTo(...commands: readonly (readonly string[])[]) {
    const sent = await send(endpoint, commands, Math.max(1, Math.round(endMs - performance.now())));
    if (sent.came !== 'answer') throw sent.came === 'refusal' ? new Refused(sent.why) : new Error(sent.why);
    if (sent.replies[0] instanceof RefusedByRedis) throw new Refused(sent.replies[0].text);
    return sent.replies;
  }
  return {
    async query<Reply>(...command: string[]) {
      const [reply, role] = await repliesTo(command, ['ROLE']);
      // A replica's data may be stale by design.
      if (!Array.isArray(role) || role[0] !== 'master') throw new Refused('a replica');
      return reply as Reply;
    },
    async change<Reply>(...command: string[]) {
      const wait = ['WAIT', String(confirmedBy), String(Math.round(withinMs / 2))];
      const [reply, replicas = 0] = await repliesTo(command, ...(confirmedBy > 0 ? [wait] : []));
      if (reply === null || Number(replicas) >= confirmedBy) return reply as Reply;
      throw new Error(`confirmed by ${Number(replicas)} replicas of ${confirmedBy}`);
    },
  };
}
