import type { Service } from '@qflow/core';
import { expect, test } from 'vitest';
import type { Application } from './application.ts';
import { quickNames } from './quick.ts';

const service = (name: string, role: NonNullable<Service['role']>, ...calls: string[]): Service => ({
  name,
  role,
  calls,
  nodes: [`${name}-1`],
  tolerance: 0,
});
const web = service('web', 'server', 'cache', 'ledger');
const [cache, ledger] = [service('cache', 'dependency'), service('ledger', 'dependency')];
const tools = [service('adminer', 'worker', 'ledger'), service('grafana', 'worker')];

interface Setup {
  /** Bytes by link, as in `'web ledger'`. */
  readonly traffic?: Readonly<Record<string, number>>;
  readonly scenarios?: readonly string[];
  readonly promises?: object;
}

function firstFour(services: readonly Service[], { traffic, scenarios, promises }: Setup = {}) {
  const application = {
    services,
    requests: { promises },
    operations: [promises ?? {}],
    hosting: {},
  } as unknown as Application;
  const runnable = services.flatMap(({ name, role }) =>
    (scenarios ?? (role === 'dependency' ? ['down', 'silent', 'answer-lost'] : ['killed', 'stopped'])).map(
      (one) => `app/${name}-${one}`,
    ),
  );
  const links =
    traffic &&
    Object.entries(traffic).map(([link, bytes]) => {
      const [from, to] = link.split(' ');
      return { from: `${from}-1`, to: `${to}-1`, bytes };
    });
  return quickNames(application, runnable, links)
    .slice(0, 4)
    .map((name) => name.slice('app/'.length));
}

test('the store that the requests reach comes first, then the entry, and idle services last', () => {
  expect(firstFour([web, cache, ledger, ...tools], { traffic: { 'web ledger': 900, 'web cache': 0 } })).toEqual([
    'ledger-down',
    'web-stopped',
    'web-killed',
    'ledger-answer-lost',
  ]);
});

test('each store that is reached comes before the entry, the busiest first', () => {
  const traffic = { 'web cache': 90, 'ledger web': 900 };

  expect(firstFour([web, cache, ledger], { traffic }).slice(0, 3)).toEqual([
    'ledger-down',
    'cache-down',
    'web-stopped',
  ]);
});

test('the store behind a proxy comes before the services on the way', () => {
  const services = [service('proxy', 'server', 'api'), service('api', 'dependency', 'ledger'), ledger];

  expect(firstFour(services, { traffic: { 'proxy api': 900, 'api ledger': 90 } }).slice(0, 3)).toEqual([
    'ledger-down',
    'proxy-stopped',
    'api-down',
  ]);
});

test('a busy worker and its store follow the entry', () => {
  const services = [web, cache, ledger, ...tools, service('mailer', 'worker', 'cache', 'ledger')];
  const traffic = { 'web cache': 90, 'mailer cache': 90, 'mailer ledger': 900 };

  expect(firstFour(services, { traffic })).toEqual(['cache-down', 'web-stopped', 'mailer-killed', 'ledger-down']);
});

test('a store that no description names is found by its traffic', () => {
  const services = [service('web', 'server'), ...tools, service('vault', 'worker')];

  expect(firstFour(services, { traffic: { 'web vault': 900 } }).slice(0, 2)).toEqual(['vault-killed', 'web-stopped']);
});

test('the next best scenario replaces one that cannot run', () => {
  const setup = { traffic: { 'web ledger': 900 }, scenarios: ['deleted', 'evicted'] };

  expect(firstFour([web, cache, ledger], setup).slice(0, 2)).toEqual(['ledger-deleted', 'web-deleted']);
});

test('without traffic a database comes before a cache, and the entry before the workers', () => {
  const services = [service('web', 'server', 'cache', 'db'), cache, service('db', 'dependency'), ...tools];

  expect(firstFour(services).slice(0, 3)).toEqual(['db-down', 'cache-down', 'web-stopped']);
});

test('a stated promise is tested', () => {
  const setup = { traffic: { 'web ledger': 900 }, promises: { once: {}, without: { cache: ['read'] } } };

  expect(firstFour([web, cache, ledger], setup)).toEqual([
    'ledger-down',
    'ledger-answer-lost',
    'cache-silent',
    'web-stopped',
  ]);
});
