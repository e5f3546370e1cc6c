import * as z from 'zod';
import { describeSelection } from '../cluster/selection.ts';
import { diskOperations, type PowerLoss } from '../cluster/volumes.ts';
import type { Fault } from './fault.ts';
import { faultDataSchema } from './fault-options.ts';
import { provedState } from './proved-state.ts';
import { CALL_WITHIN_MS, describeTrigger, filesField, nthField, onFuseDisk, VictimDisks } from './volume-fault.ts';

export const powerFailureSchema = faultDataSchema('power-failure', {
  /** The call that the power fails at. Absent: it fails at once. */
  on: z.enum(diskOperations).exactOptional(),
  nth: nthField,
  files: filesField,
  /** Whether that call still takes effect. The program never sees it return. */
  when: z.enum(['before', 'after']).default('before'),
  /** The unsynced changes that survive. */
  keep: z.enum(['nothing', 'metadata', 'random', 'all']).default('nothing'),
  filesystem: z.enum(['xfs', 'ext4']).default('xfs'),
});

/** Cuts the power of nodes: they die, and their disks lose changes that were not synced. */
export function powerFailure(options: Omit<z.input<typeof powerFailureSchema>, 'kind'>): Fault {
  const data = powerFailureSchema.parse({ ...options, kind: 'power-failure' });
  const { nodes, on, nth, files, when, keep, filesystem } = data;
  if (on === undefined && (nth > 1 || files !== undefined || when === 'after')) {
    throw new RangeError('"nth", "files" and "when" describe a call; name it with "on", such as on: sync');
  }
  const call = on && describeTrigger(on, nth, files);
  return {
    ...onFuseDisk,
    name: data.kind,
    wording: { nodes: 'cut off from power' },
    data,
    needsNoProcess: on === undefined,
    nodes,
    describe: () => `cut the power of ${describeSelection(nodes)}${call === undefined ? '' : ` ${when} ${call}`}`,

    async inject(cluster, victims, healing) {
      const disks = new VictimDisks(cluster, victims);
      if (on === undefined) await disks.until(({ changes }) => changes > 0);
      else {
        await disks.planRestart(healing);
        await disks.set(healing, { freeze: { operation: on, nth, when, ...(files && { files }) } });
        await disks.untilHit('freeze');
      }
      return disks.powerOff(healing, keep, filesystem);
    },

    async prove(cluster, victims, captured) {
      const [disks, losses] = [new VictimDisks(cluster, victims), captured as readonly PowerLoss[]];
      const isMissed = call !== undefined && !losses.some(({ hits }) => hits.freeze);
      const reason =
        disks.whyUnused(losses) ?? (isMissed ? `${call} did not come within ${CALL_WITHIN_MS / 1_000} s` : null);
      return reason === null ? provedState(cluster, disks.nodes, 'gone', { disks: losses }) : { proved: false, reason };
    },
  };
}
