import { historyAt, said } from '@qflow/testkit';
import { expect, test } from 'vitest';
import { decidesOnce } from './decides-once.ts';

const proposed = (node: string, digest: string) => said(node, 'proposed', { digest });
const finalized = (node: string, height: number, digest: string) => said(node, 'finalized', { height, digest });
const judge = (...events: readonly ReturnType<typeof said>[]) =>
  decidesOnce().check(historyAt(...events.map((event, place) => [place, event] as const)));

test('passes where each block was proposed, by whomever, and heights only grow', () => {
  const both = [proposed('n1', 'a'), proposed('n2', 'b'), finalized('n1', 1, 'a'), finalized('n1', 4, 'b')];
  expect(judge(...both, finalized('n2', 1, 'a'))).toEqual({ verdict: 'pass', measured: [{ decisions: 3 }] });
});

test('fails where something is final that nobody proposed', () => {
  expect(judge(proposed('n1', 'a'), finalized('n2', 1, 'b'))).toMatchObject({
    verdict: 'fail',
    reason: 'n2 made a block final at height 1 that nobody had proposed',
  });
});

test('fails where a node decides one height again, unless it has lost its disk and begins anew', () => {
  const once = [proposed('n1', 'a'), finalized('n1', 1, 'a')];
  expect(judge(...once, finalized('n1', 1, 'a'))).toMatchObject({
    verdict: 'fail',
    reason: 'n1 made height 1 final after 1',
  });
  expect(judge(...once, said('n1', 'started'), finalized('n1', 1, 'a')).verdict).toBe('pass');
  // It takes up its snapshot before it says that it has started.
  const twice = [proposed('n1', 'b'), finalized('n1', 2, 'b')];
  expect(judge(...once, ...twice, finalized('n1', 1, 'a'), said('n1', 'started')).verdict).toBe('pass');
  expect(judge(...once, ...twice, finalized('n1', 1, 'a'), finalized('n1', 2, 'b')).verdict).toBe('fail');
});

test('what is final after a lie may be the Byzantine node’s, who does not say what it proposed', () => {
  const lied = { ...said('n3', 'lied'), honest: false } as never;
  const both = [proposed('n1', 'a'), finalized('n1', 1, 'a'), lied, finalized('n1', 2, 'b')];
  expect(judge(...both).verdict).toBe('pass');
  expect(judge(...both, finalized('n1', 2, 'c')).verdict).toBe('fail');
});

test('does not pass on silence, nor on what a Byzantine node decides', () => {
  expect(judge(proposed('n1', 'a')).verdict).toBe('inconclusive');
  expect(judge({ ...finalized('n1', 1, 'b'), honest: false } as never).verdict).toBe('inconclusive');
});

test('an epoch begins at the last height of the one before, also where the node dies right then', () => {
  const again = said('n1', 'finalized', { epoch: 1, height: 1, digest: 'a' });
  const once = [proposed('n1', 'a'), finalized('n1', 1, 'a'), again];
  expect(judge(...once).verdict).toBe('pass');
  expect(judge(...once, again).verdict).toBe('fail');
});
