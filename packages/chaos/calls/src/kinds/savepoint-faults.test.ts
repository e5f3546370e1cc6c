import { expect, test } from 'vitest';
import type { Fact } from '../instruments/effects/facts.ts';
import { Masks } from '../instruments/effects/masks.ts';
import type { Call } from '../instruments/trace/call.ts';
import { Savepoints, withSavepoints } from '../instruments/trace/savepoints.ts';
import { judge } from '../judge/judge.ts';
import { added, calls } from '../testing/shorthand.ts';
import { savepointFaults } from './savepoint-faults.ts';

/** The trace of one transaction, as the recorder gives it. A call with `!` fails. */
function traceOf(text: string): readonly Call[] {
  const shapes = ['begin', ...text.split(', ')];
  const savepoints = new Savepoints();
  return calls(...shapes.map((shape) => shape.replace('!', ''))).flatMap((call, place) => {
    const kind = /^(savepoint|release|rollback to)/.test(call.shape) ? 'housekeeping' : call.kind;
    const outcome = shapes[place]!.endsWith('!') ? 'error' : 'ok';
    const followed = savepoints.follow({ ...call, kind, outcome });
    return kind === 'housekeeping' && outcome === 'ok' ? [] : followed;
  });
}

const linesOf = (tables: readonly string[]) => new Masks().linesOf(tables.map((table): Fact => added(table)));

/** @param stored the tables that have got their row under the fault */
function rulesOf(plain: string, faulted: string, stored: readonly string[], compared: readonly string[] = []) {
  const usual = traceOf(plain);
  const trace = traceOf(faulted);
  const failed = trace.find(({ outcome }) => outcome === 'error')!;
  const point = withSavepoints(usual).find(({ shape }) => shape === failed.shape)!;
  const whole = linesOf(usual.filter(({ kind }) => kind === 'write').flatMap(({ writes }) => writes));
  const runs = { whole, none: [], twice: whole, calls: usual };
  return judge({ of: 'success', runs, found: linesOf(stored), point, trace, roles: { compared } }).map(
    ({ rule }) => rule,
  );
}

const OPTIONAL_TAGS = 'write replies, savepoint, write tags, release, commit';
const WITHOUT_TAGS = 'write replies, savepoint, write tags!, rollback to, commit';
const NESTED = 'write replies, savepoint, savepoint, write tags, release, write fees, release, commit';

test.each([
  ['rolls the write back', OPTIONAL_TAGS, WITHOUT_TAGS],
  ['also releases the savepoint', OPTIONAL_TAGS, 'write replies, savepoint, write tags!, rollback to, release, commit'],
  [
    'rolls back after a failed release',
    OPTIONAL_TAGS,
    'write replies, savepoint, write tags, release!, rollback to, commit',
  ],
  [
    'rolls back two levels',
    NESTED,
    'write replies, savepoint, savepoint, write tags!, rollback to, rollback to, commit',
  ],
])('a request that %s, and commits its other data, gets a note', (_, plain, faulted) => {
  expect(rulesOf(plain, faulted, ['replies'])).toEqual(['minor-difference']);
});

test.each([
  ['ignores a failed release', OPTIONAL_TAGS, 'write replies, savepoint, write tags, release!, commit!', []],
  ['ignores an error without a rollback', OPTIONAL_TAGS, 'write replies, savepoint, write tags!, commit', ['replies']],
  [
    'has all its data in the savepoint',
    'savepoint, write tags, release, commit',
    'savepoint, write tags!, rollback to, commit',
    [],
  ],
  [
    'skips a write outside the savepoint',
    NESTED,
    'write replies, savepoint, savepoint, write tags!, rollback to, release, commit',
    ['replies'],
  ],
])('a request that %s fails', (_, plain, faulted, stored) => {
  expect(rulesOf(plain, faulted, stored)).toEqual(['incomplete']);
});

test('"compare" makes a failure of an optional write that is missing', () => {
  expect(rulesOf(OPTIONAL_TAGS, WITHOUT_TAGS, ['replies'], ['tags'])).toEqual(['incomplete']);
});

test.each([
  [OPTIONAL_TAGS, ['cut savepoint', 'error release']],
  ['savepoint, read tags, release, commit', []],
  ['write replies, commit', []],
])('the transaction "%s" gets the faults %j', (text, faults) => {
  const outline = {
    name: 'reply',
    label: '',
    calls: traceOf(text),
    read: [],
    pairs: [],
    twoItems: [],
    hasInvariant: false,
  };

  expect(savepointFaults.plan(outline).map(({ fault, point }) => `${fault} ${point.shape}`)).toEqual(faults);
});
