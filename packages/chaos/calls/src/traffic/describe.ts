import { describeForecast, sumOf } from '../forecast.ts';
import type { Harness } from '../harness/harness.ts';
import { matchesEndpoint } from '../recording/routes.ts';
import { MOST_FAULTS, MOST_HOLDS } from './choice.ts';
import { meetingsIn } from './meetings.ts';
import { obstacleIn } from './plan.ts';
import { withRecording } from './traffic.ts';
import { explain } from './untested.ts';

/** Rough counts of the replays that controls and references take, and of those of one case. */
const REPLAYS = { endpoint: 30, pair: 14, case: 2 };
/** An estimate for the rewind, the readings of the stores and the rest around one replay. */
const OVERHEAD_MS = 40;

/** Records the traffic, and lists its endpoints with their cases and their time, as lines for `--try`. */
export const describeTraffic = (harness: Harness): Promise<readonly string[]> =>
  withRecording(harness, async (_, traffic) => {
    const { skip } = harness.application.requests.traffic!;
    const meetings = meetingsIn(traffic, harness.stores.foreignKeys);
    const rows = traffic.endpoints.map((endpoint) => {
      const { name, sample } = endpoint;
      if (matchesEndpoint(skip, name)) return { name, cases: 0, ms: 0, text: 'skipped' };
      if (sample === undefined)
        return { name, cases: 0, ms: 0, text: `untested: ${explain(obstacleIn(endpoint)).why}` };
      const pairs = meetings.filter(([nearest]) => traffic.endpointOf(nearest!.first) === endpoint).length;
      const holds = Math.min(MOST_HOLDS, sample.touches.length + sample.commits);
      const cases = holds * (1 + pairs) + Math.min(MOST_FAULTS, 3 * sample.commits + 2 * sample.writes.length);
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
    return [
      `Write endpoints of the traffic: ${rows.length}`,
      ...rows
        .sort((one, other) => one.name.localeCompare(other.name))
        .map(({ name, text }) => `  ${name.padEnd(width)}  ${text}`),
      ...(traffic.queries.length === 0 ? [] : [`These only query, and count as reads: ${traffic.queries.join(', ')}`]),
      `Expected: ${describeForecast(sumOf(rows))}. Findings, jobs and restarts add to that.`,
    ];
  });
