import type { Fault } from '@qflow/core';
import { describeSelection, type FaultOptions, faultSchema } from '@qflow/core';
import * as z from 'zod';
import { oneLie } from './one-lie.ts';

export const misguideSchema = faultSchema('misguide', { peers: z.array(z.string()).min(1).readonly() });

export interface MisguideOptions extends FaultOptions {
  /** Names of the nodes that are to be misled. The others hear the truth. */
  readonly peers: readonly string[];
}

/**
 * Makes nodes tell some peers nothing but false addresses of the others.
 *
 * It is proved by what these peers refuse.
 */
export function misguide(options: MisguideOptions): Fault {
  const data = misguideSchema.parse({ kind: 'misguide', ...options });
  const { nodes, peers } = data;
  return oneLie({
    wording: { nodes: 'made to give out false addresses' },
    data,
    nodes,
    describe: () => `make ${describeSelection(nodes)} tell ${peers.join(', ')} nothing but false addresses`,
    lies: (cluster) => ({
      misguides: cluster.nodes.filter(({ name }) => peers.includes(name)).map(({ index }) => index),
    }),
  });
}
