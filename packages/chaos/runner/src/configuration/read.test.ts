import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Misuse } from '@qflow/core';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { fromFile, readConfiguration } from './read.ts';

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'qflow-configuration-'));
});
afterEach(() => rmSync(directory, { recursive: true }));

function reading(name: string, content: string): () => unknown {
  writeFileSync(join(directory, name), content);
  return () => readConfiguration(name, directory);
}

test('reads YAML', () => {
  const read = reading('chaos.yaml', 'failureRate: 0.2\nduration: 30s\nexperiments: [nodes]\n');

  expect(read()).toEqual({ failureRate: 0.2, duration: '30s', experiments: ['nodes'] });
});

test('reads JSON', () => {
  expect(reading('chaos.json', '{"seed": 7, "strict": true}')()).toEqual({ seed: 7, strict: true });
});

test('an empty file says nothing, and fills nothing in', () => {
  expect(reading('chaos.yaml', '# later\n')()).toEqual({});
});

test.each([
  [
    'an unknown setting',
    'seed: 1\nfailurRate: 0.2\n',
    'chaos.yaml:2:1: unknown setting "failurRate"; did you mean "failureRate"?',
  ],
  [
    'a value of the wrong kind',
    'seed: 1\nfailureRate: often\n',
    'chaos.yaml:2:14: failureRate: must be a number from 0 to 1, and is "often"',
  ],
  [
    'a value out of range',
    'failureRate: 1.5\n',
    'chaos.yaml:1:14: failureRate: must be a number from 0 to 1, and is 1.5',
  ],
  [
    'a wrong entry of a list',
    'experiments:\n  - nodes\n  - 7\n',
    'chaos.yaml:3:5: experiments.1: must be a text, or settings by name, of name, ',
  ],
  ['a duration that is none', 'duration: [1]\n', 'chaos.yaml:1:11: duration: must be a time, such as 90s'],
  [
    'a list in place of settings',
    '- nodes\n',
    /^chaos\.yaml:1:1: the configuration: must be settings by name, of failureRate, duration/,
  ],
  ['broken YAML', 'seed: 1\nreport: [html\n', /^chaos\.yaml:3:1: /],
  ['a key that stands twice', 'seed: 1\nseed: 2\n', /^chaos\.yaml:2:1: .*unique/],
  ['an alias without its anchor', 'seed: *other\n', /^chaos\.yaml/],
])('names file, line and column of %s', (_, content, message) => {
  expect(reading('chaos.yaml', content)).toThrow(message);
  expect(reading('chaos.yaml', content)).toThrow(expect.objectContaining({ name: 'Misuse' }));
});

test.each([
  ['30', 'a bare number counts milliseconds; write 30s, or 30ms where that is meant'],
  ['"30"', 'a bare number counts milliseconds; write 30s'],
  ['999', 'write 999s'],
  ['1m30s', 'must be a number with one unit, such as 90s, 5m or 1500ms, and is 1m30s'],
  ['0s', 'must be a time above 0, such as 90s'],
  ['-5', 'such as 90s'],
])('refuses the duration %s, and says what to write', (written, message) => {
  expect(reading('chaos.yaml', `seed: 1\nduration: ${written}\n`)).toThrow('chaos.yaml:2:11: duration: ');
  expect(reading('chaos.yaml', `seed: 1\nduration: ${written}\n`)).toThrow(message);
});

