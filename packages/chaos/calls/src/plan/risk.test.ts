import { expect, test } from 'vitest';
import type { Statement } from '../instruments/trace/statement.ts';
import { Usage } from './noise.ts';
import { type Request, riskOf } from './risk.ts';

function statementOf(shape: string): Statement {
  if (shape.startsWith('POST')) return { shape, touches: [], writes: ['pay'], verb: 'adds', isSent: true };
  const tables = [/(?:from|update|into) (\w+)/.exec(shape)![1]!];
  if (shape.startsWith('select')) return { shape, touches: tables, writes: [] };
  return { shape, touches: tables, writes: tables, verb: shape.startsWith('insert') ? 'adds' : 'changes' };
}

const STAMP = 'update users set seen = ?';
const usage = new Usage(
  ['GET /a', 'GET /b', 'GET /c'].map((endpoint) => ({ endpoint, isRead: true, statements: [statementOf(STAMP)] })),
);

const risk = (shapes: readonly string[], more: Partial<Request> = {}): number =>
  riskOf({ statements: shapes.map(statementOf), commits: 1, isSignIn: false, ...more }, usage);

const RENAME = 'update books set title = ?';

test.each([
  ['a read before its write', ['select title from books', RENAME]],
  ['a step of a number', ['update books set copies = copies - ?']],
  ['a new balance', ['update cards set balance = ?']],
  ['an outside call', [RENAME, 'POST /charges']],
  ['a second table', [RENAME, 'insert into titles (title) values (?)']],
])('%s raises the risk of a write', (_, shapes) => {
  expect(risk(shapes)).toBeGreaterThan(risk([RENAME]));
});

test('a second commit raises it too', () => {
  expect(risk([RENAME], { commits: 2 })).toBeGreaterThan(risk([RENAME]));
});

test.each([
  ['a read under a lock', ['select title from books for update', RENAME]],
  ['a read of another table', ['select name from users', RENAME]],
  ['a read after the write', [RENAME, 'select title from books']],
  ['an amount in a condition', ['update books set title = ? where price = ?']],
  ['a stamp', [STAMP, RENAME]],
])('%s does not', (_, shapes) => {
  expect(risk(shapes)).toBe(risk([RENAME]));
});

test('stamps and logins come after the plainest write', () => {
  const login = ['select tries from users', 'update users set tries = tries + ?', 'insert into sessions values (?)'];

  expect([risk([STAMP]), risk(login, { isSignIn: true }), risk([RENAME])]).toEqual([0, 0, 1]);
});
