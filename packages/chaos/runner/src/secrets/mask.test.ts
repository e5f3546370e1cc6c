import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { resultSchema } from '@qflow/core';
import { credentialsIn, credentialsOfVariables, maskOf, valuesNamed } from '@qflow/host/secrets';
import { recordOf } from '@qflow/report';
import { descriptionOf, httpSystem } from '@qflow/systems';
import { expect, onTestFinished, test } from 'vitest';
import { maskedOutputs, maskLogs } from '../run/masked-outputs.ts';
import type { Io } from '../terminal/io.ts';
import { maskedIo } from './masked-io.ts';

const secret = 'made-up-7';
const maskFor = (configuration: unknown) => maskOf(credentialsIn(configuration));
const usual = { nodes: 1, start: 'store {port}', read: 'GET /{key}', write: 'PUT /{key} {value}' };

test.each([
  { headers: { authorization: `Bearer ${secret}` } },
  { headers: { Authorization: `Basic ${btoa(`ada:${secret}`)}` } },
  { headers: { 'x-anything': secret } },
  { headers: { cookie: `theme=dark; session=${secret}` } },
  { read: `GET /{key}?a=1&k=${secret}` },
  { write: `POST /{key} {"apiKey": "${secret}", "value": {value}}` },
  { nodes: [{ url: `http://ada:${secret}@127.0.0.1:1` }] },
  { env: { DATABASE_URL: `redis://:${secret}@127.0.0.1` } },
  { env: { PGPASSWORD: secret } },
  { start: `store --quiet --requirepass '${secret}'` },
  { start: ['store', '--token', secret] },
  { start: `store --set=db.password=${secret}` },
  { command: ['curl', '-H', `X-Api-Key: ${secret}`] },
  { start: `store --user admin:${secret}` },
  { start: ['curl', '-u', `admin:${secret}`] },
  { env: { SLACK_WEBHOOK_URL: `http://127.0.0.1:1/services/T01/${secret}` } },
  { env: { NOTIFY: `https://chat.example/api/webhooks/1/${secret}` } },
  { env: { MYSQL_DSN: `app:${secret}@tcp(127.0.0.1:1)/app` } },
  { env: { DB: `jdbc:oracle:thin:app/${secret}@//127.0.0.1/app` } },
  { env: { DB: `Server=127.0.0.1;Uid=sa;Pwd=${secret};` } },
  { env: { DB: `host=127.0.0.1 password='${secret}'` } },
  { env: { API_KEYS: secret } },
  { env: { PRIVATE_KEY_BASE64: secret } },
  { env: { DB_PW: secret } },
  { webhook: { url: `https://hooks.example/services/${secret}` } },
  descriptionOf({ ...httpSystem({ ...usual, headers: { 'x-key': secret } }).target }),
])('finds the credential in %j', (configuration) => {
  expect(maskFor(configuration).ownText(`unknown: ${secret}.`)).toBe('unknown: ***.');
});

test('settings are no credentials', () => {
  const configuration = {
    headers: { 'content-type': 'application/json', 'x-reads': 'linearizable' },
    read: 'GET /kv?key={key}&consistency=linearizable',
    start: ['store', '--auth', '--port', '{port}', '--key-file', 'tls/node1', '--auth=false', '--user', '1000:1000'],
    env: {
      TOKEN: 'Bearer {login.accessToken}',
      PWD: '/srv/shop1',
      IMAGE: 'shop:1.2@sha256:abc',
      SECRETS: '{data}/secrets',
    },
  };

  expect(credentialsIn(configuration)).toEqual([]);
  expect(credentialsOfVariables({ PWD: '/srv/shop1', GIT_AUTHOR_NAME: 'Ada Lovelace', API_TOKEN: secret })).toEqual([
    secret,
  ]);
});

test.each(['STRIPE_SK', 'GITHUB_PAT'])('the variable %s is a credential', (name) => {
  expect(credentialsOfVariables({ [name]: secret, SORT_TASK: 'by-name-1' })).toEqual([secret]);
});

test('masks a credential that is encoded, or cut off by an excerpt', () => {
  const odd = 'Ab3/+ "é"=0123456789';
  const { text } = maskOf([odd]);

  expect(text(`${encodeURIComponent(odd)} ${JSON.stringify(odd)} ${odd.slice(0, 11)}…`)).toBe('*** "***" ***…');
});

test('masks unknown credentials by their syntax, and no key of the workload', () => {
  expect(maskOf([]).text('pg://ada:p@ss@db/?key=k1&access_token=x; with Bearer abcdefg1')).toBe(
    'pg://ada:***@db/?key=k1&access_token=***; with Bearer ***',
  );
});

test.each(['pass', 'fail', 'nodes', 'leader-failure', 'safety', '2026', '1'])(
  'the password "%s" changes no verdict or name',
  (password) => {
    const fixture = new URL('../../../report/fixtures/result.json', import.meta.url);
    const result = resultSchema.parse(JSON.parse(readFileSync(fixture, 'utf8')));
    const withoutReasons = (value: unknown) => JSON.stringify(value, (name, part) => (name === 'reason' ? null : part));

    const masked = resultSchema.parse(maskFor({ env: { PASSWORD: password } }).data(result));

    expect(withoutReasons(recordOf(masked))).toBe(withoutReasons(recordOf(result)));
  },
);

test('a plain word is masked in the error of an operation, and nowhere else in it', () => {
  const operation = { process: 1, type: 'fail', f: 'read', key: 'read', value: ['read'], error: 'read is already bad' };

  expect(maskOf(['read']).data(operation)).toEqual({ ...operation, error: '*** is already bad' });
});

