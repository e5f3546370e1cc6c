import { createHash } from 'node:crypto';
import type { Changes } from '../instruments/changes/changes.ts';
import { matchesEndpoint } from '../instruments/http/routes.ts';
import type { Suite } from '../kinds/kind.ts';

const QUICK_MS = 30_000;

/** The part of the paths that one experiment tests, as the command line chooses it. */
export interface Selection {
  readonly suites: readonly Suite[];
  readonly patterns?: readonly string[] | undefined;
  /** The names of the project's own tests to run. */
  readonly tests?: readonly string[] | undefined;
  /** The other tests run once too, but get no cases. */
  readonly runsAllTests?: boolean | undefined;
  /** Only the endpoints that they affect are tested. */
  readonly changes?: Changes | undefined;
  /** One of the shards, or of the jobs of traffic, from 0. */
  readonly part?: { readonly index: number; readonly count: number };
  /** How many workers run tests at once. Absent: as many as the machine bears. */
  readonly jobs?: number | undefined;
  readonly isQuick?: boolean;
  /** By `performance.now()`. */
  readonly endsAtMs?: number | undefined;
}

export const isWanted = ({ patterns }: Selection, endpoint: string): boolean =>
  patterns === undefined || matchesEndpoint(patterns, endpoint);

/** By the name alone, since each part observes by itself, and may meet another order. */
export const isOfPart = ({ part }: Selection, endpoint: string): boolean =>
  part === undefined || createHash('sha256').update(endpoint).digest().readUInt32BE() % part.count === part.index;

/** Whether it tests only as much as its time allows. */
export const isTimed = ({ isQuick, endsAtMs }: Selection): boolean => isQuick === true || endsAtMs !== undefined;

/** It bounds only the cases. The observation always runs to its end, since the totals count the whole suite. */
export interface TimeLimit {
  /** Called when the observation has ended. */
  budgetMs(): number;
  /** The user has named the time of the whole run. Otherwise a path that has begun runs to its end. */
  readonly isStrict?: boolean;
}

export function timeLimitOf({ isQuick, endsAtMs }: Selection): TimeLimit {
  if (isQuick && endsAtMs === undefined) return { budgetMs: () => QUICK_MS };
  return {
    budgetMs: () => (endsAtMs ?? Number.POSITIVE_INFINITY) - performance.now(),
    isStrict: endsAtMs !== undefined,
  };
}
