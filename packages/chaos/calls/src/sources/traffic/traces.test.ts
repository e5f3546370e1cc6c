import { expect, test } from 'vitest';
import type { Call } from '../../instruments/trace/call.ts';
import { MOST_CALLS, Traces } from './traces.ts';

const traceOf = (shape: string, more: object = {}, length = 1) =>
  Array.from({ length }, () => ({ caller: 'server', dependency: 'db', shape, ...more }) as Call);

test('equal traces are kept once, and one that found no rows is kept apart', () => {
  const traces = new Traces();
  const first = traces.keep('POST /a', traceOf('select'));

  expect(traces.keep('POST /b', traceOf('select'))).toBe(first);
  expect(traces.keep('POST /a', traceOf('select', { isEmpty: true }))).toMatchObject([{ isEmpty: true }]);
});

test('the bodies of calls to other services are dropped', () => {
  expect(new Traces().keep('POST /a', traceOf('POST /mail', { http: { body: 'Dear' } }))).toEqual(
    traceOf('POST /mail'),
  );
});

test('beyond the bound, only a new endpoint adds a trace', () => {
  const traces = new Traces();
  const first = traces.keep('POST /a', traceOf('select'));
  traces.keep('POST /import', traceOf('insert', {}, MOST_CALLS));

  expect(traces.keep('POST /a', traceOf('update'))).toBe(first);
  expect(traces.keep('POST /b', traceOf('update'))).toEqual(traceOf('update'));
});
