import { expect, test } from 'vitest';
import type { Statement } from '../../../instruments/trace/statement.ts';
import type { Observation } from '../observation.ts';
import { StatementTable } from '../observe/statements.ts';
import { entriesAmong } from './entries.ts';

const onItems = { touches: ['items'], writes: ['items'] };
const STATEMENTS: Readonly<Record<string, Statement>> = {
  select: { ...onItems, shape: 'select' },
  lock: { ...onItems, shape: 'select for update' },
  insert: { ...onItems, shape: 'insert', verb: 'adds' },
  update: { ...onItems, shape: 'update', verb: 'changes' },
  create: { ...onItems, shape: 'create', isOfSchema: true },
};

/** Each line is `TEST KIND NAME: STATEMENTS`. The kind `guess` is a function that nobody has named, and `action` a declared one. */
function keptOf(lines: readonly string[], { run = [] as string[], guesses = true, hasCode = false } = {}) {
  const table = new StatementTable();
  const all = lines.map((line, order) => {
    const [test, kind, endpoint, ...words] = line.split(/:? /);
    const statements = table.setOf(words.map((word) => STATEMENTS[word]!));
    const isGuessed = kind === 'guess';
    const call = {
      kind: isGuessed || kind === 'action' ? 'function' : kind,
      isDeclared: kind === 'action',
      isGuessed,
      mayBeStandIn: kind !== 'request',
      code: hasCode ? endpoint : undefined,
    };
    return { ...call, order, test, endpoint, statements, outcome: { status: 200 } } as Observation;
  });
  return entriesAmong(all, new Set(run), guesses).map(({ endpoint }) => endpoint);
}

test.for([
  ['a function that reads and writes', ['t guess f: select update'], ['f']],
  ['one that a request follows', ['t guess f: select update', 't request r: lock'], ['f', 'r']],
  ['one that makes a missing row', ['t guess f: select insert'], ['f']],
  ['no such function before another entry', ['t guess f: select insert', 't request r: lock'], ['r']],
  ['no reader', ['t guess f: select'], []],
  ['no factory', ['t guess f: insert'], []],
  ['no function that makes a table', ['t guess f: create update'], []],
  ['one that reads and writes after it has made its table', ['t guess f: create select update'], ['f']],
  ['no function that a request runs', ['t guess f: select update', 'u request r: lock select update'], ['r']],
  ['nor its other branches', ['t guess f: update', 'v guess f: select update', 'u task r: update'], ['r']],
  ['a named function without a write', ['t function f: select'], ['f']],
  ['a server action that looks like a factory', ['t action f: select insert', 't request r: lock'], ['f', 'r']],
  ['no server action without a write', ['t action f: select'], []],
  ['no task without a write', ['t task f: select'], []],
  ['no handler without a store', ['t handler f:', 'u handler g: select'], ['g']],
] as const)('takes %s', ([, lines, kept]) => {
  expect(keptOf(lines.map((line) => line.replace(/:$/, '')))).toEqual(kept);
});

test('the functions that have run decide where the adapter tells them', () => {
  const lines = ['t guess f: select update', 'u guess g: select update', 'v request r: select update'];

  expect(keptOf(lines, { hasCode: true, run: ['g'] })).toEqual(['f', 'r']);
});

test('nothing is guessed without races', () => {
  expect(keptOf(['t guess f: select update'], { guesses: false })).toEqual([]);
});
