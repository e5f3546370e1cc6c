import * as z from 'zod';
import { STRANGERS } from '../../cluster/clones.ts';
import { describeSelection } from '../../cluster/selection.ts';
import type { Fault } from '../fault.ts';
import { control, faultDataSchema, type OptionsOf } from '../fault-options.ts';
import { CONNECTS_WITHIN_MS, preparedClones, provedConnected, provedEnded } from './clones.ts';

export const sybilsSchema = faultDataSchema('sybils', { count: z.int().min(1).max(40).default(8) });

/** Starts strangers without a vote: each is a copy of one of the nodes with new keys, and connects to that node's peers. */
export function sybils(options: OptionsOf<typeof sybilsSchema>): Fault {
  const data = sybilsSchema.parse({ kind: 'sybils', ...options });
  const { nodes, count } = data;
  return {
    name: 'sybils',
    wording: { cluster: 'strangers joined' },
    data,
    needs: [STRANGERS],
    nodes,
    timeoutMs: CONNECTS_WITHIN_MS + count * 1_000,
    describe: () => `start ${count} strangers with new keys, as copies of ${describeSelection(nodes)}`,
    // The copied nodes stay honest, and do not count as faulty.
    cuts: () => [],

    async inject(cluster, victims, healing) {
      const models = Array.from({ length: count }, (_, place) => victims[place % victims.length]!);
      const names = await preparedClones(cluster, models, STRANGERS, healing);
      await Promise.all(names.map((name) => control(cluster, 'clones').start(name)));
      return [...names];
    },

    prove: (cluster, _, names) => provedConnected(cluster, names as readonly string[]),
    proveHealed: async (cluster, _, names) => provedEnded(cluster, names as readonly string[]),
  };
}
