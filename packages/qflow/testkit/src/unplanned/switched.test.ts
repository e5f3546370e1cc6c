import { transformSync } from 'esbuild';
import { expect, test } from 'vitest';
import { switched } from './switched.ts';

const source = `// Bytes and characters differ here: – é 😀
const step = 1;
const boxed = (value: number) => ({ value: value + step });
class Base {}
class Counter extends Base {
  readonly count: number;
  constructor() { super(); this.count = 10; }
}
function first(): string { return 'a'; }
function second(): string { return 'b'; }
function listed(): number[] {
  const step = 5;
  return [step, ...[1, 2].map((one) => one * 2)];
}
const all = () => [boxed(1), new Counter().count, first(), second(), listed()];
`;

const bugOf = (name: string, sound: string, broken: string) => ({
  name,
  file: 'a.ts',
  change: [sound, broken] as const,
});

const bugs = [
  bugOf('expression', 'value + step', 'value - step'),
  bugOf('constructor', '= 10', '= 11'),
  bugOf('two-functions', "'a'; }\nfunction second(): string { return 'b'", "'é'; }\nfunction second(): string { 'd'"),
  bugOf('no-declaration', 'const step = 5;', ''),
  bugOf('inner', 'one * 2', 'one * 3'),
  bugOf('inner-too', 'one * 2', 'one * 4'),
  bugOf('parameters', '(one) =>', '(_, one) =>'),
  bugOf('block-for-expression', 'one * 2', '{ return -one; }'),
];

function resultOf(text: string, on: readonly string[] = []): unknown {
  const { code } = transformSync(text, { loader: 'ts' });
  return new Function('isBugOn', `${code}; return all();`)((name: string) => on.includes(name));
}

const planted = switched(source, bugs);

test('with no bug on, the source does what it did', () => {
  expect(resultOf(planted.source)).toEqual(resultOf(source));
});

test.each(bugs)('with $name on, it does what a source with that change does', ({ name, change: [sound, broken] }) => {
  expect(resultOf(planted.source, [name])).toEqual(resultOf(source.replace(sound, broken)));
  expect(resultOf(planted.source, [name])).not.toEqual(resultOf(source));
});

test('bugs in other functions show together', () => {
  expect(resultOf(planted.source, ['constructor', 'inner'])).toEqual([{ value: 2 }, 11, 'a', 'b', [5, 3, 6]]);
});

test('bugs are rivals where they share a function, or the function of one holds that of the other', () => {
  expect(planted.rivals.get('inner')).toEqual(['no-declaration', 'inner-too', 'parameters', 'block-for-expression']);
  expect(planted.rivals.get('no-declaration')).toContain('inner');
  expect(planted.rivals.get('two-functions')).toEqual([]);
});

test.each([
  ['step = 1', 'step = 2', 'its change lies in no function; move it into the body of one'],
  ['first(): string', 'first(more = 1): string', 'its change lies in no function; move it into the body of one'],
  ['const step', 'let step', 'give it a text that stands there once'],
  ['nowhere', '', 'give it a text that stands there once'],
  ['one * 2', 'one *', 'the file has bad syntax with it; mend its change'],
  ['one * 2', 'one  * 2', 'it changes no code; mend its change'],
])('a change of "%s" to "%s" is refused in one line', (sound, broken, why) => {
  expect(() => switched(source, [bugOf('odd', sound, broken)])).toThrow(`"odd" cannot be planted in a.ts: ${why}.`);
});
