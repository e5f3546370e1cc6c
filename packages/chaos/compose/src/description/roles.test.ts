import { expect, test } from 'vitest';
import type { Model } from './model.ts';
import { storeUrl } from './stores.ts';
import { partsOf } from './topology.ts';

const entry = [{ service: 'web', port: 80 }];
const parts = (services: Model['services'], stated = {}, ...observed: readonly (readonly [string, string])[]) =>
  partsOf(
    { name: 'shop', services: { web: {}, ...services } },
    [],
    { entry, services: stated },
    observed.map(([from, to]) => ({ from, to })),
  );
const roles = (...given: Parameters<typeof parts>) =>
  parts(...given)
    .slice(1)
    .map(({ explanation }) => explanation);

test('images and labels give the first guess', () => {
  expect(
    roles({
      web: { image: 'traefik:3' },
      api: { labels: { 'traefik.http.routers.api.rule': 'Host(`api`)' } },
      sql: { image: 'vendor/mssql/server:2022' },
      admin: { image: 'adminer' },
    }),
  ).toEqual([
    'api: application, since web has a route to it, and is a reverse proxy',
    'sql: dependency, since its image is that of a store',
    'admin: tool, since it is named like a dashboard or a monitor',
  ]);
});

test("connections go before the guess, but not a monitor's, and the user's word before both", () => {
  const services = { web: { image: 'nginx' }, api: {}, data: {}, mailer: {}, prometheus: {} };
  const seen = [
    ['web', 'api'],
    ['api', 'data'],
    ['prometheus', 'mailer'],
  ] as const;
  expect(roles(services, {}, ...seen).slice(0, 3)).toEqual([
    'api: application, since web connected to it, and is a reverse proxy',
    'data: dependency, since api connected to it',
    'mailer: worker, since no service calls it',
  ]);
  const stated = { data: { role: 'worker' }, mailer: { role: 'dependency' } };
  expect(parts(services, stated, ...seen).slice(2, 4)).toMatchObject([stated.data, stated.mailer]);
});

test('only an unmarked service may turn out to be a job', () => {
  const found = parts({ buckets: {}, mailer: { restart: 'always' }, stated: {} }, { stated: { role: 'worker' } });
  expect(found.map(({ members }) => members[0]!.mayExit)).toEqual([undefined, 'as-job', undefined, undefined]);
});

test('a tmpfs counts unless it is a scratch folder', () => {
  const found = parts({ web: { tmpfs: ['/tmp:size=1m'] }, db: { volumes: [{ type: 'tmpfs', target: '/data' }] } });
  expect(found.map(({ tmpfs }) => tmpfs)).toEqual([undefined, '/data']);
});

test.each([
  [{ absent: {} }, 'none of the services'],
  [{ web: { role: 'worker' } }, 'an entry has no other role'],
  [{ web: { allowsExits: true } }, 'restart: always'],
])('services: %j is refused', (stated, message) => {
  expect(() => parts({}, stated)).toThrow(message);
});

test.each([
  [
    'postgres',
    'http://h:1',
    { environment: { POSTGRES_USER: 'shop', POSTGRES_PASSWORD: 'a@$$' } },
    'shop:a%40%24@h:1/shop',
  ],
  ['postgres', 'postgresql://h:1/shop?user=app&password=b', {}, 'app:b@h:1/shop'],
  ['mysql', 'mysql://app:b@h:1/shop', { environment: { MARIADB_ROOT_PASSWORD: 'c' } }, 'root:c@h:1/shop'],
  [
    'redis',
    'http://h:1',
    { command: ['sh', '-c', 'redis-server --requirepass "$$WORD"'], environment: { WORD: 'd' } },
    ':d@h:1/',
  ],
  [
    'mongodb',
    'mongodb://app:b@h:1/shop',
    { environment: { MONGO_INITDB_ROOT_USERNAME: 'root', MONGO_INITDB_ROOT_PASSWORD: 'c' } },
    'root:c@h:1/shop',
  ],
  ['redis', 'redis://h:1/2', {}, ':@h:1/2'],
])('%s at %s with %j is read as %s', (protocol, reached, service, rest) => {
  expect(storeUrl(protocol, reached, service, { name: 'shop', services: {} })).toBe(`${protocol}://${rest}`);
});
