import { SUCCESS_TOLERANCE } from '../../metrics/outages.ts';
import { lastOf, serviceByNode } from './node-service.ts';
import type { Demand, Sample } from './sample.ts';

type Steadiness =
  | { readonly afterMs: number }
  /** `isRefusal`: a starved host is no excuse, as where the system had served again and went back to prompt errors. */
  | { readonly missing: string; readonly isRefusal: boolean; readonly f?: string | undefined };

export const SLICE_MS = 500;

/** When steady service began, of the whole system and of each node; why it did not begin in time; or null while that is open. */
export function steadiness(samples: readonly Sample[], nowMs: number, demand: Demand): Steadiness | null {
  const counted = samples.filter(({ kind }) => kind !== null);
  const whole = steadyShares(counted, nowMs, demand);
  if (whole === null || 'missing' in whole) return whole;

  const last = lastOf(serviceByNode(samples, demand));
  if (last === undefined) return whole;
  const { node, isRead, backMs, lastFailure } = last;
  if (backMs <= demand.withinMs) {
    const hasLasted = backMs + demand.forMs - SLICE_MS <= nowMs;
    return hasLasted ? { afterMs: Math.max(whole.afterMs, backMs) } : null;
  }
  // A node that has not been asked since the bound may have been back in time.
  if (backMs === Infinity && (lastFailure?.atMs ?? 0) <= demand.withinMs) return null;
  return {
    missing: `${node} does not serve ${isRead ? 'reads' : 'requests'}`,
    f: lastFailure?.operation?.f,
    isRefusal: false,
  };
}

/**
 * The shares are steady if reads and writes each succeed about as often as in the baseline, with no half second of outage. After a
 * relapse they have to last twice as long.
 */
function steadyShares(
  samples: readonly Sample[],
  nowMs: number,
  { forMs, withinMs, baselineShare }: Demand,
): Steadiness | null {
  const knownMs = samples.reduce(
    (least, { atMs, isServed }) => (isServed === null ? Math.min(least, atMs) : least),
    nowMs,
  );
  const slices = Array.from({ length: Math.floor(knownMs / SLICE_MS) }, (): Sample[] => []);
  for (const sample of samples) slices[Math.floor(sample.atMs / SLICE_MS)]?.push(sample);

  const outages = slices.map((slice) => kindBelow(baselineShare / 2, slice));
  const lastOutage = outages.findLastIndex((kind) => kind !== undefined);
  const firstGood = slices.findIndex((slice) => slice.length > 0 && slice.every(({ isServed }) => isServed));
  const hasRelapsed = firstGood >= 0 && firstGood < lastOutage;
  const needed = Math.ceil(forMs / SLICE_MS) * (hasRelapsed ? 2 : 1);

  let lacking = outages[lastOutage];
  for (let first = lastOutage + 1; first * SLICE_MS <= withinMs; first++) {
    if (first + needed > slices.length) return null;
    lacking = kindBelow(SUCCESS_TOLERANCE * baselineShare, slices.slice(first).flat());
    if (lacking === undefined) return { afterMs: first * SLICE_MS };
  }
  const sent = slices.flat().filter(({ kind }) => kind === lacking);
  const failed = sent.filter(({ isServed }) => !isServed);
  const lastMs = Math.round(failed.at(-1)?.atMs ?? 0);
  const [failing, asked] = [failed, sent].map((some) => new Set(some.flatMap(({ node }) => node ?? [])));
  const where = failing!.size > 0 && failing!.size < asked!.size ? ` at ${[...failing!].sort().join(', ')}` : '';
  return {
    missing: `${lacking} are not served steadily: ${failed.length} of ${sent.length} failed${where}, the last after ${lastMs} ms`,
    f: failed.at(-1)?.operation?.f,
    isRefusal: hasRelapsed && failed.every(({ isPrompt }) => isPrompt),
  };
}

/** Whether prompt errors alone keep the service from being steady, or null while that is open. */
export function keepsRefusing(samples: readonly Sample[], nowMs: number, demand: Demand): boolean | null {
  const lateAsServed = samples.map((one) =>
    one.isServed === false && !one.isPrompt ? { ...one, isServed: true, endedMs: one.atMs } : one,
  );
  const found = steadiness(lateAsServed, nowMs, demand);
  return found && 'missing' in found;
}

/** A single error is no trend, however few the requests. */
function kindBelow(share: number, samples: readonly Sample[]): Sample['kind'] | undefined {
  return [...new Set(['writes', ...samples.map(({ kind }) => kind)])].find((wanted) => {
    const sent = samples.filter(({ kind }) => kind === wanted);
    const served = sent.filter(({ isServed }) => isServed).length;
    return sent.length - served > 1 && served < share * sent.length;
  });
}
