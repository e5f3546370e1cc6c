import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { run } from './run.ts';

const directory = mkdtempSync(join(tmpdir(), 'qflow-conventions-'));
afterAll(() => rmSync(directory, { recursive: true }));

async function verdictOf(words: string, lines: readonly string[]): Promise<string> {
  const file = join(directory, 'history');
  writeFileSync(file, `${lines.join('\n')}\n`);
  let output = '';
  const say = (text: string) => {
    output += text;
  };
  await run([...words.split(' '), file], { nowMs: () => 0, say, print: say });
  return output.replace(`${file}: `, '');
}

/** One operation; values and further fields are source text. */
const json = (f: string, given: unknown, result = given, more = '') => [
  `{"process":0,"type":"invoke","f":"${f}",${more}"value":${given}}`,
  `{"process":0,"type":"ok","f":"${f}",${more}"value":${result}}`,
];
const edn = (f: string, given: unknown, result = given, more = '', type = 'ok') => [
  `{:process 0, :type :invoke, :f :${f}, ${more} :value ${given}}`,
  `{:process 0, :type :${type}, :f :${f}, :value ${result} ${more}}`,
];

describe('keys of different types', () => {
  type Form = (f: string, key: string, given: number | null, result: number) => readonly string[];
  const pair =
    (tag: string): Form =>
    (f, key, given, result) =>
      edn(f, `${tag}[${key} ${given}]`, `${tag}[${key} ${result}]`);
  const field: Form = (f, key, given, result) => json(f, given, result, `"key":${key},`);
  const step: Form = (f, key, given, result) =>
    edn('txn', `[[:${f[0]} ${key} ${given}]]`, `[[:${f[0]} ${key} ${result}]]`);

  test.each([
    ['register', '1', '"1"', field],
    ['kv', 'true', '"true"', field],
    ['register', '1', '"1"', pair('')],
    ['register', ':f', '"f"', pair('')],
    ['register', '1', '"1"', pair('#jepsen.independent/tuple ')],
    ['register', ':a', '"a"', pair('#jepsen.independent/tuple ')],
    ['rw-register', '1', '"1"', step],
    ['rw-register', ':r', '"r"', step],
  ])('%s keeps %s and %s apart (%#)', async (model, one, other, form) => {
    const reading = (value: number) =>
      verdictOf(model, [...form('write', one, 5, 5), ...form('write', other, 6, 6), ...form('read', one, null, value)]);

    expect(await reading(5)).toMatch(/^pass.*different keys/s);
    expect(await reading(6)).toMatch(/^fail/);
  });
});

test.each([
  String.raw`#"\d+ \"[}"`,
  '#<Socket Socket[addr=/127.0.0.1,port=1]>',
  '#<Atom@1f: {:value #<Object java.lang.Object@2>}>',
  '#<Error a->b, 3 > 2 in List<String> ("}>',
  '[#<A 1> 2 #<B\n2>]',
  "#'jepsen.core/run!",
  '#object[java.lang.Object 0x1f "java.lang.Object@1f"]',
])('%s in an ignored field changes no verdict', async (printed) => {
  const reading = (value: number) =>
    verdictOf('register', [
      ...edn('write', 1, 1, `:extra ${printed}`),
      ...edn('read', null, value, `:extra ${printed}`),
    ]);

  expect(await reading(1)).toMatch(/^pass\s*$/);
  expect(await reading(2)).toMatch(/^fail/);
});

describe('the results of updates to a counter', () => {
  const upTo = (length: number, from: number) => Array.from({ length }, (_, at) => from + at);

  test.each([
    ['the new count', 'incr', null, upTo(200, 1), /^pass/],
    ['the old count', 'incr', null, upTo(200, 0), /^pass/],
    ['the amount', 'add', 2, [2, 2, 2], /^pass/],
    ['no number', 'incr', null, ['"OK"', true, null], /^pass/],
    ['falling', 'decr', 2, [-2, '"-4"'], /^pass/],
    ['one count twice', 'incr', null, [1, 1], /^fail.*increment 1 to 1/],
    ['one count twice, late', 'incr', null, [...upTo(200, 1), 200], /^fail/],
    ['a gap', 'add', 2, [2, 4, 8], /^fail/],
    ['counted from elsewhere', 'incr', null, [6, 7], /^inconclusive.*--initial 5/],
  ])('%s', async (_, f, amount, results: readonly unknown[], verdict) => {
    expect(
      await verdictOf(
        'counter',
        results.flatMap((result) => json(f, amount, result)),
      ),
    ).toMatch(verdict);
  });

  test('an update of unknown outcome explains a gap', async () => {
    const lines = [
      edn('incr', null, 1),
      edn('incr', null, null, '', 'info'),
      edn('incr', null, 3),
      edn('read', null, 3),
    ];

    expect(await verdictOf('counter', lines.flat())).toMatch(/^pass/);
  });
});

test('an overwritten value that comes back is not excused as the initial value', async () => {
  const [unsure, read] = [edn('write', 7, 7, '', 'info'), edn('read', null, 7)];

  expect(await verdictOf('register', [unsure, read, edn('write', 8), read].flat())).toMatch(/^fail/);
  expect(await verdictOf('register', [read, unsure, edn('write', 8), read].flat())).toMatch(/--initial 7/);
});
