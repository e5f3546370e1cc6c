import type { KnownCoverage } from './coverage.ts';

// A baseline file has to stay green on unchanged code, although later releases see more. So each piece of damage, each path and each
// obstacle states, as `since`, the first revision that could see it. A file states the revision of the run that has last tested all of it.

/** Baseline files hold these numbers. Add one with each release that can fail unchanged code in a new way, and make it `latest`. */
export const REVISIONS = {
  /** 0.4.0 tested one request of each endpoint. */
  endpoints: 1,
  /** 0.5.0 tested each path. */
  paths: 2,
  /** Tables with any name, the columns that a GET writes, and further calls. */
  tables: 3,
  /**
   * The paths and pairs of tests are planned from a whole run, and each replay has to match its test's own response. Noise hides no response.
   * Tasks, commands, functions and handlers are entries.
   */
  plans: 4,
  latest: 4,
} as const;

export const revisionOf = ({ revision, tested }: KnownCoverage): number =>
  revision ?? (tested === undefined ? REVISIONS.endpoints : REVISIONS.paths);

/** Whether the release that wrote the file could not see a thing, which then only warns. */
export const predates = (file: KnownCoverage, since: number = REVISIONS.endpoints): boolean => revisionOf(file) < since;

/** The revision that sees all these parts together. Undefined where every revision does. */
export function sinceOfAll(
  parts: readonly ({ readonly since?: number | undefined } | undefined)[],
): number | undefined {
  return Math.max(0, ...parts.map((one) => one?.since ?? 0)) || undefined;
}
