import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crash, stallLinks } from '@qflow/core';
import { expect, test } from 'vitest';
import { folderWith } from '../../presets/installed.ts';
import { projectWith } from '../../testing/deployed-services.ts';
import { httpSystem } from '../target.ts';
import { mistakeInUrl, movedTo } from './external.ts';
import { withServices } from './references.ts';

const requests = { read: 'GET /{key}', write: 'PUT /{key} {value}' };
const systemWith = (keys: object) => httpSystem({ start: 'node web.js {port}', ...requests, ...keys });
const withDb = (db: unknown, DB = '{db}') => ({ env: { DB }, services: { db } });

test('placeholders decide the roles, calls and protocols', () => {
  const { target } = systemWith({
    nodes: 2,
    start: 'node web.js {port} http://{api.host}:{api.port} {mail.port}',
    env: { DB: '{db}' },
    services: { db: 'postgres', api: ['api', '{port}'], mail: { start: 'smtp', port: 2525 }, jobs: 'jobs {server}' },
  });

  expect(target.services?.map(({ nodes, role, calls, protocol }) => [nodes, role, calls, protocol])).toEqual([
    [['server-1', 'server-2'], 'server', ['db', 'api', 'mail'], undefined],
    [['db'], 'dependency', [], 'postgres'],
    [['api'], 'dependency', ['db'], 'http'],
    [['mail'], 'dependency', ['db'], undefined],
    [['jobs'], 'worker', ['server', 'db'], undefined],
  ]);
});

test('a store with "before" alone keeps its numbered nodes', () => {
  expect(systemWith({ nodes: 3, before: 'make' }).target).toMatchObject({ size: 3, services: undefined });
});

test.each([
  [withDb('postgres', '{bd}'), 'env.DB: {bd} stands for nothing; known are {db}'],
  [withDb('postgres', '{bd.host}'), 'env.DB: {bd.host} stands for nothing'],
  [withDb('postgres', '{db.usr}'), 'this service has {db} {db.host} {db.port} {db.data} {db.user} {db.name} {db.jdbc}'],
  [withDb('redis', '{db.jdbc}'), '{db.jdbc} stands for nothing'],
  [withDb('postgres', ''), 'services.db: no service is told its address'],
  [withDb('node db.js'), 'services.db: must be told where to listen'],
  [withDb('postgresql'), 'services.db: the presets are postgres, mysql'],
  [withDb('redis:7'), 'services.db: the presets are postgres, mysql'],
  [withDb('redis://127.0.0.1'), 'write { url'],
  [withDb(null), 'services.db: must be a command, postgres, mysql'],
  [withDb('a && b'), 'services.db: it runs without a shell'],
  [withDb({ preset: 'redis', settings: { bind: '0.0.0.0' } }), 'services.db.settings.bind: the preset sets this'],
  [withDb({ preset: 'redis', settings: { port: 7001 } }), 'write "port" beside "preset"'],
  [{ ...withDb({ preset: 'redis', port: 7001 }), port: 7001 }, 'services.db.port: server has this port too'],
  [{ ...withDb({ preset: 'redis', port: 7001 }), traffic: { run: 'x', port: 7001 } }, '"traffic" has this port too'],
  [withDb({ url: 'postgres://db.invalid/shop' }), 'services.db.url: db.invalid is beyond loopback'],
  [{ files: { '../a': 'a' } }, 'must be a path within {data}'],
  [{ files: { '/a': 'a' } }, 'must be a path within {data}'],
  [{ files: { a: '.' } }, 'must be a file of UTF-8 text'],
  [{ services: { jobs: { start: 'x', files: { a: 'missing' } } } }, 'services.jobs.files.a: the template'],
  [{ services: { data: 'x' } }, 'the name "data" is reserved'],
  [{ services: { My_Db: 'x' } }, 'lower-case letters'],
  [{ services: {}, upgrade: 'x' }, 'upgrade: cannot be combined with "services"'],
  [
    { write: 'POST /notes {value}', read: 'GET /notes/{write.id}', upgrade: 'x' },
    'upgrade: with this key nothing refuses',
  ],
])('%j is refused', (keys, message) => {
  expect(() => systemWith(keys)).toThrow(message);
});

