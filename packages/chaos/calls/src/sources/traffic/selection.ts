import { createHash } from 'node:crypto';
import { matchesEndpoint } from '../../recording/routes.ts';
import type { TrafficOptions } from './traffic.ts';

const QUICK_MS = { recording: 60_000, cases: 30_000 };
/** A slow start may have used up the time of `--for`. */
const LEAST_RECORDING_MS = 5_000;

/** The part of the traffic that one experiment tests, as the command line chooses it. */
export interface TrafficSelection extends Pick<TrafficOptions, 'suites' | 'changes'> {
  readonly patterns?: readonly string[] | undefined;
  /** The names of the project's own tests to run. */
  readonly tests?: readonly string[] | undefined;
  /** One of the shards and jobs, from 0. */
  readonly part?: { readonly index: number; readonly count: number };
  readonly isQuick?: boolean;
  /** By `performance.now()`. */
  readonly endsAtMs?: number | undefined;
}

export const isWanted = ({ patterns }: TrafficSelection, endpoint: string): boolean =>
  patterns === undefined || matchesEndpoint(patterns, endpoint);

/** By the name alone, since each part makes a recording of its own, whose order may differ. */
export const isOfPart = ({ part }: TrafficSelection, endpoint: string): boolean =>
  part === undefined || createHash('sha256').update(endpoint).digest().readUInt32BE() % part.count === part.index;

export function optionsFor(selection: TrafficSelection): TrafficOptions {
  const { isQuick, endsAtMs } = selection;
  const leftMs = (): number => (endsAtMs ?? Number.POSITIVE_INFINITY) - performance.now();
  const hasFixedTimes = isQuick && endsAtMs === undefined;
  return {
    ...selection,
    isPartial: isQuick === true || endsAtMs !== undefined,
    isStrict: endsAtMs !== undefined,
    hasPatterns: selection.patterns !== undefined,
    isSelected: (endpoint, formerName) =>
      [endpoint, formerName].some((name) => isWanted(selection, name)) && isOfPart(selection, endpoint),
    recordsMs: hasFixedTimes ? QUICK_MS.recording : Math.max(LEAST_RECORDING_MS, leftMs() / 2),
    budgetMs: hasFixedTimes ? () => QUICK_MS.cases : leftMs,
  };
}
