import type { Cluster, DirectedLink, Fault, LinkTraffic, Proof } from '@qflow/core';
import {
  control,
  faultSchema,
  hardness,
  intensityField,
  type LinkFaultOptions,
  linkFault,
  linkFields,
} from '@qflow/core';
import * as z from 'zod';

const fields = {
  bytesPerSecond: z.number().min(1_000).max(25e6),
  messageBytes: z
    .int()
    .min(64)
    .max(1024 * 1024)
    .default(16 * 1024),
};

export const floodSchema = faultSchema('flood', { ...linkFields, ...fields, ...intensityField });

export interface FloodOptions extends LinkFaultOptions {
  /** At intensity 0.5, over each link and each way. */
  readonly bytesPerSecond: number;
  readonly messageBytes?: number | undefined;
  readonly intensity?: number | undefined;
}

/** So long is looked at what the links carry. */
const LOOKED_MS = 500;
/** A node that has just started has yet to find its peers. */
const ATTEMPTS = 6;
/** More than a cluster says to itself over one link in that time, and less than any narrow link lets through. */
const LEAST_BYTES = 8_000;

/**
 * Makes nodes send each other bulk data besides their own messages.
 *
 * It waits where their own bulk waits, and goes over the same connections.
 */
export function flood(options: FloodOptions): Fault {
  const checked = floodSchema.parse({ kind: 'flood', ...options });
  const { nodes, shape, way, messageBytes, intensity } = checked;
  const bytesPerSecond = checked.bytesPerSecond * hardness(intensity);
  const least = Math.min(LEAST_BYTES, (bytesPerSecond * LOOKED_MS) / 2_000);
  const ruled = linkFault({
    name: 'flood',
    wording: { cluster: 'network flooded' },
    data: { ...checked, shape: shape as never },
    nodes,
    shape,
    way,
    rule: { kind: 'message-flood', bytesPerSecond, messageBytes },
    what: `send ${Math.round(bytesPerSecond / 1_000)} kB a second of bulk over the links`,
    atIntensity: (wanted) => flood({ ...options, intensity: wanted }),
    measured: { count: 1, everyMs: 1, withinMs: LOOKED_MS, lacks: () => null },
  });

  return {
    ...ruled,
    /** What the links themselves count, which know nothing of who sends what. */
    async prove(cluster, victims, captured): Promise<Proof> {
      const links = control(cluster, 'links');
      const { hit } = captured as unknown as { readonly hit: readonly DirectedLink[] };
      if (links.traffic === undefined) return { proved: false, reason: 'nobody counts what these links carry' };
      let carried: readonly Carried[] = [];
      for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
        carried = await carriedBy(cluster, () => links.traffic!(), hit);
        if (carried.length > 0 && carried.every(({ bytes }) => bytes >= least)) break;
      }
      const quiet = carried.find(({ bytes }) => bytes < least);
      if (quiet !== undefined || carried.length === 0) {
        const { from, to, bytes } = quiet ?? { from: 'nobody', to: 'anybody', bytes: 0 };
        return { proved: false, reason: `${from} sent ${bytes} bytes to ${to} in ${LOOKED_MS} ms` };
      }
      const ruling = await ruled.prove(cluster, victims, captured);
      const leastBytes = carried.reduce((fewest, { bytes }) => Math.min(fewest, bytes), Number.MAX_SAFE_INTEGER);
      return ruling.proved
        ? { proved: true, evidence: { lookedMs: LOOKED_MS, leastBytes, rule: ruling.evidence } }
        : ruling;
    },
  };
}

interface Carried extends DirectedLink {
  readonly bytes: number;
}

/** What links carry in the time that is looked at. One whose end does not run, by whatever harm, has nothing to carry. */
async function carriedBy(
  { clock, nodes, processes }: Cluster,
  traffic: () => Promise<readonly LinkTraffic[]>,
  links: readonly DirectedLink[],
): Promise<readonly Carried[]> {
  const before = await traffic();
  await clock.sleep(LOOKED_MS);
  const after = await traffic();
  const states = await Promise.all(nodes.map((node) => processes?.state(node)));
  const runs = (name: string): boolean => {
    const state = states[nodes.findIndex((node) => node.name === name)];
    return state === undefined || state === 'running';
  };
  return links
    .filter(({ from, to }) => runs(from) && runs(to))
    .map((link) => ({ ...link, bytes: bytesOf(after, link) - bytesOf(before, link) }));
}

const bytesOf = (traffic: readonly LinkTraffic[], { from, to }: DirectedLink): number =>
  traffic.find((link) => link.from === from && link.to === to)?.bytes ?? 0;
