import { type Json, linearizable } from '@qflow/checkers';
import { MISMATCH } from '@qflow/core';
import { type At, end, historyAt, invoke } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { guardedRegister } from './guarded-register.ts';
import { locksAnswer } from './locks-answer.ts';
import { locksComeFree } from './locks-come-free.ts';

type Outcome = 'ok' | 'fail' | 'info';

/** Somebody asks for the lock at one moment, and is done with it at another. */
const holds = (process: number, fromMs: number, toMs: number, type: Outcome = 'ok', error = MISMATCH): At[] => {
  const f = 'guarded-write';
  return [
    [fromMs, invoke(process, { f, value: { value: `v${process}` } })],
    [toMs, end(process, type, { f, value: { token: process, version: process }, ...(type === 'ok' ? {} : { error }) })],
  ];
};
const reads = (process: number, atMs: number, value: string | null): At[] => [
  [atMs, invoke(process)],
  [atMs + 1, end(process, 'ok', { value })],
];
const historyOf = (...events: readonly At[]) => historyAt(...[...events].sort(([one], [other]) => one - other));

const comeFree = (...events: readonly At[]) => locksComeFree({ withinMs: 1_000 }).check(historyOf(...events));

test('passes when others get the lock of one who stood still', () => {
  expect(comeFree(...holds(1, 0, 900, 'fail'), ...holds(2, 100, 500))).toMatchObject({
    verdict: 'pass',
    measured: [{ overtaken: 1, longestMs: 500 }],
  });
});

test('fails when nobody gets it in time, be it late or never', () => {
  const reason = (ms: number) => `nobody wrote under lock k for ${ms} ms, allowed are 1000 ms`;
  const never = [3, 4, 5].flatMap((process) => holds(process, process * 400, process * 400 + 300, 'fail', 'taken'));

  expect(comeFree(...holds(1, 0, 5, 'info'), ...holds(2, 100, 1_500))).toMatchObject({
    verdict: 'fail',
    reason: reason(1_500),
  });
  expect(comeFree(...holds(1, 0, 5), ...holds(2, 100, 400, 'fail'), ...never)).toMatchObject({
    verdict: 'fail',
    reason: reason(2_200),
  });
});

test('shows nothing while no lock is taken from its holder', () => {
  expect(comeFree(...holds(1, 0, 5), ...holds(2, 10, 15))).toMatchObject({ verdict: 'inconclusive' });
  expect(comeFree()).toMatchObject({ verdict: 'inconclusive' });
});

test('a guarded register is linearizable when each write seems to happen at one instant', () => {
  const check = linearizable({ model: guardedRegister() });
  const written = [...holds(1, 0, 10), ...holds(2, 5, 90, 'fail')];

  expect(check.check(historyOf(...written, ...reads(3, 20, 'v1')))).toMatchObject({ verdict: 'pass' });
  expect(check.check(historyOf(...written, ...reads(3, 20, null)))).toMatchObject({ verdict: 'fail' });
  expect(check.check(historyOf(...written, ...reads(3, 95, 'v2')))).toMatchObject({ verdict: 'fail' });
});

test('locks answer as one lock would: tokens grow, renewals count, and only the holder releases', () => {
  const asked = (f: string, value: Json, answer: Json, ms: number): readonly At[] => [
    [ms, invoke(1, { f, value })],
    [ms + 1, end(1, 'ok', { f, value: answer })],
  ];
  const acquire = (answer: Json, ms: number, seen: Json = null) =>
    asked('acquire', { holder: 'h', leaseMs: 100, seen }, answer, ms);
  const held = (token: number, renewals = 0) => ({ token, renewals });
  const begun = [...acquire(held(1), 0), ...acquire('taken', 10), ...asked('renew', { token: 1 }, held(1, 1), 20)];
  const verdictOf = (...more: readonly At[]) => locksAnswer().check(historyOf(...begun, ...more)).verdict;

  expect(verdictOf(...acquire('taken', 30, held(1)), ...acquire(held(2), 40, held(1, 1)))).toBe('pass');
  expect(verdictOf(...acquire(held(2), 30, held(1)))).toBe('fail');
  expect(verdictOf(...asked('release', { token: 2 }, 'released', 30))).toBe('fail');
  const released = asked('release', { token: 1 }, 'released', 30);
  expect(verdictOf(...released, ...asked('release', { token: 1 }, 'stale', 40), ...acquire(held(2), 50))).toBe('pass');
  expect(verdictOf(...released, ...acquire(held(1), 50))).toBe('fail');

  const taken = (leaseMs: number) => acquire({ taken: { holder: 'h', leaseMs, ...held(1, 1) } }, 30);
  expect([100, 200].map((leaseMs) => verdictOf(...taken(leaseMs)))).toEqual(['pass', 'fail']);
  const writes = (answer: Json) => asked('write-under', { token: 1 }, answer, 40);
  expect(verdictOf(...writes('written'))).toBe('pass');
  expect(verdictOf(...released, ...writes({ stale: 1 }))).toBe('pass');
  expect(verdictOf(...released, ...writes('written'))).toBe('fail');
});
