// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this syntax is the subject
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { readConfiguration } from './read.ts';

const directory = mkdtempSync(join(tmpdir(), 'qflow-variables-'));
afterAll(() => rmSync(directory, { recursive: true }));
const variables = { N: '3', PORT: '1', ODD: `a "b' $& \${N}`, EMPTY: '' };

function read(content: string | Buffer, warnings: string[] = []) {
  writeFileSync(join(directory, 'c.yaml'), content);
  return readConfiguration('c.yaml', directory, variables, (line) => warnings.push(line));
}

const usual = { nodes: 1, start: 'store {port}', read: 'GET /{key}', write: 'PUT /{key} {value}' };
const targetWith = (fields: object, warnings?: string[]) =>
  read(JSON.stringify({ target: { ...usual, ...fields } }), warnings).target;

test.each([
  [{ nodes: '${N}' }, { nodes: 3 }],
  [{ headers: { a: '${N}', b: 'Bearer ${ODD}' } }, { headers: { a: '3', b: `Bearer ${variables.ODD}` } }],
  [{ read: 'GET /${NONE:-v1}/${EMPTY:-x}/{key}?n=${N}' }, { read: 'GET /v1/x/{key}?n=3' }],
  [{ env: { N: '${N}', M: '$${N}' } }, { env: { N: '3', M: '${N}' } }],
  [{ start: 'store {port} --name=${ODD}' }, { start: ['store', '{port}', `--name=${variables.ODD}`] }],
  [{ start: 'node a.js {port} -c ${N}' }, { start: ['node', 'a.js', '{port}', '-c', '3'] }],
  [{ start: "sh -c 'store {port} ${N}'" }, { start: "sh -c 'store {port} ${N}'", env: { N: '3' } }],
])('expands %j', (fields, expanded) => {
  expect(targetWith(fields)).toMatchObject(expanded);
});

test.each([
  { start: "sh -c 'exec store ${PORT}'", env: { PORT: '{port}' } },
  { start: ['/bin/bash', '-o', 'pipefail', '-ec', 'N={port}; store ${N} ${NONE:-1} $${N}'] },
  { start: ['node', '-e', 'const N = {port}; listen(`${N}`)'] },
  { env: { HASH: '$2b$10$ABCDEF', PRICE: '$5' } },
  { write: 'PUT /{key} ${value}' },
])('%j keeps its meaning', (fields) => {
  const warnings: string[] = [];

  expect(targetWith(fields, warnings)).toMatchObject(fields);
  expect(warnings).toEqual([]);
});

test.each([
  [{ start: 'java -Dport=${PORT} Store', env: { PORT: '{port}' } }, 'write its value, or $${PORT}'],
  [{ start: 'store {port} $DB' }, 'write ${DB} or ${DB:-default}'],
  [{ env: { URL: '$DB' } }, 'target.env.URL: the variable DB is passed as typed'],
  [{ env: { URL: '${DB:?set it}' } }, 'write ${DB} or ${DB:-default}'],
  [{ env: { URL: '${DB-none}' } }, 'write ${DB} or ${DB:-default}'],
  [{ write: 'PUT /{key} {"value": {value}, "template": "Hello ${customer}"}' }, 'customer is not set'],
])('%j is passed as typed, with a warning', (fields, warning) => {
  const warnings: string[] = [];

  expect(targetWith(fields, warnings)).toMatchObject(fields);
  expect(warnings).toEqual([expect.stringContaining(warning)]);
});

test('the commands of a fault follow the same rules', () => {
  const drain = { inject: 'drain ${ODD}', verify: "sh -c 'drained ${N}'", undo: 'undrain' };

  expect(read(JSON.stringify({ faults: { drain } })).faults).toEqual({
    drain: { ...drain, inject: ['drain', variables.ODD], env: { N: '3' } },
  });
});

test('an unset variable is an error, but only a warning in a command', () => {
  const warnings: string[] = [];

  expect(() => read('out: ${NONE}')).toThrow('c.yaml:1:6: out: the variable NONE is not set');
  expect(targetWith({ start: 'store {port} ${NONE}' }, warnings)).toMatchObject({ start: 'store {port} ${NONE}' });
  expect(warnings).toEqual([expect.stringContaining('target.start: the variable NONE is not set')]);
});

test('a variable within braces needs quotes, and the error says so', () => {
  expect(() => read('target: { headers: { a: Bearer ${N} } }')).toThrow('text with a variable must stand in quotes');
});

test('an error quotes no credential', () => {
  expect(() => targetWith({ start: 'TOKEN=made-up-7 store {port}' })).toThrow('TOKEN=***');
});

test.each(['\ufeffout: é', 'out: é'])('reads UTF-8, and refuses other encodings: %j', (text) => {
  expect(read(Buffer.from(text))).toEqual({ out: 'é' });
  for (const bytes of [Buffer.from(text, 'utf16le'), Buffer.from(text, 'latin1')]) {
    expect(() => read(bytes)).toThrow(/^c\.yaml is not UTF-8 text; save it as UTF-8$/);
  }
});

test('reads lines that end in CR, and names a no-break space', () => {
  expect(read('# A comment\rseed: 5\r')).toEqual({ seed: 5 });
  expect(() => read('out: a\nseed:\u00a05\nstrict: true\n')).toThrow('c.yaml:2:1: this line has a no-break space');
});
