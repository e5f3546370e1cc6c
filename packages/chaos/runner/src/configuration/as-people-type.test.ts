// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this syntax is the subject
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { writtenSystemSchema } from '@qflow/systems';
import { afterAll, expect, test } from 'vitest';
import { catalogues } from '../plugins/catalogues.ts';
import { requestFor } from '../request/first-look.ts';
import type { Io } from '../terminal/io.ts';
import { readConfiguration } from './read.ts';

const directory = mkdtempSync(join(tmpdir(), 'qflow-typed-'));
afterAll(() => rmSync(directory, { recursive: true }));
const variables = { PATH: process.env.PATH, MINE: 'inherited' };

const fileWith = (lines: string, top = '') => `${top}\ntarget:\n  read: GET /\n${lines.replace(/^/gm, '  ')}\n`;
const started = (lines: string, top?: string) => fileWith(`start: node web.js {port}\n${lines}`, top);

function read(text: string) {
  const warnings: string[] = [];
  writeFileSync(join(directory, 'c.yaml'), text);
  const { target } = readConfiguration('c.yaml', directory, variables, (line) => warnings.push(line));
  return { ...writtenSystemSchema.parse(target), warnings };
}

test('text reaches programs as it was typed, also through an anchor that is a number elsewhere', () => {
  const lines = `version: 1.10
port: *port
headers: { x-version: 2.50 }
env: { V: 1.10, ZIP: 01234, BIG: 123456789012345678, M: 1e3, ON: True, HEX: 0x1F, PORT: *port }
services: { env: { start: [node, worker.js, 1.10], port: 8081 } }`;

  expect(read(started(lines, 'x-port: &port 8080'))).toMatchObject({
    version: '1.10',
    port: 8080,
    headers: { 'x-version': '2.50' },
    env: { V: '1.10', ZIP: '01234', BIG: '123456789012345678', M: '1e3', ON: 'True', HEX: '0x1F', PORT: '8080' },
    services: { env: { start: ['node', 'worker.js', '1.10'], port: 8081 } },
    warnings: [],
  });
});

test.each([
  ['before: |\n  node a.js\n  node b.js ${MINE}', ['node a.js', 'node b.js inherited']],
  ['before:\n  node a.js\n  node b.js', ['node a.js', 'node b.js']],
  [
    "before: |\n  # it's first\n  node a.js \\\n  node\n\n  node b.js\n  --fast",
    ['node a.js node', 'node b.js --fast'],
  ],
  ['before: |\n  env A=1\n  node a.js', ['env A=1 node a.js']],
  ["before: |\n  sh -c 'node a.js\n  node b.js'", ['sh -c node a.js\nnode b.js']],
  ['before: >\n  node a.js\n  node', ['node a.js node']],
])('%j runs %j', (lines, commands) => {
  const { before, warnings } = read(started(lines));

  expect([before?.map((words) => words.join(' ')), warnings]).toEqual([commands, []]);
});

function withSeedProgram(): void {
  mkdirSync(join(directory, 'app/bin'), { recursive: true });
  writeFileSync(join(directory, 'app/bin/seed-shop'), '', { mode: 0o755 });
}

test.each([
  'directory: app\nbefore: "node a.js\\nbin/seed-shop"',
  'directory: ${APP:-app}\nbefore: "node a.js\\nbin/seed-shop"',
  'directory: app\nenv: ["PATH=bin:${PATH}"]\nbefore: "node a.js\\nseed-shop"',
  'directory: app\ntraffic: "node a.js\\nbin/seed-shop"',
  'directory: app\ntraffic: { run: "node a.js\\nseed-shop", env: { PATH: bin } }',
])('the programs of %j are looked for where they will run', (lines) => {
  withSeedProgram();
  const { before, traffic, warnings } = read(started(lines));

  expect([before ?? traffic?.run, warnings]).toEqual([[['node', 'a.js'], [expect.stringMatching(/seed-shop$/)]], []]);
});

test('with Compose, the programs of the traffic are looked for beside its file', () => {
  withSeedProgram();
  writeFileSync(
    join(directory, 'c.yaml'),
    'target: { compose: app/compose.yaml, entry: web:3000, traffic: "node a.js\\nbin/seed-shop" }',
  );

  expect(readConfiguration('c.yaml', directory, variables).target).toMatchObject({
    traffic: [['node', 'a.js'], ['bin/seed-shop']],
  });
});

test('a line that is no program stays an argument, with a warning', () => {
  expect(read(started('before: |\n  node a.js\n  pyhton seed.py'))).toMatchObject({
    before: [['node', 'a.js', 'pyhton', 'seed.py']],
    warnings: [expect.stringContaining('"pyhton" becomes an argument of the line above it')],
  });
});

test('a backslash joins the lines of a command', () => {
  expect(read(fileWith('start: |\n  node web.js \\\n    --port {port}')).start).toEqual([
    'node',
    'web.js',
    '--port',
    '{port}',
  ]);
});

test('takes merge keys, x- keys, a list of variables and files of variables, as Compose does', () => {
  writeFileSync(join(directory, '.env'), '# shared\r\nexport A=1.10\r\nB="two words" # why\r\nC=file\r\n');
  const lines = `x-note: unused
envFile: .env
env: [C=a=b, MINE]
services:
  worker: { start: node worker.js, env_file: [.env], env: { <<: *shared, C: own } }`;

  expect(read(started(lines, 'x-shared: &shared { C: shared, D: 01 }'))).toMatchObject({
    env: { A: '1.10', B: 'two words', C: 'a=b', MINE: 'inherited' },
    services: { worker: { env: { A: '1.10', C: 'own', D: '01' } } },
    warnings: [],
  });
});

