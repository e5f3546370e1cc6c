import type { CallRule } from '@qflow/core';
import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { decode } from './decode.ts';
import { CallLog } from './wire/call-log.ts';
import { type RuleInForce, Session } from './wire/session.ts';

/** A connection whose bytes come in pieces of this size, but for the first ones, which tell the protocol. */
function connection(size: number) {
  const seen = { dependency: '', caller: '', closed: '' };
  const to = (side: 'dependency' | 'caller') => (bytes: Buffer) => {
    if (seen.closed === '') seen[side] += bytes.toString('latin1');
  };
  const close = (how: string) => () => {
    seen.closed ||= how;
  };
  const [log, rules] = [new CallLog(), new Map<string, RuleInForce>()];
  const wire = { toDependency: to('dependency'), toCaller: to('caller'), end: close('end'), reset: close('reset') };
  const decoder = decode(new Session(wire, log, (kind) => rules.get(kind)));
  const feed = (take: (bytes: Buffer) => void) => (text: string) => {
    const step = log.totals.protocol === null ? text.length : size;
    for (let at = 0; at < text.length; at += step) take(Buffer.from(text.slice(at, at + step), 'latin1'));
  };
  const inject = (rule: CallRule) => rules.set(rule.kind, { rule, counter: { effects: 0 }, chance: () => false });
  return { seen, log, inject, send: feed(decoder.fromCaller), respond: feed(decoder.fromDependency) };
}

const get = 'GET / HTTP/1.1\r\n\r\n';
const ok = 'HTTP/1.1 200 OK\r\ncontent-length: 4\r\n\r\nbody';
const chunked = 'Transfer-Encoding: chunked\r\n\r\n4;x=y\r\nab\r\n\r\n0\r\nTrailer: 1\r\n\r\n';
const pg = (type: string, body: string) => `${type}\0\0\0${String.fromCharCode(body.length + 4)}${body}`;
const startup = pg('', '\0\x03\0\0user\0me\0\0');
const command = (...words: string[]) =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

