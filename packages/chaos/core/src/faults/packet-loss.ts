import * as z from 'zod';
import type { Fault } from './fault.ts';
import { faultDataSchema, type OptionsOf } from './fault-options.ts';
import { hardness, intensityField, linkFault, linkFields, partsOf } from './link-fault.ts';

const fields = {
  /** Share of the packets that are lost, at intensity 0.5. */
  share: z.number().min(0).max(0.9),
  /** How long TCP takes to send a packet again, the first time. */
  retransmitMs: z.number().min(1).max(10_000).default(200),
};

export const packetLossSchema = faultDataSchema('packet-loss', { ...linkFields, ...fields, ...intensityField });

/** The least share that shows in the probe at all. */
const MOST = 0.9;

/** Loses packets below the connections, so that TCP has to send them again. */
export function packetLoss(options: OptionsOf<typeof packetLossSchema>): Fault {
  const checked = packetLossSchema.parse({ kind: 'packet-loss', ...options });
  const { retransmitMs, intensity } = checked;
  const share = Math.min(MOST, checked.share * hardness(intensity));
  return linkFault({
    ...partsOf(checked),
    wording: { cluster: 'packets lost' },
    rule: { kind: 'packet-loss', share, retransmitMs },
    what: `lose ${(share * 100).toFixed(1)} % of the packets`,
    atIntensity: (wanted) => packetLoss({ ...options, intensity: wanted }),
    measured: {
      // With 24 links, 2 % lost are missed by all probes once in 10^8.
      count: 40,
      everyMs: 5,
      // What has not come by then has waited, too. Waiting for the last one would make the loss last seconds longer than asked.
      withinMs: 2 * retransmitMs + 200,
      lacks(hit) {
        const stalled = hit.some(({ arrived, sent, delaysMs }) => {
          return arrived < sent || delaysMs.some((tookMs) => tookMs >= 0.9 * retransmitMs);
        });
        return stalled ? null : 'no message had to wait for a packet to be sent again';
      },
    },
  });
}