function readVariables(text: string | Buffer, lines = '', top = '') {
  writeFileSync(join(directory, 'a.env'), text);
  return read(started(`envFile: a.env\n${lines}`, top));
}

test.each([
  ['A="left#right"', 'left#right'],
  ['## a#b\nA=left # c#d', 'left'],
  ['A="http://127.0.0.1/app#/home" # a comment', 'http://127.0.0.1/app#/home'],
  ['A= # a comment', ''],
  ["A = 'a # b\\n' # c", 'a # b\\n'],
  ['A="one\nB=two\\nthree"', 'one\nB=two\nthree'],
  ['A="{"a": 1}"', '{"a": 1}'],
  ['A=first\nA: last', 'last'],
  ['A={name}: {message}', '{name}: {message}'],
])('the line %j of an envFile holds %j', (text, A) => {
  const { env, warnings } = readVariables(text);

  expect([env, warnings]).toEqual([{ A }, []]);
});

test.each(['A=left#right', 'A=#ff8800', 'A="{"a": "#fff"}"', 'A=x#y # a comment'])(
  'the line %j of an envFile is refused without its value',
  (text) => {
    expect(() => readVariables(text)).toThrow(
      /^a\.env: a # would cut the value of A; quote the value, or put a space before a comment$/,
    );
    expect(readVariables(text, 'env: { A: own }').env).toEqual({ A: 'own' });
  },
);

test('an envFile that is no UTF-8 is refused', () => {
  expect(() => readVariables(Buffer.from('A=Größe', 'latin1'))).toThrow(/^a\.env is not UTF-8 text; save it as UTF-8$/);
});

test('unknown braces pass in the envFile of a service and of a fault, and not in "env"', () => {
  const service = 'services: { worker: { start: node worker.js, envFile: a.env } }';
  const fault = 'faults: { hot: { inject: a, verify: b, undo: c, envFile: a.env } }';

  expect(readVariables('A={message}', service, fault).warnings).toEqual([]);
  expect(() => readVariables('A={message}', "env: { A: '{prot}' }")).toThrow(/c\.yaml:6:\d+: .*stands for nothing/);
});

test('messages name the envFile', () => {
  expect(readVariables('A=1\nC=${A}').warnings).toEqual([
    'Warning: a.env: C is passed as typed, with its ${…}; set it under "env"',
  ]);
  expect(() => readVariables('\nA={db.prot}', 'services: { db: redis }')).toThrow('a.env: target.env.A: {db.prot}');
});

test.each([
  [started('before:\n  - node a.js\n  - node b.js'), 'target.before: a list holds the words of one command'],
  [started('envFile: none.env'), 'c.yaml:5:12: target.envFile: none.env cannot be read (ENOENT)'],
  [started('name: café'), 'target.name: may hold only the letters a to z'],
  [started('tolerates: 2'), 'target.tolerates: is more than the 1 of "nodes"'],
  [started('experiments: [nodes]'), '"target.experiments"; it belongs at the top of the file'],
  [started('within: 5s'), '"target.within"; it belongs under "target.promises"'],
  [started('promises: { rate: 5 }'), '"target.promises.rate"; it belongs under "target"'],
  ['target:\n  start: node a.js {port}\n  env:\n    read: GET /', 'c.yaml:4:5: "read" is indented too far'],
  ['```yaml\nseed: 1\n```', 'the fence of a Markdown block'],
  ['seed: 1\n---\nstrict: true', 'c.yaml:2:1: this "---" begins a second document'],
  ['schedules:\n  - name: a\n    cron: */5 1,2 * * *', "must stand in quotes: '*/5 1,2 * * *'"],
  ['schedules:\n  - name: a\n    cron: * * * * *', "must stand in quotes: '* * * * *'"],
  ['schedules:\n  - name: a\n    cron: @daily', "must stand in quotes: '@daily'"],
])('names the cause in %j', (text, cause) => expect(() => read(text)).toThrow(cause));

async function requested(text: string, names: readonly string[] = []) {
  const said: string[] = [];
  const io = { environment: variables, workingDirectory: directory, error: (line: string) => said.push(line) };
  writeFileSync(join(directory, 'c.yaml'), text);
  return { ...(await requestFor(names, { config: 'c.yaml' }, io as unknown as Io, catalogues())), said };
}

test('an empty file does not stand for all experiments on Qflow', async () => {
  await expect(requested('# target:\n')).rejects.toThrow('c.yaml is empty, so Qflow would be tested');
  expect((await requested('', ['nodes'])).said).toEqual(['Warning: c.yaml is empty\n']);
});

test('the names under "secrets" are masked, and one without a value is pointed out', async () => {
  const { mask, warnings } = await requested(started('env: { WORDS: correct-horse }', 'secrets: [WORDS, MINE, WRODS]'));

  expect(mask.ownText('correct-horse, inherited')).toBe('***, ***');
  expect(warnings).toEqual(['Warning: secrets: no variable, header or flag is named WRODS']);
});
