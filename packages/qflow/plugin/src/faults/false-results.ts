import type { Fault } from '@qflow/core';
import { describeSelection, type FaultOptions, faultSchema, hardness, harmEach, intensityField } from '@qflow/core';
import * as z from 'zod';
import { liesSchema, lying } from '../capabilities/lying.ts';
import { lie, refusalsOf } from './lie.ts';

const fields = { share: z.number().min(0).max(1).default(0.5), equivocate: liesSchema.shape.equivocate };

export const falseResultsSchema = faultSchema('false-results', { ...fields, ...intensityField });

export interface FalseResultsOptions extends FaultOptions {
  /** Of the steps of flows that each of them runs, at intensity 0.5. */
  readonly share?: number | undefined;
  /** Share of the views in which each of them also contradicts itself; see `liesSchema`. */
  readonly equivocate?: number | undefined;
  readonly intensity?: number | undefined;
}

/**
 * Makes several nodes give the same false results of steps.
 *
 * Nodes under `lie` lie each for itself. They are
 * found out, and made honest again, as other Byzantine nodes are.
 */
export function falseResults(options: FalseResultsOptions): Fault {
  const checked = falseResultsSchema.parse({ kind: 'false-results', ...options });
  const { nodes, intensity } = checked;
  const [results, equivocate] = [checked.share, checked.equivocate].map((share) =>
    Math.min(1, share * hardness(intensity)),
  ) as [number, number];
  const also = equivocate > 0 ? `, and contradict themselves in ${(equivocate * 100).toFixed(1)} % of the views` : '';
  return {
    ...lie({ nodes, tamper: 1 }),
    name: 'false-results',
    wording: { nodes: 'made to give out false results' },
    data: checked,
    describe: () =>
      `make ${describeSelection(nodes)} give out the same false results of ${(results * 100).toFixed(1)} % of the steps${also}`,
    atIntensity: (wanted) => falseResults({ ...options, intensity: wanted }),

    async inject(cluster, victims, healing) {
      const before = refusalsOf(cluster, victims);
      const seed = cluster.random.between(0, 2 ** 31 - 1);
      const lies = liesSchema.parse({ tamper: 0, replay: 0, reorder: 0, withhold: 0, results, equivocate, seed });
      await harmEach(cluster, victims, healing, lying, () => ({ lies }));
      return before;
    },
  };
}
