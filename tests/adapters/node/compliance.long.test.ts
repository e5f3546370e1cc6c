import { adapterCompliance } from '../compliance.ts';
import { type Choice, shop } from './shop.ts';

const row = (name: string, command: string, choice: Choice) =>
  adapterCompliance(`${name}, Node.js ${choice.node}`, () => shop(command, choice));

row('Jest 30, axios, Koa, mysql2', 'jest compliance', {
  node: 24,
  stores: 'mysql',
  variables: { CLIENT: 'koa', STORE: 'mysql', DRIVER: 'mysql2' },
});
row('Jest 29, ts-jest, NestJS, pg', 'jest --config nest/jest.json', { node: 20, packages: 'previous' });
row('Jest 26, Express 4, Mongoose 5', 'jest compliance', {
  node: 20,
  packages: 'oldest',
  stores: 'mongodb',
  variables: { STORE: 'mongoose' },
});
row('Vitest 4, Fastify 5, postgres.js', 'vitest --globals compliance', {
  node: 24,
  variables: { CLIENT: 'fastify', STORE: 'postgres' },
});
row('Vitest 3 with threads, Fastify 4, mysql', 'vitest --globals --pool threads compliance', {
  node: 20,
  packages: 'previous',
  stores: 'mysql',
  variables: { CLIENT: 'fastify', STORE: 'mysql', DRIVER: 'mysql' },
});
row('Mocha, hapi, ioredis', 'mocha compliance', {
  node: 24,
  stores: 'redis',
  variables: { CLIENT: 'hapi', STORE: 'redis', DRIVER: 'ioredis' },
});
row('Mocha, fetch, a child process, redis', 'mocha --timeout 10000 compliance', {
  node: 20,
  stores: 'redis',
  variables: { CLIENT: 'child', STORE: 'redis', DRIVER: 'redis' },
});
row('node:test, Express 5, Mongoose 8', 'node --test compliance/cards.spec.js', {
  node: 24,
  stores: 'mongodb',
  variables: { STORE: 'mongoose' },
});
