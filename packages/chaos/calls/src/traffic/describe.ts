import { describeForecast, sumOf } from '../forecast.ts';
import type { Harness } from '../harness/harness.ts';
import { matchesEndpoint } from '../recording/routes.ts';
import { MOST_FAULTS, MOST_HOLDS } from './choice.ts';
import type { Traffic, Write } from './endpoints.ts';
import { meetingsIn } from './meetings.ts';
import { obstacleIn, type Suite } from './plan.ts';
import { withRecording } from './traffic.ts';
import { explain } from './untested.ts';

/** Rough counts of the replays that controls and references take, and of those of one case. */
const REPLAYS = { endpoint: 30, pair: 14, case: 2 };
/** An estimate for the rewind, the readings of the stores and the rest around one replay. */
const OVERHEAD_MS = 40;

/** The output of `--try`. */
export interface Preview {
  readonly lines: readonly string[];
  /** The reason why a run could not pass. */
  readonly problem?: string | undefined;
}

/** Records the traffic, and lists its endpoints with their cases and their time, as lines for `--try`. */
export const describeTraffic = (harness: Harness, suites: readonly Suite[]): Promise<Preview> =>
  withRecording(harness, async ({ timeline }, traffic) => {
    const { skip } = harness.application.requests.traffic!;
    const meetings = meetingsIn(traffic, harness.stores.foreignKeys);
    const rows = traffic.endpoints.map((endpoint) => {
      const { name, sample } = endpoint;
      if (matchesEndpoint(skip, name)) return { name, cases: 0, ms: 0, text: 'skipped' };
      if (sample === undefined)
        return { name, cases: 0, ms: 0, text: `untested: ${explain(obstacleIn(endpoint)).why}` };
      const pairs = meetings.filter(([nearest]) => traffic.endpointOf(nearest!.first) === endpoint).length;
      const counts = casesOf(sample, pairs);
      const cases = suites.reduce((sum, suite) => sum + counts[suite], 0);
      if (cases === 0)
        return { name, cases, ms: 0, text: 'no race, since it makes one atomic call; "calls" tests it with faults' };
      const replayMs = [sample, ...traffic.readsOf(sample)].reduce((sum, { tookMs }) => sum + tookMs, OVERHEAD_MS);
      const ms = replayMs * (REPLAYS.endpoint + pairs * REPLAYS.pair + cases * REPLAYS.case);
      return {
        name,
        cases,
        ms,
        text: `${describeForecast({ cases, ms })}; writes ${traffic.tablesOf(sample).join(', ') || 'keys that expire'}`,
      };
    });
    const width = Math.max(...rows.map(({ name }) => name.length));
    const lines = [
      `Write endpoints of the traffic: ${rows.length}`,
      ...rows
        .sort((one, other) => one.name.localeCompare(other.name))
        .map(({ name, text }) => `  ${name.padEnd(width)}  ${text}`),
      ...(traffic.queries.length === 0 ? [] : [`These only query, and count as reads: ${traffic.queries.join(', ')}`]),
      ...timeline.leftOut.map(({ what, why }) => `Left out: ${what}: ${why}`),
      `Expected: ${describeForecast(sumOf(rows))}. Findings, jobs and restarts add to that.`,
    ];
    return { lines, problem: sumOf(rows).cases === 0 ? whyNoCase(traffic) : undefined };
  });

/** An estimate, which is 0 only where the suite has no case. */
function casesOf({ isAtomic, hasJobs, touches, writes, commits }: Write, pairs: number): Record<Suite, number> {
  const holds = isAtomic && !hasJobs ? 0 : Math.min(MOST_HOLDS, touches.length + commits || 1);
  return { races: holds * (1 + pairs) || pairs, calls: Math.min(MOST_FAULTS, 3 * commits + 2 * writes.length || 1) };
}

const whyNoCase = ({ tape }: Traffic): string =>
  tape.every(({ response }) => typeof response !== 'string' && response.status >= 500)
    ? 'every request of the traffic got a 5xx, so no case would run; check "env" and "before", and read the log of the server'
    : 'no case would run; the list of endpoints has the cause for each';
