import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type Cluster, recordHistory } from '@qflow/core';
import { processes } from '@qflow/environments';
import { MOST_ROWS } from '@qflow/protocols/readers';
import { type Application, applicationOf, httpSystem, whyMissing } from '@qflow/systems';
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from 'vitest';
import { unless } from '../../../../../../tests/support/needs.ts';
import { names } from '../../testing/shorthand.ts';
import { factsOf } from '../effects/facts.ts';
import { Masks } from '../effects/masks.ts';
import { Stores } from './stores.ts';

const sql = {
  fill: 'create table `order` (id int primary key, value int); create table keyless (name text, value int); insert into `order` values (1, 10), (2, 20)',
  change:
    'update `order` set value = 11 where id = 1; delete from `order` where id = 2; insert into `order` values (3, 30)',
};

describe.each([
  {
    preset: 'postgres',
    ...sql,
    client: (port: string, text: string) => [
      'psql',
      '-Xqh127.0.0.1',
      '-Upostgres',
      `-p${port}`,
      '-c',
      text.replaceAll('`', '"'),
    ],
    flood: `create unlogged table large as select generate_series(0, ${MOST_ROWS})`,
  },
  {
    preset: 'mysql',
    ...sql,
    client: (port: string, text: string) => [
      'mariadb',
      '--no-defaults',
      '-h127.0.0.1',
      '-uroot',
      `-P${port}`,
      'app',
      '-e',
      text,
    ],
    flood: `create table large engine = myisam select seq from seq_0_to_${MOST_ROWS}`,
  },
  {
    preset: 'redis',
    client: (port: string, text: string) => ['redis-cli', '-p', port, '-n', '2', 'eval', text, '0'],
    fill: `redis.call('mset', 'order:1', 10, 'order:2', 20)`,
    change: `redis.call('mset', 'order:1', 11, 'order:3', 30) redis.call('del', 'order:2')`,
    flood: `redis.call('setrange', 'large', 40000000, 'x')`,
  },
])('the state of $preset', ({ preset, client, fill, change, flood }) => {
  const server = `require('http').createServer((_, it) => it.end()).listen(process.argv[1], '127.0.0.1')`;
  const { target, program } = httpSystem({
    start: [process.execPath, '-e', server, '{port}', '{db}'],
    services: { db: preset },
    read: 'GET /',
  });
  const { application } = applicationOf(target)!;

  describe('on a real server', unless(program === undefined ? null : whyMissing(program)), () => {
    let cluster: Cluster;
    let directory: string;
    beforeAll(async () => {
      directory = mkdtempSync(join(tmpdir(), 'stores-'));
      cluster = await processes().deploy({
        target,
        size: 2,
        seed: 1,
        runId: `stores-${process.pid}`,
        directory,
        history: recordHistory(),
      });
      execute(fill);
    });
    afterAll(async () => {
      await cluster.stop();
      rmSync(directory, { recursive: true, force: true });
    });

    function execute(text: string): void {
      const [executable, ...words] = client(new URL(cluster.locate!(cluster.nodes[1]!).url!).port, text);
      execFileSync(executable!, words);
    }

    function storesWith(keys: Partial<Application['requests']> = {}, services = application.services): Stores {
      const stores = new Stores({ ...application, services, requests: { ...application.requests, ...keys } }, cluster);
      onTestFinished(() => stores.close());
      return stores;
    }

    async function changesBy(text: string): Promise<readonly string[]> {
      const stores = storesWith();
      await stores.open();
      await stores.mark();
      execute(text);
      const lines = new Masks().linesOf(factsOf(await stores.changes(), names));
      return lines.map(({ fact, fields }) => `${fact.kind} ${fields.get('value') ?? ''}`.trim()).sort();
    }

    test('shows an insert, an update and a deletion that leave the count as it was', async () => {
      expect(await changesBy(change)).toEqual(['added 30', 'changed ±1', 'removed']);
    });

    if (preset !== 'redis') {
      test('shows equal rows and updates in a table without a key, and a new table', async () => {
        expect(await changesBy(`insert into keyless values ('a', 1), ('a', 1), ('b', 5)`)).toEqual([
          'added 1',
          'added 1',
          'added 5',
        ]);
        expect(await changesBy(`update keyless set value = 7 where name = 'b'`)).toEqual(['changed ±2']);
        expect(await changesBy('create table late as select 4 as value')).toEqual(['added 4']);
      });
    }

    test('is read from a server of others only with consent', async () => {
      const services = application.services.map((service) => ({ ...service, external: true as const }));
      const without = storesWith({}, services);

      expect((await without.open()).get('db')).toContain('readState: [db]');
      expect(await without.changes()).toEqual([]);
      expect((await storesWith({ readState: ['db'] }, services).open()).size).toBe(0);
    });

    test('is refused past its bound, until the large table is ignored', async () => {
      execute(flood);

      await expect(storesWith().open()).rejects.toThrow(
        /^the data of db cannot be read: .* such as large to "ignore"$/,
      );
      await expect(storesWith({ ignore: ['large'] }).open()).resolves.toEqual(new Map());
    });
  });
});
