import { isNodeEvent, type NodeEvent } from '@qflow/checkers';
import type { Observation } from '@qflow/core';
import { processes, simulation } from '@qflow/environments';
import { lie, qflowControl } from '@qflow/plugin';
import { expect, test } from 'vitest';
import { clusterToHarm } from './testing/cluster-to-harm.ts';

test.each([
  ['simulation', simulation],
  ['processes', processes],
])(
  'one node lies, the others refuse it and blame nobody else, and no lying port is left (%s)',
  async (name, environment) => {
    const { cluster, healing, history, end } = await clusterToHarm(environment);
    const byzantineNode = cluster.nodes[2]!;
    const fault = lie({
      nodes: { names: [byzantineNode.name] },
      tamper: 0.5,
      replay: 0.2,
      reorder: 0.2,
      withhold: 0.1,
    });
    try {
      const client = cluster.client(cluster.nodes[0]!);
      let writes = 0;
      const write = async () =>
        expect(await client.apply({ f: 'write', key: 'a', value: `${writes++}` }, 10_000)).toMatchObject({
          type: 'ok',
        });
      await write();
      const captured = await fault.inject(cluster, [byzantineNode], healing);
      expect(await cluster.residue()).toMatchObject([{ kind: 'byzantine.lie' }]);
      for (let count = 0; count < 10; count += 1) await write();

      const proof = await fault.prove(cluster, [byzantineNode], captured);
      expect(proof).toMatchObject({ proved: true });
      expect(await fault.proveHealed!(cluster, [byzantineNode], captured)).toMatchObject({ proved: false });
      await healing.now();
      expect(await fault.proveHealed!(cluster, [byzantineNode], captured)).toMatchObject({ proved: true });
      expect(await cluster.residue()).toEqual([]);
      await write();
    } finally {
      await end();
    }

    const events = history.frozen().events.filter(isNodeEvent);
    const field = ({ value }: NodeEvent, of: string) => (value as Readonly<Record<string, unknown>>)[of];
    const refused = events.filter(({ event, honest }) => event === 'bad-message' && honest);
    expect([...new Set(refused.map((event) => field(event, 'from')))]).toEqual([byzantineNode.index]);
    const lied = events.filter(({ event }) => event === 'lied');
    expect(lied.every(({ node, honest }) => node === byzantineNode.name && !honest)).toBe(true);
    const shown = lied.filter((event) => field(event, 'shows') === 'on-receipt');
    const names = new Set(refused.map((event) => `${event.node} ${field(event, 'message')}`));
    const missed = shown.filter(
      (event) => !names.has(`n${(field(event, 'to') as number) + 1} ${field(event, 'message')}`),
    );
    console.info(
      `${name}: ${lied.length} lies, ${shown.length} show on receipt, ${refused.length} refused, missed ${JSON.stringify(missed.map(({ value }) => value))}`,
    );
    expect(missed).toEqual([]);
  },
  60_000,
);

test.each([
  ['simulation', simulation],
  ['processes', processes],
])(
  'a node that contradicted itself is put out, and comes back in when its operators say so (%s)',
  async (_, environment) => {
    const { cluster, healing, history, end } = await clusterToHarm(environment);
    const [{ leader }] = (await cluster.observe(10_000)) as [Observation];
    const byzantineNode = cluster.nodes.find(({ name }) => name === leader)!;
    const asked = cluster.nodes.find((node) => node !== byzantineNode)!;
    const client = cluster.client(asked);
    const heardOf = (what: string): boolean =>
      history.soFar().events.some((one) => isNodeEvent(one) && one.node === asked.name && one.event === what);
    try {
      await lie({ nodes: { names: [byzantineNode.name] }, equivocate: 1 }).inject(cluster, [byzantineNode], healing);
      for (let writes = 0; !heardOf('seat-quarantined'); writes += 1) {
        await client.apply({ f: 'write', key: 'a', value: `${writes}` }, 10_000);
      }
      await healing.now();
      expect(heardOf('seat-released')).toBe(false);

      while (!heardOf('seat-released')) await qflowControl(cluster, 'seats').readmit!(asked);
    } finally {
      await end();
    }
  },
  60_000,
);
