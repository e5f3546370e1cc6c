import { expect, test } from 'vitest';
import { httpStatus } from '../../engine/entries/http.ts';
import type { Call } from '../../instruments/trace/call.ts';
import { calls } from '../../testing/shorthand.ts';
import { judge } from '../judge.ts';
import { isFailure } from '../levels.ts';
import type { End } from '../record.ts';

const CONFLICT = 'could not serialize access';

/** A call that ends with `!` is refused, for the cause that follows. */
const traceOf = (...shapes: readonly string[]): readonly Call[] =>
  calls(...shapes.map((shape) => shape.replace(/!.*/, ''))).map((call, at) => {
    const [, error] = shapes[at]!.split('!');
    if (error === undefined) return call;
    return { ...call, outcome: 'error', errorMessage: CONFLICT, ...(error && { error: error as Call['error'] }) };
  });

const ok: End = { ...httpStatus(200), outcome: 'accepted' };
const status = (code: number, raised?: string): End => ({ ...httpStatus(code), outcome: 'unknown', raised });
const inBody = (error: object): End => ({ ...status(200), body: { errors: [error] } });
const taken = inBody({ message: 'This name is taken.' });

/** The second request gets `usual` one after the other, and `found` in the race. */
function levelOf(usual: End, usualCalls: readonly string[], found: End, foundCalls: readonly string[]): string {
  const serial = { name: 'A, then B', order: [0, 1], lines: [], responses: [], replies: [ok, usual] };
  const [violation] = judge({
    of: 'responses',
    replies: [ok, found],
    expected: { requests: ['write', 'write'], contested: 'a', endings: [{ ...serial, calls: traceOf(...usualCalls) }] },
    lanes: [[], foundCalls].map((own) => ({ name: 'spend', calls: traceOf(...own) })),
  });
  return violation === undefined ? 'nothing' : isFailure(violation) ? 'failure' : 'note';
}

const crash = status(500);
const retried = ['begin', 'read a', 'write a!deadlock', 'rollback', 'begin', 'read a'];

test.each<[string, string, ...Parameters<typeof levelOf>]>([
  ['a deadlock beside a refused constraint', 'failure', crash, ['write a!'], crash, ['write a!deadlock']],
  ['a deadlock beside an exception of the code', 'failure', crash, [], crash, ['write a!deadlock']],
  ['a deadlock before an error page that queries', 'failure', crash, [], crash, ['write a!deadlock', 'read a']],
  ['the constraint that a serial order breaks too', 'nothing', crash, ['write a!'], crash, ['write a!']],
  ['the usual exception after a retried deadlock', 'nothing', crash, [], crash, retried],
  ['a conflict that gets 409', 'nothing', crash, [], status(409), ['write a!deadlock']],
  [
    'a duplicate that raises the usual refusal',
    'nothing',
    status(500, 'Taken'),
    [],
    status(500, 'Taken'),
    ['write a!duplicate'],
  ],
  [
    'two errors of one class',
    'failure',
    status(500, 'Error'),
    ['write a!'],
    status(500, 'Error'),
    ['write a!deadlock'],
  ],
  ['a duplicate with the usual answer in a 200', 'nothing', taken, [], taken, ['write a!duplicate']],
  [
    'a duplicate with another answer',
    'failure',
    taken,
    [],
    inBody({ message: 'Validation error' }),
    ['write a!duplicate'],
  ],
  ['a conflict that is passed on', 'failure', ok, [], inBody({ message: `${CONFLICT}\n` }), ['write a!serialization']],
  [
    'a conflict that asks for a retry',
    'note',
    ok,
    [],
    inBody({ message: 'Write conflict' }),
    ['write a!serialization'],
  ],
  ['a conflict with a code', 'nothing', ok, [], inBody({ extensions: { code: 'BUSY' } }), ['write a!serialization']],
  ['an internal error', 'failure', ok, [], inBody({ extensions: { code: 'INTERNAL_SERVER_ERROR' } }), []],
])('%s gives %s', (_, level, ...given) => {
  expect(levelOf(...given)).toBe(level);
});
