import { describe, expect, test } from 'vitest';
import { isolate } from './isolate.ts';
import { jobsOf, type Model } from './model.ts';
import { composeSchema } from './schema.ts';
import { partsOf } from './topology.ts';

const entry = [{ service: 'web', port: 80 }];
const modelOf = (services: Model['services']): Model => ({ name: 'shop', services: { web: {}, ...services } });
const parts = (services: Model['services']) => partsOf(modelOf(services), [], { entry });

describe('the services of a Compose model', () => {
  test.each([
    ['URL', 'postgres://user:secret@data:5432/shop', 'dependency'],
    ['URL', 'jdbc:mysql://data/shop', 'dependency'],
    ['BROKERS', 'other:9092,data:9092', 'dependency'],
    ['DB_HOST', 'data', 'dependency'],
    ['DB_NAME', 'data', 'worker'],
    ['URL', 'http://data.example/data', 'worker'],
    ['URL', 'postgres://data:secret@other/data', 'worker'],
  ])('%s=%s makes "data" a %s', (name, value, role) => {
    expect(parts({ web: { environment: { [name]: value } }, data: {} })[1]).toMatchObject({ role });
  });

  test('a known store is a dependency of the services in its network alone', () => {
    const found = parts({ db: { image: 'postgres:17' }, mailer: { networks: { other: null } } });
    expect(found.map(({ role, calls }) => [role, calls])).toEqual([
      ['server', ['db']],
      ['dependency', []],
      ['worker', []],
    ]);
  });

  test('names stay apart, and a service without replicas has no node', () => {
    const found = parts({ a_b: { deploy: { replicas: 2 } }, 'A.b': {}, clients: {}, '3d': {}, off: { scale: 0 } });
    expect(found.flatMap(({ nodes }) => nodes)).toEqual(['web', 'a-b-1', 'a-b-2', 'a-b-2-2', 'clients-2', 's3d']);
  });

  test('a list of jobs replaces the guess by name', () => {
    const web = { depends_on: { schema: { condition: 'service_completed_successfully' } } };
    const model = modelOf({ web, schema: {}, db_seed: {}, minit: {}, 'seed-node': { restart: 'always' } });
    expect(jobsOf(model)).toEqual(['schema', 'db_seed']);
    expect(jobsOf(model, ['minit'])).toEqual(['schema', 'minit']);
  });
});

describe("the run's own project", () => {
  const isolated = (model: Model) => JSON.parse(isolate(model, entry).model({ run: '1' }, '/copies'));

  test('writes to no path of the user, and nested mounts share one copy', () => {
    const bind = (source: string, read_only = false) => ({ type: 'bind', source, read_only });
    const volumes = [bind('/shop/data/a', true), bind('/shop/data'), bind('/shop/data2', true), bind('/proc')];
    expect(isolated(modelOf({ web: { volumes } })).services.web.volumes).toMatchObject([
      bind('/copies/0/a', true),
      bind('/copies/0'),
      bind('/shop/data2', true),
      bind('/proc', true),
    ]);
  });

  test('has new volumes, also where a driver would bind a folder', () => {
    const volumes = { a: { external: true, name: 'a' }, b: { driver_opts: { o: 'bind', device: '/shop' } } };
    expect(isolated({ ...modelOf({}), volumes }).volumes).toEqual({
      a: { labels: { run: '1' } },
      b: { labels: { run: '1' } },
    });
  });

  test('gives a built image a tag of its own, in each service that uses it', () => {
    const { web, worker } = isolated(
      modelOf({ web: { build: {}, image: 'app' }, worker: { image: 'app:latest' } }),
    ).services;
    expect(web.image).toMatch(/^localhost\/qflow-chaos-build:/);
    expect(worker.image).toBe(web.image);
  });

  test('gives that tag to the hooks and the mounts that name the image', () => {
    const pre_start = [{ image: 'app' }, { image: 'busybox' }, {}];
    const { web, worker } = isolated(
      modelOf({
        web: { build: {}, image: 'app', pre_start },
        worker: { image: 'other', pre_start, volumes: [{ type: 'image', source: 'app' }] },
      }),
    ).services;
    const hooks = [{ image: web.image }, { image: 'busybox' }, {}];
    expect([web.pre_start, worker.pre_start]).toEqual([hooks, hooks]);
    expect([worker.image, worker.volumes[0].source]).toEqual(['other', web.image]);
  });

  test('takes no volumes from a container outside', () => {
    expect(() => isolated(modelOf({ web: { volumes_from: ['container:db'] } }))).toThrow('"volumes_from" of web');
  });
});

test.each([
  [{ entry: 'web' }, 'such as web:3000'],
  [{ entry: ['web:70000'] }, 'such as web:3000'],
  [{ compose: {} }, 'needs "file" or "project"'],
  [{ compose: { project: 'shop', file: 'compose.yaml' } }, 'takes no other key'],
])('%j is refused', (mistake, message) => {
  const { error } = composeSchema.safeParse({ compose: 'compose.yaml', entry: 'web:80', read: 'GET /', ...mistake });
  expect(error?.issues[0]?.message).toContain(message);
});
