import type { Cluster, Fault } from '@qflow/core';
import { harmEach } from '@qflow/core';
import type * as z from 'zod';
import { liesSchema, lying } from '../capabilities/lying.ts';
import { lie, refusalsOf } from './lie.ts';

type OneLie = Pick<Required<Fault>, 'wording' | 'data' | 'nodes' | 'describe'> & {
  lies(cluster: Pick<Cluster, 'nodes'>): Partial<z.input<typeof liesSchema>>;
};

/** A fault of nodes that tell one lie, and tell it whole: it is proved by what the others refuse. */
export function oneLie({ wording, data, nodes, describe, lies }: OneLie): Fault {
  const { atIntensity: _, ...proofs } = lie({ nodes, tamper: 1 });
  return {
    ...proofs,
    name: data.kind,
    wording,
    data,
    describe,

    async inject(cluster, victims, healing) {
      const before = refusalsOf(cluster, victims);
      const nothing = { tamper: 0, replay: 0, reorder: 0, withhold: 0, seed: 0 };
      const told = liesSchema.parse({ ...nothing, ...lies(cluster) });
      await harmEach(cluster, victims, healing, lying, () => ({ lies: told }));
      return before;
    },
  };
}
