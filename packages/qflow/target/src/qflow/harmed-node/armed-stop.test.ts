import type { Json, Trace } from '@qflow/ports';
import { beforeEach, expect, test } from 'vitest';
import { armableTrace, type Stopping } from './armed-stop.ts';

const written: string[] = [];
const file: Trace = { emit: (event, value) => written.push(`${event} ${JSON.stringify(value)}`) };
const stops: string[] = [];
const stopping: Stopping = {
  now: () => stops.push(`now, after ${written.at(-1)}`),
  afterFlush: (report) => {
    stops.push('flushing');
    report(true);
  },
};
beforeEach(() => {
  written.length = stops.length = 0;
});

test('stops once, at the nth matching event from the arming on, with the event written before', () => {
  const trace = armableTrace(file, stopping);
  trace.emit('vote', { kind: 'notarize', view: 1 });
  trace.arm({ event: 'vote', nth: 2, where: { kind: 'notarize' } });
  trace.emit('vote', { kind: 'notarize', view: 2 });
  trace.emit('vote', { kind: 'finalize', view: 2 });
  trace.emit('finalized', { kind: 'notarize' });
  expect(stops).toEqual([]);

  trace.emit('vote', { kind: 'notarize', view: 3 });
  trace.emit('vote', { kind: 'notarize', view: 4 });
  expect(stops).toEqual(['now, after armed-stop {"event":"vote","nth":2,"flushed":null}']);
  expect(written.at(-3)).toBe('vote {"kind":"notarize","view":3}');
});

test('lets what was sent leave first when told to', () => {
  const trace = armableTrace(file, stopping);
  trace.arm({ event: 'proposal-half-sent', nth: 1 });
  trace.emit('proposal-half-sent', { view: 3 });

  expect(stops).toEqual(['flushing']);
  expect(written.at(-1)).toBe('armed-stop {"event":"proposal-half-sent","nth":1,"flushed":true}');
});

test('does nothing once disarmed', () => {
  const trace = armableTrace(file, stopping);
  trace.arm({ event: 'vote', nth: 1 });

  trace.arm(null);
  trace.emit('vote', {});
  expect(stops).toEqual([]);
});

test('matches no value that has no fields', () => {
  const trace = armableTrace(file, stopping);
  trace.arm({ event: 'vote', nth: 1, where: { view: 1 } });
  for (const value of [null, 1, 'view', [1]] as Json[]) {
    trace.emit('vote', value);
  }

  expect(stops).toEqual([]);
});
