import * as z from 'zod';
import type { Fault } from './fault.ts';
import { faultDataSchema, type OptionsOf } from './fault-options.ts';
import {
  hardness,
  intensityField,
  linkFault,
  linkFields,
  type Measuring,
  medianDelayMs,
  partsOf,
} from './link-fault.ts';

const fields = {
  /** At intensity 0.5, each way. */
  delayMs: z.number().min(0).max(60_000),
  /** How far the delays spread. */
  jitterMs: z.number().min(0).max(60_000).default(0),
  distribution: z.enum(['uniform', 'normal', 'pareto']).default('uniform'),
};

export const latencySchema = faultDataSchema('latency', { ...linkFields, ...fields, ...intensityField });

/** Delays everything that goes over links, each way, and keeps it in order. */
export function latency(options: OptionsOf<typeof latencySchema>): Fault {
  const checked = latencySchema.parse({ kind: 'latency', ...options });
  const { distribution, intensity } = checked;
  const delayMs = checked.delayMs * hardness(intensity);
  const jitterMs = checked.jitterMs * hardness(intensity);
  const spread = jitterMs === 0 ? '' : ` (${distribution} jitter of ${tell(jitterMs)})`;
  return linkFault({
    ...partsOf(checked),
    wording: { cluster: 'network slowed down' },
    rule: { kind: 'delay', delayMs, jitterMs, distribution },
    what: `add ${tell(delayMs)}${spread} of latency to the links`,
    atIntensity: (wanted) => latency({ ...options, intensity: wanted }),
    measured: delayed(delayMs, jitterMs),
  });
}

/** The messages arrive later by about this delay. */
export const delayed = (delayMs: number, jitterMs: number): Measuring => ({
  count: 15,
  everyMs: 10,
  withinMs: 2 * (delayMs + 4 * jitterMs) + 500,
  lacks(hit, before, spared) {
    const seenMs = medianDelayMs(hit);
    if (seenMs === null) return 'nothing arrived in time';
    // A normal one is spread to both sides, so its middle may be a little less than was asked for.
    // What slows down all links, such as a busy machine, is not what this fault did.
    const addedMs = seenMs - Math.max(medianDelayMs(before) ?? 0, medianDelayMs(spared) ?? 0);
    const leastMs = delayMs > 0 ? 0.8 * delayMs - 0.2 * jitterMs : 0.1 * jitterMs;
    return addedMs >= leastMs && addedMs > 0
      ? null
      : `the median latency rose by ${addedMs.toFixed(1)} ms, not by ${tell(delayMs)}`;
  },
});

const tell = (ms: number): string => `${Math.round(ms * 10) / 10} ms`;
