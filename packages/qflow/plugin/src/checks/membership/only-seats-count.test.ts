import { type At, faultEvent, historyAt, said } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { onlySeatsCount } from './only-seats-count.ts';

const come: At = [10, faultEvent('byzantine.strangers', 'invoked', { node: 'n1', identities: 60 })];
const refused: At = [20, faultEvent('strangers', 'proved', { nodes: [], evidence: { at: { n1: { refused: 3 } } } })];
const gone = (letIn: number): At => [90, faultEvent('byzantine.strangers-gone', 'invoked', { node: 'n1', letIn })];
const check = (...events: readonly At[]) => onlySeatsCount().check(historyAt(...events));

test('passes when nodes refuse strangers and nothing else comes of them', () => {
  expect(check(come, refused, gone(0))).toEqual({ verdict: 'pass', measured: [{ node: 'n1', letIn: 0 }] });
  expect(check(come, gone(0)).verdict).toBe('inconclusive');
});

test.each<[string, At, number, string]>([
  ['gets a seat', [50, said('n2', 'epoch-closed', { seat: 3 })], 0, 'for n2, slot 3 went to an unknown peer'],
  [
    'approves for a seat',
    [50, said('n2', 'change-approved', { seat: 3, by: 1 })],
    0,
    'n2 counted an approval of validator 1, which gave none',
  ],
  ['is talked to', [50, said('n2', 'finalized')], 1, 'n1 treated an unknown peer as a member'],
])('fails when a stranger %s', (_, event, letIn, reason) => {
  expect(check(come, refused, event, gone(letIn))).toMatchObject({ verdict: 'fail', reason });
});

test('leaves alone what those who sit approved before', () => {
  const before: At = [5, said('n2', 'change-approved', { seat: 3, by: 1 })];
  expect(check(before, come, refused, gone(0)).verdict).toBe('pass');
});
