import { existsSync } from 'node:fs';
import { describe, expect, onTestFinished, test } from 'vitest';
import {
  host,
  pgbouncer,
  postgresProgram,
  run,
  startPgbouncer,
  startPostgres,
} from '../../packages/chaos/protocols/src/testing/servers.ts';
import { needs } from '../support/needs.ts';
import { ordersWith, product, project, withPostgres } from './run.ts';

describe(
  'a shared database behind PgBouncer',
  needs(existsSync(pgbouncer), 'PgBouncer: apt-get install pgbouncer'),
  () => {
    test('takes the writes of another client after a run has read it', withPostgres, async () => {
      const server = await startPostgres();
      onTestFinished(server.stop);
      const pooler = await startPgbouncer(server);
      onTestFinished(pooler.stop);
      const url = `postgres://postgres@${host}:${pooler.port}/postgres`;

      const file = ordersWith('', { services: { db: { url } }, readState: ['db'], operations: { product } });
      const { status, said } = await project(file).run('calls/product');

      expect(status, said).toBe(0);
      const { stdout } = await run(postgresProgram('psql'), [
        '-X',
        url,
        '-c',
        "insert into products (name) values ('later')",
      ]);
      expect(stdout).toBe('INSERT 0 1\n');
    });
  },
);
