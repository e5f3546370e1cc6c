import { expect, test } from 'vitest';
import { linearizableHistory, registerScript } from '../testing/object-histories.ts';
import { randomOf } from '../testing/random.ts';
import { encodeEvent } from './encode.ts';
import { operations } from './operations.ts';
import { parseHistory } from './parse.ts';

const invoke = (process: number, time: number, f = 'read') =>
  JSON.stringify({ process, type: 'invoke', f, value: null, time });
const ok = (process: number, time: number, f = 'read') => JSON.stringify({ process, type: 'ok', f, value: 1, time });

test('reads back what was written', () => {
  for (let seed = 0; seed < 50; seed += 1) {
    const shape = { operations: 40, clients: 4, crashRate: 0.1, key: 'x' };
    const history = linearizableHistory(registerScript(3, { cas: true }), shape, randomOf(seed));
    expect(parseHistory(history.events.map(encodeEvent).join(''))).toEqual(history);
  }
});

test('reads fault events, node events and phases among operations', () => {
  const { events } = parseHistory(
    [
      '{"type":"phase","phase":"harm","time":1,"index":0}',
      '{"process":"nemesis","type":"info","f":"kill","value":["n1"],"phase":"proved","time":2,"index":1}',
      '{"type":"event","node":"n1","event":"vote","value":{"view":1},"honest":true,"time":1,"index":2}',
    ].join('\n'),
  );
  expect(events).toHaveLength(3);
});

test('does without key, value, time and index, and takes numbers as names', () => {
  const { events } = parseHistory(
    '{"process":1,"type":"invoke","f":"read"}\n{"process":1,"type":"ok","f":"read","key":7,"node":5}',
  );
  expect(events).toEqual([
    { index: 0, time: 0, process: 1, type: 'invoke', f: 'read', value: null },
    { index: 1, time: 1, process: 1, type: 'ok', f: 'read', value: null, key: '7', node: '5' },
  ]);
});

test.each([
  ['text that is no JSON', ['{'], 'line 1: not JSON: {'],
  ['a list of lists', ['[[1,2]]'], 'line 1: an event must be a JSON object'],
  [
    'a completion without invocation',
    [invoke(1, 1), ok(2, 1)],
    'line 2: process 2 completes "read" that it never invoked',
  ],
  [
    'two open operations of one process',
    [invoke(1, 1), invoke(1, 2)],
    'line 2: process 1 invokes "read" while its last one is open',
  ],
  [
    'a completion of something else',
    [invoke(1, 1), ok(1, 2, 'write')],
    'line 2: process 1 completes "write" but had invoked "read"',
  ],
  [
    'time that goes far back in one process',
    [invoke(1, 5e9), ok(1, 4)],
    'line 2: time goes back from 5000000000 to 4 in process 1; use one monotonic clock, or leave out all times',
  ],
  [
    'a type that does not exist',
    ['{"process":1,"type":"done","f":"read","time":1}'],
    'line 1: type must be invoke, ok, fail, info, event or phase, not "done"',
  ],
  [
    'a time that is none',
    ['{"process":1,"type":"invoke","f":"read","time":"noon"}'],
    'line 1: time must be a number or an ISO 8601 time, not "noon"',
  ],
  ['an invocation without a name', ['{"process":1,"type":"invoke","value":3}'], 'line 1: f must be text, not missing'],
  [
    'a process that is missing in some lines only',
    [invoke(1, 1), '{"type":"ok","f":"read"}'],
    'line 2: process is missing here, though other lines name theirs',
  ],
  [
    'an index that stands twice',
    ['{"index":3,"type":"phase","phase":"a","time":1}', '{"index":3,"type":"phase","phase":"b","time":2}'],
    'line 2: index 3 does not follow 3; number the events upwards',
  ],
])('refuses %s', (_, lines, message) => {
  expect(() => parseHistory(lines.join('\n'))).toThrow(message);
});

test('pairs invocations with their completions, and leaves the rest open', () => {
  const history = parseHistory([invoke(1, 1), invoke(2, 2), ok(2, 3), invoke(3, 4)].join('\n'));
  expect(operations(history)).toMatchObject([
    { process: 1, outcome: 'info', invokedAt: 0, completedAt: Number.POSITIVE_INFINITY, completion: undefined },
    { process: 2, outcome: 'ok', result: 1, invokedAt: 1, completedAt: 2 },
    { process: 3, outcome: 'info', invokedAt: 3 },
  ]);
});