test('masks a log across chunks, and keeps its other bytes', async () => {
  const deployment = mkdtempSync(join(tmpdir(), 'qflow-logs-'));
  onTestFinished(() => rmSync(deployment, { recursive: true }));
  const log = join(deployment, 'logs/n1.err');
  const content = (word: string) => Buffer.concat([Buffer.alloc(65_530, 0xff), Buffer.from(`\n${word}\n${word}`)]);
  mkdirSync(join(deployment, 'logs'));
  writeFileSync(log, content('mädé-up-7'));

  await maskLogs(deployment, maskOf(['mädé-up-7']));

  expect(readFileSync(log).equals(content('***'))).toBe(true);
});

test.each([
  ['error', true, 'no\ufffdok\n'],
  ['out', false, 'no\ufffdok\n'],
  ['out', true, '\u001b[31mno\ufffdok\n'],
] as const)('%s with colors %s passes no foreign terminal codes', (stream, colors, shown) => {
  const written: string[] = [];
  const io = { colors, columns: () => undefined, [stream]: (text: string) => written.push(text) } as unknown as Io;

  maskedIo(io, maskOf([]))[stream]('\u001b[31mno\u001b[2J\rok\n');

  expect(written).toEqual([shown]);
});

test('alerts and reporters get masked copies', async () => {
  const received: unknown[] = [];
  const receive = async (value: unknown) => void received.push(value);
  const { alerts, reporters } = maskedOutputs(
    {
      alerts: [{ name: 'a', on: ['abort'], send: receive }],
      reporters: [{ name: 'r', onProgress: receive }],
    },
    maskOf([secret]),
  );

  await alerts[0]?.send({ event: 'abort', run: 'r', experiment: 'nodes/a', at: '', reason: secret });
  reporters[0]?.onProgress?.({ kind: 'cut', id: 'nodes/a', reason: secret });

  expect(received).toMatchObject([{ reason: '***' }, { reason: '***' }]);
});

test.each(['MadeUp04{Br4ce}x', 'MadeUp04{brace}x'])('the password %s is no placeholder', (password) => {
  expect(maskFor({ env: { ADMIN_PASSWORD: password } }).ownText(`got ${password}`)).toBe('got ***');
});

test('masks the settings that a program logs and no file names, and no place in a file', () => {
  const { text } = maskOf([]);

  expect(text(`{"refresh_token":"${secret}"} { dbPassword: '${secret}' } API_KEY=${secret}`)).toBe(
    `{"refresh_token":"***"} { dbPassword: '***' } API_KEY=***`,
  );
  for (const plain of ['psql:audit.sql:3', '{"key":"item-12345","token":"1234567890123"}'])
    expect(text(plain)).toBe(plain);
});

test('the name of a credential stays', () => {
  expect(maskFor({ env: { ADMIN_PASSWORD: secret } }).text(`{"ADMIN_PASSWORD":"${secret}"}`)).toBe(
    '{"ADMIN_PASSWORD":"***"}',
  );
});

test('a declared secret is masked everywhere, even if it is a word', () => {
  const file = { env: { SEED: 'correct-horse' }, start: ['store', '--pin', '4711', '--code=battery'] };
  const declared = ['SEED', 'pin', 'code'].flatMap((name) => valuesNamed(name, file));

  expect(maskOf([], declared).ownText('correct-horse 4711 battery')).toBe('*** *** ***');
});

test.each([
  [{ write: 'POST / {"key": "leaves"}' }, 'no serial order leaves this state: {"key": "leaves"}'],
  [{ write: 'POST /?key=leaves {"project_key": "state"}' }, 'no serial order leaves this state'],
  [{ env: { DB: 'postgres://postgres@db/app' } }, 'postgres has stopped'],
  [{ env: { PGPASSWORD: 'postgres' } }, 'storage/postgresql/pool.py cannot reach postgres://db'],
])('%j does not damage "%s"', (configuration, text) => {
  expect(maskFor(configuration).text(text)).toBe(text);
});

test.each([secret, 'password', 'x'])('a body with the password "%s" keeps its form', (password) => {
  const login = `POST /login {"password": "${password}"}`;
  const { text, ownText } = maskFor({ login });
  const masked = 'POST /login {"password": "***"}';

  expect([ownText(login), text(text(login)), JSON.parse(text(JSON.stringify(login)))]).toEqual([
    masked,
    masked,
    masked,
  ]);
});

test('a password that is a word changes no title, place or command of a finding', () => {
  const finding = {
    consequence: 'data',
    title: 'acknowledged data is missing',
    places: [{ file: 'src/data/orders.py' }],
    experiments: ['races/data'],
    again: 'qflow-chaos run races/data',
  };

  expect(maskOf(['data']).data(finding)).toEqual(finding);
});

test.each([
  `smtp://ada:${secret}@mail.example`,
  `https://api.example/v1?format=json&api_key=${secret}`,
  `Server=db;User Id=shop_user;Password=${secret};`,
])('finds the credential within the variable %s', (ADDRESS) => {
  expect(credentialsOfVariables({ ADDRESS, OTHER: 'postgres://shop_user@db/shop?sslmode=verify-full' })).toEqual([
    secret,
  ]);
});

test('masks a credential that a test runner has cut off with three dots', () => {
  expect(maskOf(['Ab3dEf6hIj9lMn2p']).log("assert 'Ab3dEf6hI...")).toBe("assert '***...");
});

test('a credential that is known with the word before it is masked in the words of a stored command', () => {
  const { rerun } = maskOf(['--password root']).data({ rerun: { testCommand: ['pytest', '--password', 'root'] } });

  expect(rerun.testCommand).toEqual(['pytest', '--password', '***']);
});
