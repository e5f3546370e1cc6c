// The features that Debian's Redis lacks. These tests pass on Valkey 9 too.
import { findProgram } from '@qflow/host';
import { describe, expect, onTestFinished, test } from 'vitest';
import { needs } from '../../../../../tests/support/needs.ts';
import { lines, link, server, withServer } from '../compliance/link.ts';
import { rewinderCompliance } from '../compliance/rewinder.ts';
import { Mirror } from '../state/mirror.ts';
import { host, REDIS_8, redis8, startRedis8 } from '../testing/servers.ts';
import { connectToRedis } from './client.ts';
import { purposeOfCommand } from './commands.ts';
import { checked } from './keyspace.ts';
import { READ_ONLY } from './read-only.ts';
import { openRedis } from './reader.ts';

/** An entry of COMMAND. Its tenth part has the subcommands. */
type Described = [name: string, arity: number, flags: string[], ...unknown[]];

const sourceOf = (names: readonly string[]): string =>
  `// The commands that a server's COMMAND flags as \`readonly\`. To add those of a later server, run redis-8.system.test.ts on it with -u.
export const READ_ONLY = \`${names.join(' ').replace(/(.{100,}?) /g, '$1\n')}\`;
`;

describe('Redis 8', needs(Boolean(findProgram(redis8, process.env.PATH)), REDIS_8), () => {
  withServer(startRedis8);
  /** Resolves with the last reply. */
  async function execute(text: string, port = server.port): Promise<unknown> {
    const { send, close } = await connectToRedis(host, port);
    onTestFinished(close);
    return (await send(text.split('; ').map((one) => one.split(' ')))).map(checked).at(-1);
  }

  test('the table of commands has every read of the server, and none of its writes', async () => {
    const all = ((await execute('command')) as Described[]).flatMap((one) => [one, ...(one[9] as Described[])]);
    const flagged = (flag: string) =>
      all.flatMap(([name, , flags]) => (flags.includes(flag) ? name.toUpperCase() : []));
    const reads = new Set([...READ_ONLY.split(/\s+/), ...flagged('readonly')].filter(Boolean));
    const purposes = flagged('write').map((name) => purposeOfCommand(name.split('|')[0]!, name.split('|')[1] ?? ''));

    await expect(sourceOf([...reads].sort())).toMatchFileSnapshot('read-only.ts');
    expect(new Set(purposes)).toEqual(new Set(['write']));
  });

  test('a lock in a field that is already taken changes nothing', async () => {
    await execute('hsetex locks fnx ex 9000 fields 1 7 held; hsetex locks fnx ex 9000 fields 1 7 held', link.port);

    expect(await lines()).toEqual(['HSETEX locks: ok durable', 'HSETEX locks: ok empty']);
  });

  test('the reader gives each field its own expiry, or the earlier one of its key', async () => {
    await execute(
      'select 2; hset h kept 1 lease 1 session 1; hexpire h 200 fields 1 lease; hexpire h 9000 fields 1 session',
    );
    await execute('select 2; hsetex brief ex 9000 fields 1 a 1; expire brief 200');
    const mirror = new Mirror();
    const url = new URL(`redis://${host}:${server.port}/2`);
    const store = await openRedis({ url, mirror, isOwn: false, isIgnored: () => false });
    onTestFinished(store.close);
    await store.refresh();

    expect(Object.fromEntries(mirror.changes().map(({ key, table, expires }) => [key, [table, expires]]))).toEqual({
      '2 h kept': ['h', undefined],
      '2 h lease': ['h (expires)', 'soon'],
      '2 h session': ['h (expires)', 'late'],
      '2 brief a': ['brief (expires)', 'soon'],
    });
  });

  const checkpoint = rewinderCompliance({
    protocol: 'redis',
    database: '0',
    execute,
    stories: {
      'changed expiries of fields': [
        'select 3; hset codes a 1 b 2; hexpire codes 9000 fields 1 a',
        'select 3; hpersist codes fields 1 a; hexpire codes 9000 fields 1 b',
      ],
    },
  });

  test('a field that has expired by itself comes back with the time that it had left', async () => {
    await execute('hset offers kept 1 spring 10; hpexpire offers 2000 fields 1 spring');
    const rewind = await checkpoint();
    await expect.poll(() => execute('hlen offers'), { timeout: 20_000 }).toBe(1);
    await rewind();
    const [kept, spring] = (await execute('hpttl offers fields 2 kept spring')) as [number, number];

    expect([kept, spring > 0 && spring <= 2_000]).toEqual([-1, true]);
  });
});