test.each(['127.0.0.1.invalid', 'localhost.invalid', 'localhost:secret@db.invalid', '192.0.2.1', '[2001:db8::1]'])(
  '%s needs consent',
  (host) => {
    expect(mistakeInUrl(`redis://${host}`, false)).toMatch(/^(?!.*secret).*allowRemoteWrites/);
    expect(mistakeInUrl(`redis://${host}`, true)).toBeNull();
  },
);

test.each([
  'localhost/a?host=db.invalid',
  'localhost,db.invalid/a',
  'localhost?a@db.invalid',
  'localhost#@db.invalid',
  '/a',
])('postgres://%s hides its host, and is refused even with consent', (rest) => {
  expect(mistakeInUrl(`postgres://${rest}`, true)).not.toBeNull();
});

test.each(['localhost', '127.0.0.2:6000', '[::1]'])(
  'a URL at %s needs no consent, and a proxy changes only its address',
  (host) => {
    const at = (address: string) => `postgresql+psycopg://me:p%40$1@${address}/shop?sslmode=disable`;

    expect(mistakeInUrl(at(host), false)).toBeNull();
    expect(movedTo(at(host), { host: '127.0.0.1', port: 9 })).toBe(at('127.0.0.1:9'));
  },
);

test('a service that runs already takes link faults only', () => {
  const { target } = systemWith(withDb({ url: 'redis://localhost' }));

  expect(target.refuses?.(crash({ nodes: 'all' }))).toContain('only its links');
  expect(target.refuses?.(crash({ nodes: 'leader' }))).toBeNull();
  expect(target.refuses?.(stallLinks({ nodes: { names: ['db'] } }))).toBeNull();
});

test.each([
  ['{port} {db.usr}', 'files.app.ini: {db.usr} stands for nothing'],
  ['{port} {{db}}', 'services.db: no service is told its address'],
  ['{db}', 'start: must tell each node where to listen'],
])('the template "%s" is refused', (text, message) => {
  const { directory } = projectWith({});
  writeFileSync(join(directory, 'template'), text);

  expect(() =>
    systemWith({ directory, start: 'web', files: { 'app.ini': 'template' }, services: { db: 'mysql' } }),
  ).toThrow(message);
});

test.each([
  ['mysql://root@127.0.0.1:9/app', 'root app jdbc:mysql://127.0.0.1:9/app'],
  [
    'postgres+psycopg://m%40e:secret@[::1]:9/shop?sslmode=disable',
    'm@e shop jdbc:postgresql://[::1]:9/shop?sslmode=disable',
  ],
])('%s has a user, a name and a JDBC URL', (url, parts) => {
  expect(
    withServices(
      '{db.user} {db.name} {db.jdbc}',
      () => url,
      () => undefined,
    ),
  ).toBe(parts);
});

test.each([
  ['{port}', false],
  ['{port} {data}/db', true],
])('with the template "%s", storage faults apply: %s', (text, hasData) => {
  const { directory } = projectWith({});
  writeFileSync(join(directory, 'template'), text);

  const { target } = systemWith({
    directory,
    start: 'web {data}/app.ini',
    files: { 'app.ini': 'template' },
    services: {},
  });

  expect(target.services).toMatchObject([{ hasData }]);
});

test('a missing program is reported at its service', () => {
  expect(systemWith({ services: { jobs: './missing' } }).program).toMatchObject({ saidIn: 'target.services.jobs' });
});

test('the newest installation that has all programs is found', () => {
  const { directory } = projectWith({});
  const programs = ['some-server', 'some-init'];
  for (const [version, count] of [
    ['9.6', 2],
    ['15', 2],
    ['17', 1],
  ] as const) {
    const folder = join(directory, `db@${version}/bin`);
    mkdirSync(folder, { recursive: true });
    for (const name of programs.slice(0, count)) writeFileSync(join(folder, name), '', { mode: 0o700 });
  }

  expect(folderWith(programs, [`${directory}/db*/bin`])).toBe(join(directory, 'db@15/bin'));
});
