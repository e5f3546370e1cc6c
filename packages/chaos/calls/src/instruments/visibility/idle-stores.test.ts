import type { CallTraffic, Service } from '@qflow/core';
import { expect, test } from 'vitest';
import { idleStoresOf } from './idle-stores.ts';

const protocols: Record<string, string> = {
  db: 'postgres',
  pooler: 'postgres',
  logs: 'mongodb',
  kv: 'redis',
  pay: 'http',
};

test.each([
  ['db kv', ['web db', 'web kv'], [], false],
  ['db kv', ['web kv'], ['db'], true],
  ['db kv', ['web db'], ['kv'], false],
  ['db logs', ['web db'], ['logs'], false],
  ['kv pay', ['web pay'], ['kv'], true],
  ['pay', [], [], false],
  ['db', ['web db tls'], [], false],
  ['db pooler', ['pooler db', 'web pooler'], [], false],
  ['db pooler', ['pooler db'], ['db', 'pooler'], true],
  ['db tool', ['tool db'], ['db'], true],
])('of "%s" with the calls %j, %j are idle; no database is used: %s', (described, calls, names, hasNoDatabase) => {
  const services = `web ${described}`
    .split(' ')
    .map((name) => ({ name, nodes: [name], protocol: protocols[name], isTool: name === 'tool' }) as Service);
  const traffic = calls
    .map((call) => call.split(' '))
    .map(([from, to, protocol = protocols[to!]]) => ({ from, to, protocol }));
  const silent = services.map(({ name }) => ({ from: 'web', to: name, protocol: null }));

  expect(idleStoresOf(services, [...silent, ...traffic] as CallTraffic[])).toEqual({ names, hasNoDatabase });
});
