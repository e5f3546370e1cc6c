import { MISMATCH } from '@qflow/core';
import { expect, test } from 'vitest';
import { namingFor } from '../system/naming.ts';
import { Conventions } from './conventions.ts';
import type { Exchange } from './exchange.ts';
import { failureOf, outcomeOfCas, outcomeOfRead, outcomeOfWrite } from './responses.ts';

const naming = namingFor('run', 'x');
const value = naming.value('v7');
const asked = { method: 'GET', path: '/r1' };
const answer = (status: number, text = '', reason = ''): Exchange => ({ came: 'answer', status, reason, text });
const read = (exchange: Exchange) => outcomeOfRead(exchange, asked, naming.valuesIn);
const write = (exchange: Exchange) => outcomeOfWrite(exchange, asked, 'v7');

test.each([
  ['text', value],
  ['a line', `${value}\n`],
  ['a sentence', `The value is ${value}.`],
  ['a sentence that goes on', `${value}...and no other`],
  ['part of a name', `${value}-rev3.txt`],
  ['base64', JSON.stringify([{ Value: btoa(value) }])],
  ['a field beside the previous value', JSON.stringify({ prevValue: naming.value('v6'), value })],
  ['JSON', JSON.stringify(value)],
  ['a field of JSON', JSON.stringify({ key: naming.key('r1'), item: { value, version: 3 } })],
])('finds a value that comes as %s', (_, text) => {
  expect(read(answer(200, text))).toEqual({ type: 'ok', value });
});

test.each([
  ['404', answer(404, '<h1>Not found</h1>')],
  ['nothing', answer(204)],
  ['410', answer(410)],
  ['a nested null', answer(200, '{"data": {"item": null}, "errors": []}')],
  ['a flag', answer(200, '{"found": false}')],
  ['an error about the key', answer(200, '{"value": null, "error": "key not found"}')],
  ['null', answer(200, 'null')],
  ['an empty field', answer(200, '{"key": "r1", "value": null}')],
])('%s says that there is no value', (_, exchange) => {
  expect(read(exchange)).toEqual({ type: 'ok', value: null });
});

test('what was refused did not happen, and what broke off or failed inside may have', () => {
  expect(write({ came: 'refusal', why: 'ECONNREFUSED', cause: 'refused' })).toEqual({
    type: 'fail',
    error: 'ECONNREFUSED',
    cause: 'refused',
  });
  expect(write({ came: 'silence', why: 'ECONNRESET', cause: 'reset' })).toEqual({
    type: 'info',
    error: 'ECONNRESET',
    cause: 'reset',
  });
  expect(write(answer(503, 'busy', 'Service Unavailable'))).toEqual({
    type: 'info',
    error: '503 Service Unavailable and "busy"',
    cause: 'status',
  });
  expect(write(answer(201))).toEqual({ type: 'ok', value: 'v7' });
  // Whether a read took place does not matter.
  expect(read({ came: 'silence', why: 'ECONNRESET', cause: 'reset' }).type).toBe('fail');
});

test('only a compare-and-set is refused by 409 or 412', () => {
  expect(outcomeOfCas(answer(412), asked, ['v6', 'v7'])).toEqual({ type: 'fail', error: MISMATCH, cause: 'status' });
  expect(write(answer(412)).type).toBe('info');
});

test('any other answer is told with what was asked', () => {
  expect(read(answer(200, `<html>\n  <p>Welcome</p>`, 'OK'))).toMatchObject({
    type: 'fail',
    error: expect.stringMatching(/^answer not understood: GET \/r1 was answered with 200 OK and "Welcome"/),
  });
  expect(write(answer(400, 'no such field', 'Bad Request'))).toEqual({
    type: 'info',
    error: 'answer not understood: GET /r1 was answered with 400 Bad Request and "no such field"',
    cause: 'not-understood',
    exchange: { request: 'GET /r1', response: '400 no such field', status: 400 },
  });
  expect(read(answer(200, `${value} ${naming.value('v8')}`)).type).toBe('fail');
});

test('what means that there is nothing may be said', () => {
  const text = answer(200, 'value: not found');

  expect(outcomeOfRead(text, asked, naming.valuesIn, new Conventions({ nothing: 'not found' }))).toEqual({
    type: 'ok',
    value: null,
  });
  expect(outcomeOfRead(text, asked, naming.valuesIn)).toMatchObject({
    error: expect.stringMatching(/"value: not found"; where that means that there is nothing, say "nothing: TEXT"$/),
  });
});