test.each(['1000', '"300000"', '30s', '30ms', '0.5s'])('takes the duration %s', (written) => {
  expect(reading('chaos.yaml', `duration: ${written}\n`)()).toEqual({
    duration: JSON.parse(/^[\d"]+$/.test(written) ? written : `"${written}"`),
  });
});

test('says of every setting what is allowed, and where the file has something else', () => {
  const wrong = ['report', 'strict', 'seed', 'intensity', 'blastRadius', 'safetyChecks', 'safety', 'experiments'];
  const nested = ['{ stopAfterAborts: x }', '{ protectedNodes: x }', '{ stopConditions: [{ stop: x }] }'];
  const all = [...wrong.map((name) => `${name}: x`), ...nested.map((value) => `safety: ${value}`)];

  for (const line of all) {
    expect(reading('chaos.yaml', `${line}\n`), line).toThrow(
      /^chaos\.yaml:1:\d+: [\w.]+: must be (a |one of |true or false|settings by name)/,
    );
  }
  expect(reading('chaos.yaml', 'safety: { guard: 1 }\n')).toThrow(
    'unknown setting "safety.guard"; known are requiredLabels',
  );
});

test('never repeats what may be a secret', () => {
  expect(reading('chaos.yaml', 'alerts: https://hooks.example/s3cret\n')).toThrow(
    /alerts: must be a list, such as \[a, b\]$/,
  );
});

test('tells also what is refused later with its place in the file', () => {
  const refuse = () => {
    throw new Misuse('nodez', 'There is no experiment "nodez".');
  };
  writeFileSync(join(directory, 'chaos.yaml'), 'experiments:\n  - network\n  - nodez\n');

  expect(() => fromFile('chaos.yaml', directory, ['experiments'], refuse)).toThrow(
    'chaos.yaml:3:5: experiments: There is no experiment "nodez".',
  );
  expect(() => fromFile(undefined, directory, ['experiments'], refuse)).toThrow(/^There is no experiment/);
});

test('broken JSON is broken too', () => {
  expect(reading('chaos.json', '{"seed": 1')).toThrow(/^chaos\.json:1:11: /);
});

test('names a file that is not there, a directory, and a kind of file that is not read', () => {
  mkdirSync(join(directory, 'folder.yaml'));

  expect(() => readConfiguration('nowhere.yaml', directory)).toThrow('--config nowhere.yaml: there is no such file');
  expect(() => readConfiguration('folder.yaml', directory)).toThrow('--config folder.yaml: it is a directory');
  expect(() => readConfiguration('chaos.toml', directory)).toThrow(
    '--config chaos.toml: must be a .yaml, .yml or .json file',
  );
});

const system = (...lines: readonly string[]) =>
  ['target:', '  nodes: 3', ...lines.map((line) => `  ${line}`)].join('\n');
const start = 'start: node server.mjs {port}';
const read = 'read: GET /{key}';
const write = 'write: PUT /{key} {value}';

test("reads five lines about a system of one's own", () => {
  expect(reading('chaos.yaml', system(start, read, write, 'env: { PEERS: {peers}, DEBUG: 1 }'))()).toMatchObject({
    target: { nodes: 3, start: 'node server.mjs {port}' },
  });
});

test.each([
  ['a name', [start, 'raed: GET /{key}', write], 'chaos.yaml:4:3: unknown setting "target.raed"; did you mean "read"?'],
  ['how it is read', [start], 'chaos.yaml:2:3: target.read: must be a request such as "GET /{key}"'],
  [
    'a request',
    [start, 'read: get /{key}', write],
    /4:9: target\.read: must be .* "GET \/\{key\}", and "get" is no method/,
  ],
  ['a value', [start, read, 'write: PUT /{key}'], /5:10: target\.write: must have \{value\} in it, as in "PUT/],
  [
    'a placeholder',
    ['start: node a.mjs {prot}', read, write],
    /3:10: target\.start: \{prot\} stands for nothing; known are/,
  ],
  [
    'a port',
    ['start: node a.mjs', read, write],
    /3:10: target\.start: must tell each node where to listen: put \{port\}/,
  ],
  ['a command', [read, write], /2:10: target\.nodes: how are they started\? Add "start: COMMAND"/],
  ['JSON without quotes', [start, read, 'write: PUT /{key} {"value": {value}}'], /5:10: text .* must stand in quotes/],
  ['variables', [start, read, write, 'env: PORT'], /6:8: target\.env: must be names with values, as in \{ PORT/],
  ['a shell', ['start: cd a && node a.mjs {port}', read, write], /3:10: target\.start: it runs without a shell/],
])('says what is wrong with %s of a system', (_, lines, message) => {
  expect(reading('chaos.yaml', system(...lines))).toThrow(message);
});

test('knows what belongs under "target"', () => {
  expect(reading('chaos.yaml', 'nodes: 3')).toThrow('1:1: unknown setting "nodes"; it belongs under "target"');
});

test('names what is wrong with a node that runs already', () => {
  const nodes = 'target:\n  nodes:\n    - { ulr: "http://a:1", pid: 7 }\n';

  expect(reading('chaos.yaml', `${nodes}  ${read}\n  ${write}`)).toThrow(
    /3:9: unknown setting "target\.nodes\.0\.ulr"/,
  );
});
