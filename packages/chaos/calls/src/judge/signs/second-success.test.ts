import { expect, test } from 'vitest';
import { httpStatus } from '../../engine/entries/http.ts';
import { hasNewToken } from '../../engine/entries/tokens.ts';
import type { Fact } from '../../instruments/effects/facts.ts';
import { Masks } from '../../instruments/effects/masks.ts';
import type { Call } from '../../instruments/trace/call.ts';
import { added, calls, read, row } from '../../testing/shorthand.ts';
import { graderOf } from '../judge.ts';
import type { End, Expected } from '../record.ts';
import { handsOutData, judgeSecondSuccess } from './second-success.ts';

const success = { ...httpStatus(200), outcome: 'accepted' } as const;

/** Each request writes every table of these facts. @param second the outcome of the later request's writes */
function isHarmless(facts: readonly Fact[], second: Partial<Call>, hasToken = false): boolean {
  const own = facts.flatMap(({ subject }) =>
    subject.startsWith('POST')
      ? calls(subject).map((call) => ({ ...call, writes: [subject] }))
      : calls(`write ${subject}`),
  );
  const end = { lines: new Masks().linesOf(facts), responses: [], replies: [success], calls: own };
  const endings = [0, 1].map((lane) => ({ ...end, name: 'alone', order: [lane] }));
  const race = {
    ...end,
    replies: [success, { ...success, hasToken }],
    calls: [...own, ...own.map((call) => ({ ...call, ...second }))],
  };
  const grader = graderOf({ after: 'race', outcomes: [end.lines] });
  return judgeSecondSuccess(race, { endings, requests: ['write', 'write'] } as unknown as Expected, grader).isHarmless;
}

const deleted = row('passes', { id: 1 }, undefined);
const nothing = { isEmpty: true };

test('a second success is harmless if it deletes a row, or finds the row that it would add', () => {
  expect(isHarmless([deleted], nothing)).toBe(true);
  expect(isHarmless([deleted, row('sessions', { pass: 1 }, { pass: null })], {})).toBe(true);
  expect(isHarmless([added('votes', { stars: 5 })], nothing)).toBe(true);
  expect(isHarmless([added('votes', { stars: 5 })], { outcome: 'error' })).toBe(true);
  expect(isHarmless([added('labels', { name: 'urgent' })], {})).toBe(true);
});

test.each<[string, readonly Fact[], boolean?]>([
  ['hands out a token', [deleted], true],
  ['marks a row', [row('tickets', { used: false }, { used: true })]],
  ['also changes a session', [deleted, row('sessions', { verified: false }, { verified: true })]],
  ['overwrites a number by an upsert', [added('spent', { coins: 6 })]],
  ['repeats a call to another service', [added('POST /wallets', { state: 'paid' })]],
])('a second success is not harmless if it %s', (_, facts, hasToken) => {
  expect(isHarmless(facts, {}, hasToken)).toBe(false);
});

test.each([
  [{ 'set-cookie': ['sid=fresh; Path=/'] }, '', true],
  [{ 'set-cookie': ['sid=known; Max-Age=600'] }, '', false],
  [{ 'set-cookie': ['sid=""; Path=/', 'visitor=deleted; Expires=Thu, 01 Jan 1970 00:00:00 GMT'] }, '', false],
  [{ 'set-cookie': ['csrftoken=fresh', 'messages=fresh'] }, '', false],
  [{ location: '/welcome?access_token=fresh' }, '', true],
  [{ location: '/labels?page=2' }, '', false],
  [{}, '{"data": {"accessToken": "fresh"}}', true],
  [{}, '{"zipcode": "10115"}', false],
  [{}, '{"code": "OK", "id": "0f8fad5b-d9cb-469f-a165-70867728950e"}', false],
])('the headers %j with the body %s hand out a token: %s', (headers, body, expected) => {
  const request = { method: 'POST', url: '/', headers: { cookie: 'sid=known' }, body: Buffer.alloc(0) };

  expect(hasNewToken({ status: 200, headers, body: Buffer.from(body) }, request)).toBe(expected);
});

const note = row('notes', { id: 1, text: 'the key is under the mat' }, undefined);

test.each<[string, boolean, 'write' | 'delete', string, Partial<End>]>([
  ['its text', true, 'write', 'POST /notes/1/show', { body: { text: 'the key is under the mat' } }],
  ['a page with its text', true, 'write', 'POST /notes/1', { page: '<p>the key is under the mat</p>' }],
  ['its key and a count', false, 'write', 'POST /notes/1/remove', { body: { id: 1, deleted: 1 } }],
  [
    'the row that a DELETE has named',
    false,
    'delete',
    'DELETE /notes/1',
    { body: { text: 'the key is under the mat' } },
  ],
  [
    'the row that a DELETE has chosen',
    true,
    'delete',
    'DELETE /notes/next',
    { body: { text: 'the key is under the mat' } },
  ],
])('that two deletions which both return %s hand out data is %s', (_, expected, effect, request, end) => {
  const responses = new Masks().linesOf([0, 1].map(() => read(Object(end.body))));
  const reply = { ...success, request, ...end };

  expect(
    handsOutData(
      { lines: new Masks().linesOf([note]), replies: [reply, reply], responses },
      { requests: [effect, effect], endings: [] },
    ),
  ).toBe(expected);
});
