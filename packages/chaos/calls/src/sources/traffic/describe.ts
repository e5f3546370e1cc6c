import { describeForecast, forecastOf, type Preview, sumOf } from '../../engine/forecast.ts';
import { Planner } from '../../engine/planner.ts';
import { explain } from '../../engine/untested.ts';
import type { Instruments } from '../../harness/instruments.ts';
import type { Suite } from '../../kinds/kind.ts';
import { describeCommands } from '../commands/describe.ts';
import { momentsOfTraffic } from '../commands/moments.ts';
import { obstacleIn, type Traffic } from './endpoints.ts';
import type { Path } from './paths.ts';
import { dueWith, withRecording } from './recording.ts';
import { Subjects } from './subject.ts';
import { offerOfTraffic } from './traffic.ts';

/** An estimate for a rewind, and for the readings of the stores and the rest around one replay. */
const OVERHEAD_MS = 40;

/** Records the traffic, and lists its endpoints with their cases and their time, as lines for `--try`. */
export const describeTraffic = (instruments: Instruments, suites: readonly Suite[]): Promise<Preview> =>
  withRecording(instruments, async (recording) => {
    const { timeline, traffic, paths } = recording;
    const [planner, subjects] = [new Planner(offerOfTraffic(instruments.application)), new Subjects(recording)];
    const without = (text: string) => ({ cases: 0, ms: 0, text });
    function rowOf(path: Path) {
      if (paths.isSkipped(path.sample)) return without('skipped');
      const pace = { originMs: OVERHEAD_MS, requestsMs: OVERHEAD_MS + path.sample.tookMs };
      const forecast = forecastOf(
        planner,
        suites,
        [subjects.outlineOf(path, dueWith(path, paths.all, recording))],
        pace,
      );
      if (forecast.cases === 0) return without('no race, since it makes one atomic call; "calls" tests it with faults');
      return { ...forecast, text: `${describeForecast(forecast)}; ${path.effect}` };
    }
    const rows = traffic.endpoints.flatMap((endpoint) => {
      const own = paths.all.filter((path) => path.endpoint === endpoint).map(rowOf);
      if (own.length === 0)
        own.push(
          without(
            endpoint.exchanges.every(paths.isSkipped) ? 'skipped' : `untested: ${explain(obstacleIn(endpoint)).why}`,
          ),
        );
      return own.map((row, place) => ({ ...row, name: place === 0 ? endpoint.name : '' }));
    });
    const commands = await describeCommands(instruments, await momentsOfTraffic(recording, false), planner, suites);
    const sum = sumOf([...rows, ...commands]);
    const { length } = traffic.endpoints;
    const width = Math.max(...rows.map(({ name }) => name.length));
    const lines = [
      `Write endpoints of the traffic: ${length}${rows.length > length ? `, with ${rows.length} paths` : ''}`,
      ...rows.map(({ name, text }) => `  ${name.padEnd(width)}  ${text}`),
      ...(traffic.queries.length === 0 ? [] : [`These only query, and count as reads: ${traffic.queries.join(', ')}`]),
      ...commands.map(({ line }) => line),
      ...timeline.leftOut.map(({ what, why }) => `Left out: ${what}: ${why}`),
      `Expected: ${describeForecast(sum)}. Findings, jobs and restarts add to that.`,
    ];
    return { lines, problem: sum.cases === 0 ? whyNoCase(traffic) : undefined };
  });

const whyNoCase = ({ tape }: Traffic): string =>
  tape.every(({ response }) => typeof response !== 'string' && response.status >= 500)
    ? 'every request of the traffic got a 5xx, so no case would run; check "env" and "before", and read the log of the server'
    : 'no case would run; the list of endpoints has the cause for each';
