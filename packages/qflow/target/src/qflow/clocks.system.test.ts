import { clockSkewed, skewClock } from '@qflow/core';
import { processes, simulation } from '@qflow/environments';
import { expect, test } from 'vitest';
import { clusterToHarm } from './testing/cluster-to-harm.ts';

test.each([
  ['simulation', simulation],
  ['processes', processes],
])(
  'the clock of one node is wrong, and of it only, until it is corrected or the node starts again (%s)',
  async (_, environment) => {
    const { cluster, healing, end } = await clusterToHarm(environment);
    const node = cluster.nodes[2]!;
    const nodes = { names: [node.name] };
    const hour = 3_600_000;
    try {
      for (const fault of [skewClock({ nodes, aheadMs: hour }), skewClock({ nodes, rate: 2 })]) {
        const captured = await fault.inject(cluster, [node], healing);
        expect(await fault.prove(cluster, [node], captured)).toMatchObject({ proved: true });
        expect(await cluster.residue()).toMatchObject([{ kind: 'clocks.skew' }]);
        expect(await fault.proveHealed!(cluster, [node], captured)).toMatchObject({ proved: false });
        expect(await cluster.harms!.on(clockSkewed)).toEqual([node.name]);

        await healing.now();
        expect(await fault.proveHealed!(cluster, [node], captured)).toMatchObject({ proved: true });
        expect(await cluster.residue()).toEqual([]);
      }

      await cluster.harms!.apply(clockSkewed, node, { aheadMs: -hour, rate: 1 });
      await cluster.processes!.kill(node);
      await cluster.processes!.start(node);
      expect(await cluster.harms!.on(clockSkewed)).toEqual([]);
    } finally {
      await end();
    }
  },
  60_000,
);
