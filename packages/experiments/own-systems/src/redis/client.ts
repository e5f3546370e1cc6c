import type { Json } from '@qflow/checkers';
import { type Client, type ClientRequest, MISMATCH, type Outcome, type PlannedOperation } from '@qflow/core';
import { RefusedByRedis, type Reply } from './replies.ts';
import { connections, type Sent } from './send.ts';

export interface RedisClientOptions {
  /** So many replicas have to confirm a write before it counts as acknowledged. */
  readonly confirmedBy: number;
}

/** A node did nothing, and the next one may be the master. */
interface Refusal {
  readonly refused: string;
}

const swap = `local now = redis.call('GET', KEYS[1])
if (now or '') ~= ARGV[1] then return 0 end
redis.call('SET', KEYS[1], ARGV[2])
return 1`;

/** As most programs do, it stays with the master that it knows until that refuses or is gone. Sends nothing twice. */
export function redisClient(
  { confirmedBy }: RedisClientOptions,
  { first, endpoints }: Omit<ClientRequest, 'name'>,
): Client {
  const { send, close } = connections();
  let known = first;

  async function outcomeAt(
    endpoint: string,
    operation: PlannedOperation,
    withinMs: number,
  ): Promise<Outcome | Refusal> {
    const isRead = operation.f === 'read';
    const waits = !isRead && confirmedBy > 0;
    const confirmation = ['WAIT', String(confirmedBy), String(Math.round(withinMs / 2))];
    const sent = await send(
      endpoint,
      [commandOf(operation), ...(waits ? [confirmation] : []), ...(isRead ? [['ROLE']] : [])],
      withinMs,
    );
    if (sent.came === 'refusal') return { refused: sent.why };
    if (sent.came === 'silence') return { type: isRead ? 'fail' : 'info', error: sent.why };
    return outcomeOf(operation, sent, waits ? confirmedBy : 0);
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

function commandOf({ f, key = '', value }: PlannedOperation): readonly string[] {
  switch (f) {
    case 'read':
      // One command for both: a register is read as text, a set as a list.
      return ['EVAL', readAny, '1', key];
    case 'add':
      return ['SADD', key, String(value)];
    case 'cas': {
      const [expected, written] = value as readonly Json[];
      return ['EVAL', swap, '1', key, expected === null ? '' : String(expected), String(written)];
    }
    default:
      return ['SET', key, String(value)];
  }
}

const readAny = `if redis.call('TYPE', KEYS[1]).ok == 'set' then return redis.call('SMEMBERS', KEYS[1]) end
return redis.call('GET', KEYS[1])`;

function outcomeOf(
  { f, value }: PlannedOperation,
  { replies }: Extract<Sent, { readonly came: 'answer' }>,
  confirmedBy: number,
): Outcome | Refusal {
  const [reply, second] = replies;
  if (reply instanceof RefusedByRedis) return { refused: reply.text };
  // A replica's data may be stale by design.
  if (f === 'read' && !(Array.isArray(second) && second[0] === 'master')) return { refused: 'a replica' };
  if (f === 'cas' && reply === 0) return { type: 'fail', error: MISMATCH };
  if (confirmedBy > 0 && !(Number(second) >= confirmedBy)) {
    return { type: 'info', error: `confirmed by ${Number(second)} replicas of ${confirmedBy}` };
  }
  return { type: 'ok', value: f === 'read' ? jsonOf(reply) : value };
}

const jsonOf = (reply: Reply | undefined): Json =>
  Array.isArray(reply) ? reply.map(String) : reply === undefined || reply === null ? null : String(reply);
