import { describeForecast, forecastOf, type Preview, sumOf } from '../../engine/forecast.ts';
import { Planner } from '../../engine/planner.ts';
import { explain } from '../../engine/untested.ts';
import type { Instruments } from '../../harness/instruments.ts';
import type { Suite } from '../../kinds/kind.ts';
import { matchesEndpoint } from '../../recording/routes.ts';
import { obstacleIn, type Traffic } from './endpoints.ts';
import { dueWith, meetingsIn } from './meetings.ts';
import { withRecording } from './recording.ts';
import { Subjects } from './subject.ts';
import { offerOfTraffic } from './traffic.ts';

/** An estimate for a rewind, and for the readings of the stores and the rest around one replay. */
const OVERHEAD_MS = 40;

/** Records the traffic, and lists its endpoints with their cases and their time, as lines for `--try`. */
export const describeTraffic = (instruments: Instruments, suites: readonly Suite[]): Promise<Preview> =>
  withRecording(instruments, async (recording) => {
    const [{ application, stores }, { timeline, traffic }] = [instruments, recording];
    const { skip } = application.requests.traffic!;
    const [planner, subjects] = [new Planner(offerOfTraffic(application)), new Subjects(recording)];
    const meetings = meetingsIn(traffic, stores.foreignKeys).filter(
      ([one]) => ![one!.first, one!.second].some((either) => matchesEndpoint(skip, traffic.endpointOf(either).name)),
    );
    const rows = traffic.endpoints.map((endpoint) => {
      const { name, sample } = endpoint;
      if (matchesEndpoint(skip, name)) return { name, cases: 0, ms: 0, text: 'skipped' };
      if (sample === undefined)
        return { name, cases: 0, ms: 0, text: `untested: ${explain(obstacleIn(endpoint)).why}` };
      const due = dueWith(endpoint, traffic.endpoints, traffic, meetings);
      const pace = { originMs: OVERHEAD_MS, requestsMs: OVERHEAD_MS + sample.tookMs };
      const { cases, ms } = forecastOf(planner, suites, [subjects.outlineOf(endpoint, sample, due)], pace);
      if (cases === 0)
        return { name, cases, ms: 0, text: 'no race, since it makes one atomic call; "calls" tests it with faults' };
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

const whyNoCase = ({ tape }: Traffic): string =>
  tape.every(({ response }) => typeof response !== 'string' && response.status >= 500)
    ? 'every request of the traffic got a 5xx, so no case would run; check "env" and "before", and read the log of the server'
    : 'no case would run; the list of endpoints has the cause for each';
