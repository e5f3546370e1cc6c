import { expect, test } from 'vitest';
import { experimentsOf } from '../description/experiments-of.ts';
import { httpSystem } from '../description/target.ts';
import { defaultsOf } from './described.ts';

const notes = { start: 'web {port}', write: 'POST /notes {value}', read: 'GET /notes/{write.id}' };

function planOf(description: object) {
  const system = httpSystem({ ...notes, ...description });
  const experiments = experimentsOf(system, []);
  const { all, quick } = defaultsOf(system.target, experiments);
  const checksOf = (wanted: string) => experiments.find(({ name }) => name === wanted)?.checks.map(({ name }) => name);
  return { defaults: all.map(({ name }) => name), quick, checksOf };
}

test('experiments follow from the services, and checks from the promises', () => {
  const { defaults, quick, checksOf } = planOf({
    env: { SEARCH: '{search}' },
    services: { search: 'search {port}', indexer: 'indexer' },
    promises: { becomes: { state: 'indexed' }, without: { search: ['read'] } },
    invariant: 'audit',
  });

  expect(defaults).toEqual([
    ...['down', 'silent', 'answer-lost', 'slow', '500', '429', 'cut-off'].map((fault) => `app/search-${fault}`),
    ...['indexer', 'server'].flatMap((service) => [`app/${service}-killed`, `app/${service}-stopped`]),
  ]);
  expect(quick).toEqual(['app/search-down', 'app/search-silent', 'app/indexer-killed', 'app/server-stopped']);
  const common = ['kept', 'becomes', 'own-values', 'invariant', 'honest-errors', 'outside-named', 'answers-understood'];
  expect(checksOf('app/search-down')).toEqual([...common, 'without']);
  expect(checksOf('app/server-stopped')).toEqual([...common, 'drains']);
  expect(checksOf('nodes/acknowledged-writes')).toEqual([...common, 'completed-operations']);
});

test('the silence of a store ends with a round for its replica alone', () => {
  const services = { db: 'postgres', copy: 'follow {port} {data} {db.port}' };
  const all = experimentsOf(httpSystem({ ...notes, services, env: { DB: '{db}', COPY: '{copy.port}' } }), []);
  const roundsOf = (wanted: string) =>
    all.find(({ name }) => name === wanted)!.timeline.map(({ fault }) => fault.nodes);

  expect(roundsOf('app/db-silent').slice(2)).toEqual([{ names: ['db'] }, { names: ['db', 'copy'] }]);
  expect(roundsOf('app/copy-silent')).toHaveLength(3);
});

test('a key-value store keeps its experiments, and gets the suite only by name', () => {
  const { defaults, checksOf } = planOf({ write: 'PUT /{key} {value}', read: 'GET /{key}' });

  expect(defaults.filter((name) => name.startsWith('app/'))).toEqual([]);
  expect(checksOf('nodes/acknowledged-writes')).toContain('no-lost-elements');
  expect(checksOf('app/server-killed')).toContain('kept');
});

test.each([
  [{ write: undefined }, 'write: must be a request'],
  [{ write: 'POST /{write.id} {value}' }, 'write: {write.id} stands for nothing here'],
  [{ headers: { authorization: '{login.token}' } }, 'headers: {login.token} needs a "login" request'],
  [{ promises: { without: { cache: ['read'] } } }, 'promises.without: there is no service "cache"'],
  [{ promises: { once: { ask: 'GET {mail}/sent' } } }, 'promises.once.ask: there is no service "mail"'],
  [{ invariant: 'a', promises: { invariant: 'b' } }, 'invariant: stands under "promises" too'],
])('%j is refused', (description, message) => {
  expect(() => planOf(description)).toThrow(message);
});
