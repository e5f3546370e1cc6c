import * as z from 'zod';
import { describeSelection } from '../cluster/selection.ts';
import type { Fault, Proof } from './fault.ts';
import { control, faultDataSchema } from './fault-options.ts';
import { filesField, onFuseDisk, VictimDisks } from './volume-fault.ts';

function matchesText(source: string): boolean {
  try {
    return !new RegExp(source).test('');
  } catch {
    return false;
  }
}

export const corruptFilesSchema = faultDataSchema('corrupt-files', {
  /** `flip`: one bit in each file. `tear`: up to 512 bytes off the end of each. */
  how: z.enum(['flip', 'tear']).default('flip'),
  /** Absent: the files that were written under load. */
  files: filesField,
  /** Where the files hold matching text, a bit flips only in the copies of one match: in its first group, if any. */
  match: z
    .string()
    .max(200)
    .refine(matchesText, 'must be a regular expression that matches no empty text')
    .exactOptional(),
});

/**
 * Kills nodes, and flips a bit in their files or tears off their ends.
 *
 * A node that refuses to start then gets its files back.
 */
export function corruptFiles(options: Omit<z.input<typeof corruptFilesSchema>, 'kind'>): Fault {
  const data = corruptFilesSchema.parse({ ...options, kind: 'corrupt-files' });
  const { kind, nodes, ...corruption } = data;
  const files = data.files === undefined ? 'the data' : `\`${data.files}\``;
  return {
    ...onFuseDisk,
    name: kind,
    wording: { nodes: 'killed and given corrupted files' },
    data,
    needsNoProcess: true,
    nodes,
    describe: () =>
      `kill ${describeSelection(nodes)} and ${data.how === 'flip' ? 'flip a bit in' : 'tear the end of'} ${files}`,

    async inject(cluster, victims, healing): Promise<Proof> {
      const disks = new VictimDisks(cluster, victims);
      await disks.until(({ changes }) => changes > 0);
      const unused = disks.whyUnused(await disks.powerOff(healing, 'all'));
      if (unused !== null) return { proved: false, reason: unused };
      const corrupted = [];
      for (const node of disks.nodes) {
        const found = await control(cluster, 'volumes').corrupt(node, { ...corruption, seed: cluster.random.uint32() });
        if (found.length === 0) return { proved: false, reason: `${node.name} has no file with content in ${files}` };
        corrupted.push({ node: node.name, files: found });
      }
      return { proved: true, evidence: { corrupted } };
    },

    prove: async (_cluster, _victims, proof) => proof as Proof,
  };
}
