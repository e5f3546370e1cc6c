import { expect, test } from 'vitest';
import { command } from '../command/command.ts';
import { httpSystem } from '../description/target.ts';
import { etcd } from '../presets/etcd/etcd.ts';
import { redis } from '../presets/redis/redis.ts';
import type { WrittenTerms } from './terms.ts';

const store = { nodes: 1, start: 'store {port}', read: 'GET /{key}', write: 'PUT /{key} {value}' };
const nodes = { start: () => ({ executable: 'store', arguments: [] }) };
const targets = {
  httpSystem: (terms: WrittenTerms) => httpSystem({ ...store, ...terms }).target,
  command: (terms: WrittenTerms) => command({ nodes, tolerance: () => 0, ...terms }),
  etcd: (terms: WrittenTerms) => etcd(terms).target,
  redis: (terms: WrittenTerms) => redis(terms).target,
};

test.each(Object.entries(targets))('%s() takes promises and a pace', (_, targetWith) => {
  const promises = { consistency: 'eventual', failover: '15s', within: 30_000 } as const;

  expect(targetWith({ promises, startsWithin: '2m', timeout: '500ms', rate: 20 })).toMatchObject({
    promises: { consistency: 'eventual', failoverMs: 15_000, withinMs: 30_000 },
    startsWithinMs: 120_000,
    timeoutMs: 500,
    ratePerSecond: 20,
  });
});

test.each([
  [{ promises: { failover: 15 } }, /^promises\.failover: must be a time with its unit/],
  [{ promises: { consistency: 'strong' } }, /^promises\.consistency: must be linearizable or eventual/],
  [{ promises: { failOver: '1s' } }, /^promises: .*failOver/],
  [{ timeout: '0s' }, /^timeout: /],
  [{ startsWithin: 'soon' }, /^startsWithin: /],
  [{ rate: 0 }, /^rate: /],
])('refuses %j and names the key', (terms, message) => {
  expect(() => targets.httpSystem(terms as WrittenTerms)).toThrow(message);
  expect(() => targets.command(terms as WrittenTerms)).toThrow(message);
});

test.each(Object.entries(targets))('%s() has promises, even where none is stated', (_, targetWith) => {
  expect(targetWith({}).promises).toBeDefined();
});