describe.each([1, 7, 1_000])('in pieces of %i bytes', (size) => {
  test('an injected status waits for earlier responses, and a request under way arrives whole', () => {
    const { seen, inject, send, respond } = connection(size);
    send('POST / HTTP/1.1\r\n');
    inject({ kind: 'http-error', status: 500 });
    send(`${chunked}PUT / HTTP/1.1\r\n${chunked}HEAD / HTTP/1.1\r\nConnection: close\r\n\r\n`);
    expect(seen).toEqual({ dependency: `POST / HTTP/1.1\r\n${chunked}`, caller: '', closed: '' });

    respond(`HTTP/1.1 103 Early Hints\r\n\r\nHTTP/1.1 200 OK\r\n${chunked}`);
    expect(seen.caller.match(/(?<=HTTP\/1.1 )\d+/g)).toEqual(['103', '200', '500', '500']);
    expect(seen).toMatchObject({ caller: expect.stringMatching(/close\r\n\r\n$/), closed: 'end' });
  });

  test('a caller that expects 100 Continue gets it before the injected status', () => {
    const { seen, inject, send } = connection(size);
    inject({ kind: 'http-error', status: 503 });
    send('PUT / HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 1\r\n\r\n');
    expect(seen.caller).toBe('HTTP/1.1 100 Continue\r\n\r\n');
    send('x');
    expect(seen.caller).toContain('503 Service Unavailable');
  });

  test('responses without a body pass, and the next body is cut in half', () => {
    const { seen, inject, send, respond } = connection(size);
    const bodiless = `${ok.slice(0, -4)}HTTP/1.1 204 No Content\r\n\r\n`;
    inject({ kind: 'http-truncation' });
    send(`HEAD / HTTP/1.1\r\n\r\n${get}${get}`);
    respond(bodiless + ok);
    expect(seen).toMatchObject({ caller: bodiless + ok.slice(0, -2), closed: 'end' });
  });

  test('an upgraded connection is left alone', () => {
    const { seen, inject, send, respond } = connection(size);
    send(get);
    respond('HTTP/1.1 101 Switching Protocols\r\n\r\n');
    inject({ kind: 'http-error', status: 500 });
    send(get);
    expect(seen.dependency).toBe(get + get);
  });

  test('PostgreSQL gets through its handshake and a transaction, and loses the response to COMMIT', () => {
    const { seen, inject, send, respond } = connection(size);
    inject({ kind: 'response-loss' });
    for (const [request, response] of [
      [pg('', '\x04\xd2\x16\x2f'), 'N'],
      [startup, pg('R', '\0\0\0\x03')],
      [pg('p', 'password\0'), pg('Z', 'I')],
      [pg('Q', 'BEGIN; INSERT\0'), pg('C', 'INSERT 0 1\0') + pg('Z', 'T')],
      [pg('Q', 'COMMIT\0'), pg('C', 'COMMIT\0') + pg('Z', 'I')],
    ] as const) {
      expect(seen.closed).toBe('');
      send(request);
      respond(response);
    }
    expect(seen.closed).toBe('reset');
  });

  test('Redis gets through its handshake and MULTI, and loses the reply to EXEC', () => {
    const { seen, inject, send, respond } = connection(size);
    inject({ kind: 'response-loss' });
    send(command('hello', '3') + command('multi') + command('incr', 'a') + command('exec'));
    respond('%1\r\n$1\r\na\r\n*2\r\n$-1\r\n:1\r\n>1\r\n+push\r\n+OK\r\n+QUEUED\r\n');
    expect(seen.closed).toBe('');
    respond('*1\r\n:1\r\n');
    expect(seen.closed).toBe('reset');
  });

  test('PostgreSQL loses the response to a prepared statement that writes under the tag SELECT', () => {
    const { seen, inject, send, respond } = connection(size);
    send(startup);
    respond(pg('Z', 'I'));
    send(pg('P', 's\0WITH x AS (DELETE FROM t RETURNING a) TABLE x\0\0\0') + pg('S', ''));
    respond(pg('1', '') + pg('Z', 'I'));
    inject({ kind: 'response-loss' });
    send(pg('B', '\0s\0') + pg('E', '\0') + pg('S', ''));
    respond(pg('2', '') + pg('C', 'SELECT 1\0') + pg('Z', 'I'));
    expect(seen.closed).toBe('reset');
  });

  test('Redis loses the reply to a write after a subscription of RESP 3, and no push', () => {
    const { seen, inject, send, respond } = connection(size);
    inject({ kind: 'response-loss' });
    send(command('subscribe', 'a') + command('incr', 'a'));
    respond(`>3\r\n$9\r\nsubscribe\r\n$1\r\na\r\n:1\r\n>${command('message', 'a', 'b').slice(1)}`);
    expect(seen.closed).toBe('');
    respond(':1\r\n');
    expect(seen.closed).toBe('reset');
  });

  test('a repeated request is recognised whatever its headers', () => {
    const { log, send } = connection(size);
    for (const [trace, id] of [1, 1, 2].entries()) send(`GET /notes/${id} HTTP/1.1\r\nTrace: ${trace}\r\n\r\n`);
    expect(log.calls.map(({ kind, request }) => `${kind}:${request}`)).toEqual(['1:2', '1:2', '1:3']);
  });
});

test('without a rule all bytes pass unchanged, whatever follows the start of a protocol', async () => {
  const known = fc.constantFrom(
    get,
    ok,
    chunked,
    startup,
    command('get'),
    '\r\n',
    '\0\0\0\0',
    'content-length: -1\r\n',
  );
  const turns = fc.array(fc.tuple(fc.boolean(), fc.oneof(known, fc.string())), { maxLength: 30 });
  await fc.assert(
    fc.property(known, turns, fc.integer({ min: 1, max: 50 }), (first, rest, size) => {
      const { seen, send, respond } = connection(size);
      send(first);
      for (const [isRequest, text] of rest) (isRequest ? send : respond)(text);
      const all = (side: boolean) => rest.map(([isRequest, text]) => (isRequest === side ? text : '')).join('');
      expect(seen).toEqual({ dependency: first + all(true), caller: all(false), closed: '' });
    }),
  );
});
