import { expect, test } from 'vitest';
import type { FaultRecord } from '../../result/result.ts';
import { Downtime } from './downtime.ts';

const pauseOfN1 = { nodes: ['n1'], injectedAtMs: 1, healedAtMs: 3, proof: { proved: true } } as FaultRecord;

function watching(size: number) {
  const nodes = Array.from({ length: size }, (_, index) => ({ name: `n${index + 1}`, index }));
  const downtime = new Downtime({ nodes, clock: { nowNs: () => 2e6, sleep: async () => undefined } });
  const serve = (by: { readonly node?: string }) =>
    downtime
      .watched({ apply: async () => ({ type: 'ok', value: 1, ...by }), close: () => undefined })
      .apply({ f: 'write', value: 1 }, 100);
  return { downtime, serve, proof: (fault = pauseOfN1) => downtime.checked(fault, 0).proof };
}

test.each(['paused', 'dead'] as const)(
  'a node that serves while %s disproves that fault, and no other',
  async (state) => {
    const { downtime, serve, proof } = watching(3);
    downtime.begin('n1', state);
    await serve({ node: 'n1' });

    expect(proof()).toEqual({
      proved: false,
      reason: expect.stringContaining(`n1 served 1 request while it was ${state}`),
    });
    expect(proof({ ...pauseOfN1, injectedAtMs: 4, healedAtMs: 5 }).proved).toBe(true);
  },
);

test('responses of other nodes, and requests that span either end of the pause, disprove nothing', async () => {
  const { downtime, serve, proof } = watching(3);
  const early = serve({ node: 'n1' });
  downtime.begin('n1', 'paused');
  await Promise.all([early, serve({ node: 'n2' })]);
  const late = serve({ node: 'n1' });
  downtime.end('n1');
  await late;

  expect(proof().proved).toBe(true);
});

test.each([
  [1, false],
  [3, true],
])('a response that names none of %i nodes leaves the pause verified: %s', async (size, proved) => {
  const { downtime, serve, proof } = watching(size);
  downtime.begin('n1', 'paused');
  await serve({});

  expect(proof().proved).toBe(proved);
});
