import * as z from 'zod';
import { describeSelection } from '../cluster/selection.ts';
import { diskRule } from './disk-rule.ts';
import type { Fault } from './fault.ts';
import { faultDataSchema } from './fault-options.ts';
import { describeTrigger, filesField, nthField } from './volume-fault.ts';

export const diskErrorSchema = faultDataSchema('disk-error', {
  on: z.enum(['sync', 'write']).default('sync'),
  nth: nthField,
  files: filesField,
  /** The page cache hides the loss until a reboot. `at-once` reboots before the next write can cover it up. */
  reboot: z.enum(['later', 'at-once', 'never']).default('later'),
});

/** Fails one write or fsync with EIO, and then reboots the node. As on Linux, a repeated fsync succeeds without the data. */
export function diskError(options: Omit<z.input<typeof diskErrorSchema>, 'kind'>): Fault {
  const data = diskErrorSchema.parse({ ...options, kind: 'disk-error' });
  const { nodes, on, nth, files, reboot } = data;
  const then = { later: ', and reboot later', 'at-once': ', and reboot at once', never: '' }[reboot];
  return diskRule(
    {
      name: data.kind,
      wording: { nodes: 'given a disk error' },
      data,
      nodes,
      describe: () => `fail ${describeTrigger(on, nth, files)} on ${describeSelection(nodes)}${then}`,
    },
    {
      rule: 'error',
      value: { operation: on, nth, freezes: reboot === 'at-once', ...(files && { files }) },
      call: nth === 1 && files === undefined ? on : `such ${on}`,
      reboot: reboot === 'never' ? undefined : reboot,
    },
  );
}
