import { expect, test } from 'vitest';
import type { Change } from '../../instruments/state/stores.ts';
import { acknowledges, reportsFailure, verdictOf } from './exchange.ts';

const verdict = (body: object, refused?: readonly string[]) =>
  verdictOf({ status: 200, headers: {}, body: Buffer.from(JSON.stringify(body)) }, refused);

test.each([
  [{ status: 'free' }, { status: 'busy' }, false],
  [{ status: 'busy' }, { status: 'busy' }, true],
  [{ status: 'busy' }, { status: 'failed' }, false],
  [{ status: 'busy' }, { error: 'taken' }, false],
  [{ flags: [true, true] }, { flags: [false, true] }, true],
])('where a write usually gets %j, the body %j acknowledges it: %s', (usual, body, expected) => {
  expect(acknowledges(verdict(usual), verdict(body))).toBe(expected);
});

test.each([
  [{ status: 'busy' }, { presence: 'busy' }, false],
  [{ status: 'busy' }, { attempts: 1 }, true],
  [{ error: 'declined' }, { last_error: 'declined' }, true],
])('a write that responds with %j and stores %j reports a failure: %s', (body, row, expected) => {
  const changes = [{ after: JSON.stringify(row) } as Change];

  expect(reportsFailure({ response: verdict(body), changes })).toBe(expected);
});

test('a refusal in words of its own acknowledges a write, until the description names it', () => {
  const usual = verdict({ result: 'ok' });

  expect(acknowledges(usual, verdict({ result: 'nok' }))).toBe(true);
  expect(acknowledges(usual, verdict({ result: 'nok' }, ['nok']))).toBe(false);
  expect(acknowledges(usual, verdict({ result: 'ok' }, ['nok']))).toBe(true);
});
