import { expect, test } from 'vitest';
import { httpStatus } from '../../engine/entries/http.ts';
import type { End } from '../record.ts';
import { haveOwnCodes } from './own-codes.ts';

type Body = Record<string, string>;

const reply = (status: number, body: Body): End => ({
  ...httpStatus(status),
  outcome: status === 200 ? 'accepted' : 'unknown',
  body,
});

test.each<[string, boolean, (run: number, request: number) => Body, Body?]>([
  ['a new ticket for each request', true, (_, request) => ({ ticket: `T-4821${request}` })],
  ['a postal code', false, () => ({ zipcode: '10115' })],
  ['the id of the one row that both have found', false, (run) => ({ id: `row-${run}` })],
  ['a time', false, (_, request) => ({ at: `180000000${request}` })],
  ['an id that a refusal has too', false, (_, request) => ({ trace: `trace-${request}` }), { trace: 'trace-9' }],
])('two successes with %s have their own codes: %s', (_, expected, respond, refusal = {}) => {
  const serial = { replies: [reply(200, respond(1, 1)), reply(404, refusal)] };
  const race = { replies: [reply(200, respond(2, 2)), reply(200, respond(2, 3))] };

  expect(haveOwnCodes(race, [serial])).toBe(expected);
});
