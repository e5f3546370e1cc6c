import type { Application } from '@qflow/systems';
import type { Sample } from '../instruments/harness/reference.ts';
import { kinds } from '../kinds/catalogue.ts';
import { type Outline, outlineOf, type Suite } from '../kinds/kind.ts';
import type { PairOutline } from '../kinds/races/holds.ts';
import { MOST_CROSS_TEST_PAIRS } from './cross-test-pairs.ts';
import type { Job } from './jobs.ts';
import { type Exchange, isSuccess } from './model/exchange.ts';
import type { Paths } from './paths.ts';
import type { Planner } from './planner.ts';

export interface Forecast {
  readonly cases: number;
  readonly ms: number;
}

/** The output of `--try`. */
export interface Preview {
  readonly lines: readonly string[];
  /** The reason why a run could not pass. */
  readonly problem?: string | undefined;
}

/** The time to restore an origin, and that of one invocation with the reading of its effect. */
type Pace = Pick<Sample, 'originMs' | 'requestsMs'>;

/** The runs without a fault that the survey, the references of a pair and the model of the faults take. */
const RUNS = { survey: 8, pair: 3, model: 6 };

export const sumOf = (parts: readonly Forecast[]): Forecast => ({
  cases: parts.reduce((sum, { cases }) => sum + cases, 0),
  ms: parts.reduce((sum, { ms }) => sum + ms, 0),
});

export const describeForecast = ({ cases, ms }: Forecast): string =>
  `about ${cases} cases in ${ms < 90_000 ? `${Math.ceil(ms / 1_000)} s` : `${Math.round(ms / 60_000)} min`}`;

/** An estimate for a rewind, and for the readings of the stores and the rest around one replay. */
const OVERHEAD_MS = 40;

/** From the calls that its requests have shown, so nothing is replayed. @param reads those that get cases with it */
export function forecastOfJob(
  planner: Planner,
  suites: readonly Suite[],
  application: Application,
  { sample, pairings, borrowings, hasOwnCases }: Job,
  paths: Pick<Paths, 'nearestTo'>,
  reads: Partial<Outline> = {},
): Forecast {
  // A refused request has stopped before its writes.
  const callsIn = (one: Exchange) => (isSuccess(one) ? one : (paths.nearestTo(one)?.sample ?? one)).calls;
  const pairOf = (both: readonly [Exchange, Exchange], held: PairOutline['held']): PairOutline => ({
    names: [both[0].endpoint, both[1].endpoint],
    first: both[0].endpoint,
    calls: [callsIn(both[0]), callsIn(both[1])],
    held,
  });
  const pairs = [
    ...(hasOwnCases ? [pairOf([sample, sample], [0])] : []),
    ...pairings.map(({ alternatives: [one] }) => pairOf([one.first, one.second], [0, 1])),
    ...borrowings.slice(0, MOST_CROSS_TEST_PAIRS.raced).map(({ donor }) => pairOf([sample, donor], [0, 1])),
  ];
  const outline = { ...outlineOf(application, sample.endpoint, sample.calls), ...reads, pairs };
  const pace = { originMs: OVERHEAD_MS, requestsMs: OVERHEAD_MS + sample.tookMs };
  return forecastOf(planner, hasOwnCases ? suites : ['races'], [outline], pace);
}

/** Counts the plan for the outlines of one entry. A trial injects no fault, so cases that only `learn` can find are missing. */
export function forecastOf(
  planner: Planner,
  suites: readonly Suite[],
  outlines: readonly Outline[],
  pace: Pace,
  catalogue = kinds,
): Forecast {
  const { originMs = 0, requestsMs = 0 } = pace;
  const all = outlines.flatMap((outline, place) =>
    planner
      .kindsOf(catalogue, suites)
      .filter(({ dependsOnState }) => place === 0 || dependsOnState)
      .flatMap((kind) => kind.plan(outline).map((spec) => ({ spec, isRace: kind.suites.includes('races') }))),
  );
  const raceMs = originMs + 2 * requestsMs;
  // A fault has a state for its request and its retry, and one for a plain request. A series reads nothing in between.
  const ofCases = planner.select(all).map(({ isRace, spec: { times = 0 } }) => ({
    cases: 1,
    ms: isRace ? raceMs : 2 * originMs + (3 + times / 2) * requestsMs,
  }));
  const runs = RUNS.survey + (suites.includes('calls') ? RUNS.model : 0);
  const ofReferences = outlines.map(({ pairs, twoItems }) => ({
    cases: 0,
    ms:
      runs * (originMs + requestsMs) +
      (suites.includes('races') ? RUNS.pair * (pairs.length + twoItems.length) * raceMs : 0),
  }));
  return sumOf([...ofCases, ...ofReferences]);
}
