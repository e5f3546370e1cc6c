import * as z from 'zod';
import type { Fault } from './fault.ts';
import { faultDataSchema, type OptionsOf } from './fault-options.ts';
import { hardness, intensityField, linkFault, linkFields, partsOf } from './link-fault.ts';

const fields = {
  /** At intensity 0.5, of each link and each way. */
  bytesPerSecond: z.number().min(1),
  burstBytes: z
    .int()
    .positive()
    .default(16 * 1024),
};

export const bandwidthSchema = faultDataSchema('bandwidth', { ...linkFields, ...fields, ...intensityField });

/** The probe's message takes so long at least beyond the burst, and is no larger than that allows. */
const PROBED_MS = 300;

/** Limits how many bytes a second go over links, after a first burst. */
export function bandwidth(options: OptionsOf<typeof bandwidthSchema>): Fault {
  const checked = bandwidthSchema.parse({ kind: 'bandwidth', ...options });
  const { burstBytes, intensity } = checked;
  const bytesPerSecond = checked.bytesPerSecond / hardness(intensity);
  const beyond = Math.ceil((bytesPerSecond * PROBED_MS) / 1_000);
  return linkFault({
    ...partsOf(checked),
    wording: { cluster: 'network narrowed' },
    rule: { kind: 'bandwidth', bytesPerSecond, burstBytes },
    what: `let ${Math.round(bytesPerSecond / 1_000)} kB a second through the links`,
    atIntensity: (wanted) => bandwidth({ ...options, intensity: wanted }),
    measured: {
      count: 1,
      everyMs: 1,
      bytes: burstBytes + beyond,
      withinMs: 10 * PROBED_MS,
      lacks(hit) {
        const quick = hit.find(({ delaysMs }) => delaysMs.some((tookMs) => tookMs < 0.8 * PROBED_MS));
        return quick === undefined
          ? null
          : `${burstBytes + beyond} bytes from ${quick.from} to ${quick.to} took ${Math.round(quick.delaysMs[0]!)} ms`;
      },
    },
  });
}
