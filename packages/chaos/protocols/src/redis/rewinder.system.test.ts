import { findProgram } from '@qflow/host';
import { Redis } from 'ioredis';
import { describe, expect, onTestFinished, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { server, withServer } from '../compliance/link.ts';
import { rewinderCompliance } from '../compliance/rewinder.ts';
import { host, startRedis } from '../testing/servers.ts';

describe('Redis', needs(Boolean(findProgram('redis-server')), 'Redis: apt-get install redis-server'), () => {
  withServer(startRedis);
  /** Resolves with the last reply. */
  async function execute(text: string): Promise<unknown> {
    const db = new Redis({ host, port: server.port });
    onTestFinished(() => db.disconnect());
    const commands = text.split('; ').map((one) => one.split(' '));
    return (
      await Promise.all(
        commands.map(([name, ...words]) =>
          db.call(
            name!,
            words.map((word) => Buffer.from(word, 'latin1')),
          ),
        ),
      )
    ).at(-1);
  }
  const checkpoint = rewinderCompliance({
    protocol: 'redis',
    database: '0',
    execute,
    stories: {
      'changes of every type': [
        'set \xff \xfe; hset h a 1; rpush l a b; sadd s a b; zadd z 1 a; xadd x 1 a 1; xgroup create x g 0',
        'append \xff \0; hset h b 2; lpop l; del s; zincrby z 1 a; xreadgroup group g c streams x >; set new 1',
      ],
      'a flush of several databases': ['set a 1; select 3; set a 2', 'flushall; select 4; set a 3'],
      'a flush of one database, and as many new keys': ['select 5; set a 1', 'select 5; flushdb; set b 1'],
      'a swap of databases of one size': ['select 6; set a 1; select 7; set b 2', 'swapdb 6 7; select 6; incr b'],
      'changes of a hash that expires': ['hset cart \xff \xfe b 2; expire cart 9000', 'hdel cart b; persist cart'],
      'changed expiries': ['set kept 1; set lease 1 ex 9000', 'expire kept 9000; persist lease'],
    },
  });

  test('a key that has expired comes back with the time that it had left', async () => {
    await execute('set session 1 ex 9000');
    const rewind = await checkpoint();
    await execute('pexpire session 1');
    await expect.poll(() => execute('exists session')).toBe(0);
    await rewind();
    expect(await execute('ttl session')).toBeCloseTo(9000, -3);
  });

  test('blocked readers get the jobs that come back', async () => {
    await execute('rpush jobs a; xadd feed 1 job b; xgroup create feed g 0');
    const rewind = await checkpoint();
    const take = () => Promise.all(['brpop jobs 0', 'xreadgroup group g c block 0 streams feed >'].map(execute));
    const [first, again] = [await take(), take()];
    await expect.poll(() => execute('info clients')).toContain('blocked_clients:2');
    await rewind();
    expect(await again).toEqual(first);
  });
});
