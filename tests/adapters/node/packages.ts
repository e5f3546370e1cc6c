import { execFile } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { cached } from '../../support/cached.ts';

const SETS = {
  quick: 'express@5.3.0 pg@8.23.1 supertest@7.3.2 jest@30.2.0 vitest@4.1.0 vite@6.4.1',
  newest: `jest@30.2.0 vitest@4.1.0 vite@6.4.1 mocha@11.7.4 sinon@21.0.0 nock@14.0.10 msw@2.11.6 supertest@7.1.4 axios@1.12.2
    express@5.1.0 fastify@5.6.1 koa@3.0.1 @koa/router@14.0.0 @hapi/hapi@21.4.3
    pg@8.16.3 postgres@3.4.7 mysql2@3.15.2 ioredis@5.8.1 redis@5.8.3 mongoose@8.19.1 libsql@0.5.22`,
  next: `jest@30.5.2 vitest@5.1.2 vite@8.4.6 mocha@12.0.3 sinon@22.1.0 express@5.3.0 supertest@7.3.2
    pg@8.16.3 @electric-sql/pglite@0.6.4`,
  previous: `jest@29.7.0 ts-jest@29.4.5 typescript@5.9.3 vitest@3.2.4 vite@6.4.1 nock@13.5.6 supertest@6.3.4
    @nestjs/core@10.4.20 @nestjs/common@10.4.20 @nestjs/platform-express@10.4.20 reflect-metadata@0.2.2 rxjs@7.8.2
    express@4.21.2 fastify@4.29.1 pg@8.11.5 mysql@2.18.1 redis@4.7.1`,
  oldest: 'jest@26.6.3 supertest@6.1.3 express@4.17.1 mongoose@5.13.22 pg@8.5.1',
  vitest1: 'vitest@1.6.1 express@5.3.0 pg@8.23.1 supertest@7.3.2',
  vitest2: 'vitest@2.1.9 express@5.3.0 pg@8.23.1 supertest@7.3.2',
  scripts: `turbo@2.11.18 yarn@1.22.22 cross-env@10.1.0 jest@30.5.2 vitest@5.1.2 vite@8.4.6
    express@5.3.0 pg@8.23.1 supertest@7.3.2`,
  libraries: `nock@15.0.7 postgres@3.4.12 mongodb-memory-server-core@12.1.0 mongoose@9.14.2 vitest@5.1.2 vite@8.4.6
    prisma@7.10.1 @prisma/client@7.10.1 @prisma/adapter-pg@7.10.1 express@5.3.0 pg@8.23.1 supertest@7.3.2`,
  limits: `express@5.1.0 express-rate-limit@8.7.6 fastify@5.6.1 @fastify/rate-limit@11.3.0 pg@8.16.3 supertest@7.1.4
    @nestjs/core@10.4.20 @nestjs/common@10.4.20 @nestjs/platform-express@10.4.20 @nestjs/throttler@6.8.0 reflect-metadata@0.2.2 rxjs@7.8.2`,
  outside: `@aws-sdk/client-s3@3.1200.0 axios@1.23.0 got@14.6.6 nodemailer@11.4.1 openai@6.49.0 stripe@23.4.0 undici@7.30.5`,
  entries: `jest@30.2.0 vitest@4.1.0 vite@6.4.1 mocha@11.7.4 tsx@4.20.6 supertest@7.3.2 pg@8.23.1 hono@5.0.7 @hono/node-server@2.2.0
    @trpc/server@11.37.2 graphql@16.16.0 bullmq@6.9.0 ioredis@5.8.1 koa@3.0.1 @koa/router@14.0.0 koa-mount@4.2.0`,
  rollback: `jest@30.2.0 mocha@11.7.4 express@5.3.0 supertest@7.3.2 pg@8.23.1 postgres@3.4.12 pg-transactional-tests@1.2.2
    knex@3.3.0 sequelize@6.37.8 typeorm@0.3.27 reflect-metadata@0.2.2 slonik@49.10.9 zod@4.6.7 kysely@0.28.8`,
  mappers: `express@5.3.0 supertest@7.3.2 pg@8.23.1
    knex@3.3.0 sequelize@6.37.8 typeorm@1.1.4 reflect-metadata@0.2.2 drizzle-orm@0.45.4 mongoose@9.14.2 tsx@4.20.6`,
  prisma8: `prisma@8.0.2 @prisma/orm-postgres@8.0.1 @prisma/orm-family-sql@8.0.1 @prisma/orm-framework@8.0.1 @prisma/orm-target-postgres@8.0.1
    @prisma/orm-toolchain@8.0.1 temporal-polyfill@1.0.9 express@5.3.0 pg@8.23.1 supertest@7.3.2`,
  slonik23: 'jest@30.2.0 mocha@11.7.4 express@5.3.0 supertest@7.3.2 pg@8.23.1 slonik@23.9.0',
  compilers: 'c8@10.1.3 nyc@17.1.0 ts-node@10.9.2 tsx@4.20.6 typescript@5.9.3',
  node20: 'node@20.19.5',
  node22: 'node@22.20.0',
  node24: 'node@24.10.0',
  node26: 'node@26.15.1',
};

export type PackageSet = keyof typeof SETS;

/** npm takes no dependency that was published later, so the indirect ones are pinned too. */
const PUBLISHED_BEFORE = '2027-01-01';

/** Installs the set once for each machine, and returns its `node_modules`. */
export async function modulesOf(set: PackageSet): Promise<string> {
  // Only the package `node` needs its script, which picks the binary.
  const scripts = `--ignore-scripts=${!set.startsWith('node')}`;
  const flags = ['--no-audit', '--no-fund', '--legacy-peer-deps', `--before=${PUBLISHED_BEFORE}`, scripts];
  const words = ['install', ...flags, ...SETS[set].split(/\s+/)];
  const folder = await cached(`npm-${set}`, words.join(' '), (cwd) => {
    writeFileSync(join(cwd, 'package.json'), '{ "private": true }');
    return promisify(execFile)('npm', words, { cwd });
  });
  return join(folder, 'node_modules');
}
