import { expect, test } from 'vitest';
import { nothingPilesUp } from './nothing-piles-up.ts';

const judge = (...piles: readonly { readonly what: string; readonly grew: readonly number[] }[]) =>
  nothingPilesUp().check({
    events: [
      {
        index: 0,
        process: 'nemesis',
        type: 'info',
        f: 'links.renew',
        value: { times: 24, piles: piles.map(({ what, grew }) => ({ what, grew: [...grew] })) },
        phase: 'invoked',
        time: 0,
      },
    ],
  });

test('fails on what grew each time, and says what that is', () => {
  expect(judge()).toEqual({ verdict: 'pass', measured: [{ times: 24 }] });
  expect(judge({ what: 'a map, the last entry of which is 7', grew: [6, 6, 6] })).toMatchObject({
    verdict: 'fail',
    reason: 'a map, the last entry of which is 7, grew with each of 24 renewals of all links: 6, 6, 6',
  });
  expect(nothingPilesUp().check({ events: [] }).verdict).toBe('inconclusive');
});