test.each([
  [{ nothing: 'deleted' }, { state: 'deleted', last: value }, null],
  [{ nothing: 'deleted' }, { state: 'live', last: value }, value],
  [{ valueAt: 'now' }, { now: null, last: value, version: 2 }, null],
  [{ valueAt: 'now' }, { last: value }, null],
  [{ valueAt: 'now' }, { now: value, last: naming.value('v6') }, value],
])('with %j the response %j shows %s', (stated, body, shown) => {
  const outcome = outcomeOfRead(answer(200, JSON.stringify(body)), asked, naming.valuesIn, new Conventions(stated));

  expect(outcome).toEqual({ type: 'ok', value: shown });
});

test('padding belongs to a value, and a damaged value is not mistaken for the written one', () => {
  const padded = naming.value('v9....');

  expect(read(answer(200, `It is ${padded}.`))).toEqual({ type: 'ok', value: padded });
  for (const damaged of [padded.slice(0, -1), `${value}0`, `${padded}${value}`]) {
    expect(read(answer(200, damaged))).toEqual({ type: 'ok', value: damaged });
  }
});

test.each([
  answer(429, 'slow down'),
  answer(200, '{"data": null, "errors": [{"message": "not ready"}]}'),
  answer(200, '{"value": null, "error": "leader not found"}'),
  answer(200, '{"ok": false, "value": null, "reason": "timeout"}'),
  answer(200, '{"code": 503, "data": null}'),
  answer(200, '{"GET": [false, "LOADING"]}'),
  answer(200, 'ERR busy'),
])('$status $text is an ordinary error: no absence, acknowledgement or mismatch', (response) => {
  const error = expect.stringMatching(/^\d{3} and /);

  expect(read(response)).toEqual({ type: 'fail', error, cause: 'status' });
  expect(write(response)).toMatchObject({ type: 'info', error, cause: 'status' });
  expect(outcomeOfCas(response, asked, ['v6', 'v7'])).toMatchObject({ type: 'info', error, cause: 'status' });
});

test.each([
  '{"value": null, "status": "loading"}',
  '{"value": null, "ready": false}',
  '{"error": null, "rows": 3}',
  '{"value": "garbled", "owner": null}',
])('the null in %s does not say that there is no value', (text) => {
  expect(read(answer(200, text)).type).toBe('fail');
});

test.each([
  ['false', 'true', undefined],
  ['0', '1', undefined],
  ['{"swapped": false}', '{"swapped": true, "created": false}', undefined],
  ['{"ok": false, "error": "conflict"}', '{"ok": true, "error": null}', undefined],
  ['EXISTS', 'STORED', 'EXISTS'],
])('a cas loses by 200 with %s, and wins by %s', (lost, won, mismatch) => {
  expect(outcomeOfCas(answer(200, lost), asked, ['v6', 'v7'], mismatch)).toEqual({
    type: 'fail',
    error: MISMATCH,
    cause: 'status',
  });
  expect(outcomeOfCas(answer(200, won), asked, ['v6', 'v7'], mismatch).type).toBe('ok');
});

test.each([
  [401, 'info not-understood', 'fail status'],
  [403, 'info not-understood', 'info status'],
  [409, 'info status', 'info status'],
  [429, 'info status', 'fail status'],
  [503, 'info status', 'info status'],
])('a write that gets %i is "%s" for a store, and "%s" for an application', (status, ...expected) => {
  const failures = (['store', 'application'] as const).map((column) =>
    failureOf(column, answer(status), asked, 'info'),
  );

  expect(failures.map(({ type, cause }) => `${type} ${cause}`)).toEqual(expected);
});

test.each([
  ['ok', { id: 1, text: 'v7', acknowledged: false }],
  ['ok', { text: 'v7', saved: false, days: [false, true] }],
  ['ok', { status: 'busy', note: { text: 'v7', errors: ['typo'] } }],
  ['ok', { text: 'Note v7', saved: false }],
  ['info', { id: 1, acknowledged: false }],
  ['info', { text: 'v7', error: 'disk full' }],
  ['info', { text: 'v7', ok: false }],
  ['info', { status: 'fail', data: { text: 'v7' } }],
  ['info', { status: 'busy', message: 'could not store v7' }],
  ['info', { data: { errors: [{ value: 'v7' }] } }],
  ['info', { SET: [false, 'v7'] }],
])('a write is %s after a 201 with %j', (type, body) => {
  expect(write(answer(201, JSON.stringify(body))).type).toBe(type);
});
