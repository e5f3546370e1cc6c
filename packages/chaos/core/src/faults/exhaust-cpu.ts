import type { Json } from '@qflow/checkers';
import { cpuExhausted } from '../cluster/harms/cpu-exhausted.ts';
import { describeSelection } from '../cluster/selection.ts';
import type { Fault } from './fault.ts';
import { control, type FaultOptions, faultDataSchema, harmEach, leftOn } from './fault-options.ts';
import { verifyUntil } from './verify-until.ts';

export const exhaustCpuSchema = faultDataSchema('exhaust-cpu', {
  /** The share of one core that is left to each node. */
  share: cpuExhausted.level.shape.share.default(0.1),
});

const VERIFY_MS = 5_000;

/** Leaves nodes only a share of one core. */
export function exhaustCpu(options: FaultOptions & { readonly share?: number }): Fault {
  const { nodes, share } = exhaustCpuSchema.parse({ kind: 'exhaust-cpu', ...options });
  return {
    name: 'exhaust-cpu',
    wording: { nodes: 'starved of CPU' },
    data: { kind: 'exhaust-cpu', nodes, share },
    needs: [cpuExhausted.name],
    nodes,
    describe: () => `leave ${describeSelection(nodes)} ${Math.round(share * 100)} % of one core`,

    async inject(cluster, victims, healing) {
      await harmEach(cluster, victims, healing, cpuExhausted, () => ({ share }));
      return { share };
    },

    prove: (cluster, victims) =>
      verifyUntil(cluster, VERIFY_MS, async () => {
        const evidence: Json[] = [];
        for (const node of victims) {
          const account = (await control(cluster, 'harms').account(cpuExhausted, node)) as Record<string, Json> | null;
          if (account?.isLimited !== true) return { proved: false, reason: `${node.name} still has CPU to spare` };
          evidence.push({ node: node.name, ...account });
        }
        return { proved: true, evidence };
      }),

    async proveHealed(cluster, victims) {
      const reason = await leftOn(cluster, victims, cpuExhausted);
      return reason === null ? { proved: true, evidence: { isLimited: false } } : { proved: false, reason };
    },
  };
}
