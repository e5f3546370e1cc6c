import type { Operations } from '../../operations/operations.ts';
import { optimistically } from '../../operations/optimistic.ts';

/** An operation makes at most one change, as its last command. So a refused operation can go to the next node. */
export interface Master {
  query<Reply>(...command: string[]): Promise<Reply>;
  /** A reply of null has to mean that nothing changed. */
  change<Reply>(...command: string[]): Promise<Reply>;
}

/** ARGV has a value for each key, and then the number of keys that are compared. The other keys are written. */
const COMMIT = `local compared = tonumber(ARGV[#ARGV])
for i = 1, compared do
  if (redis.call('GET', KEYS[i]) or '') ~= ARGV[i] then return false end
end
for i = compared + 1, #KEYS do redis.call('SET', KEYS[i], ARGV[i]) end
return 1`;
const READ_ANY = `if redis.call('TYPE', KEYS[1]).ok == 'set' then return redis.call('SMEMBERS', KEYS[1]) end
return redis.call('GET', KEYS[1])`;
const ACQUIRE = `return redis.call('SET', KEYS[1], ARGV[1], 'NX', 'PX', ARGV[2]) and redis.call('INCR', KEYS[2])`;
const RELEASE = `return redis.call('GET', KEYS[1]) == ARGV[1] and redis.call('DEL', KEYS[1])`;

type Pairs = readonly (readonly [key: string, text: string | null])[];

async function commit(redis: Master, expected: Pairs, writes: Pairs): Promise<boolean> {
  const pairs = [...expected, ...writes];
  const words = [pairs.length, ...pairs.map(([key]) => key), ...pairs.map(([, text]) => text ?? ''), expected.length];
  return (await redis.change('EVAL', COMMIT, ...words.map(String))) !== null;
}

const read = (redis: Master, key: string) => redis.query<string | null>('GET', key);

export const redisOperations: Operations<Master> = {
  read: (redis, key) => redis.query('EVAL', READ_ANY, '1', key),
  write: (redis, key, value) => redis.change('SET', key, value),
  cas: (redis, key, expected, value) => commit(redis, [[key, expected]], [[key, value]]),

  add: (redis, key, element) => redis.change('SADD', key, element),
  elements: (redis, key) => redis.query('SMEMBERS', key),

  transaction: (redis, body) =>
    optimistically(body, {
      read: async (key: string) => ({ text: await read(redis, key) }),
      commit: (reads, writes) =>
        commit(
          redis,
          [...reads].map(([key, { text }]) => [key, text]),
          [...writes],
        ),
    }),

  async acquire(redis, key, { holder, leaseMs }) {
    const token = await redis.change<number | null>('EVAL', ACQUIRE, '2', key, `${key}-token`, holder, String(leaseMs));
    return token === null ? null : { token };
  },
  release: (redis, key, { holder }) => redis.change('EVAL', RELEASE, '1', key, holder),

  enqueue: (redis, key, message) => redis.change('RPUSH', key, message),
  dequeue: (redis, key) => redis.change('LPOP', key),
  messages: (redis, key) => redis.query('LRANGE', key, '0', '-1'),

  increment: (redis, key, amount) => redis.change('INCRBY', key, String(amount)),
  count: read,
  generate: (redis, key) => redis.change('INCR', key),
};
