import { canSend } from '@qflow/systems';
import { faultsAt, pointsOfSeries } from './faults/plan.ts';
import { SERIES } from './faults/series.ts';
import { callsOf, type Harness, type Reference } from './harness/harness.ts';
import type { Subject } from './harness/subjects.ts';
import { holdsAt } from './races/holds.ts';
import { twoItemsOf } from './races/other-item.ts';
import { pairsOf, traitsIn, whyApart } from './races/pairs.ts';
import { latestMsOf } from './sight/late-writes.ts';
import { hasData, type Point } from './trace/point.ts';
import { IDLE_MS } from './trace/recorder.ts';

export interface Forecast {
  readonly cases: number;
  readonly ms: number;
}

/** The runs without a fault that the survey, the references of a pair and the model of the faults take. */
const RUNS = { survey: 8, pair: 3, model: 6 };
/** The repeat, the idle connections and the refused logins, which mostly wait. */
const WITHOUT_CALL: Forecast = { cases: 3, ms: 500 };
const MOST_HOLDS_BESIDE_OTHER_ITEM = 3;

export const sumOf = (parts: readonly Forecast[]): Forecast => ({
  cases: parts.reduce((sum, { cases }) => sum + cases, 0),
  ms: parts.reduce((sum, { ms }) => sum + ms, 0),
});

export const describeForecast = ({ cases, ms }: Forecast): string =>
  `about ${cases} cases in ${ms < 90_000 ? `${Math.ceil(ms / 1_000)} s` : `${Math.round(ms / 60_000)} min`}`;

/** Counts the cases of both suites from the calls of plain runs. The real plan needs faults, and a trial injects none. */
export async function forecastOf(harness: Harness, subject: Subject, plain: Reference) {
  const ofRead = await callsOfRead(harness, plain);
  return { races: await racesOf(harness, subject, plain, ofRead), calls: faultsOf(plain, ofRead) };
}

async function callsOfRead(harness: Harness, { samples }: Reference): Promise<readonly Point[]> {
  const { use } = samples.at(-1)!.replies[0]!;
  if (!canSend(use, 'read')) return [];
  await harness.recorder.begin();
  await harness.requester.send(use, 'read');
  await harness.recorder.rest(0);
  return harness.recorder.trace.filter((call) => hasData(call) && !call.isOfJob);
}

function holdsOf(calls: readonly Point[], others: readonly Point[]): number {
  const written = new Set(others.flatMap(({ writes }) => writes));
  return calls.flatMap((point) => holdsAt(point, calls, written)).filter(({ rank }) => rank !== null).length;
}

async function racesOf(
  harness: Harness,
  subject: Subject,
  plain: Reference,
  ofRead: readonly Point[],
): Promise<Forecast> {
  const { application, requester } = harness;
  const { operation } = subject.requests[0]!;
  const { prefixMs = 0, requestsMs = 0 } = plain.samples.at(-1)!;
  const calls = callsOf(plain);
  const parts: Forecast[] = [{ cases: 0, ms: RUNS.survey * (prefixMs + requestsMs) }];
  const add = (cases: number, items: number) =>
    parts.push({ cases, ms: (cases + RUNS.pair) * (items * prefixMs + 2 * requestsMs) });
  for (const pair of pairsOf(application, subject, await traitsIn(harness, plain))) {
    const second = pair.requests[1]!;
    const held = calls.filter(({ isOfJob }) => isOfJob || !second.follows);
    if (second.isRead) add(holdsOf(calls, []) + holdsOf(ofRead, calls), 1);
    else if ((await whyApart(harness, plain, pair)) === undefined)
      add(holdsOf(held, (await requester.profileOf(second.operation)).calls), pair.sharedPrefix === undefined ? 1 : 2);
  }
  for (const { name } of twoItemsOf(harness, operation))
    add(Math.min(MOST_HOLDS_BESIDE_OTHER_ITEM, (name === operation.name ? calls.filter(hasData) : ofRead).length), 2);
  const { cases, ms } = sumOf(parts);
  return { cases, ms: IDLE_MS.least + Math.max(ms, latestMsOf(harness)) };
}

function faultsOf(plain: Reference, ofRead: readonly Point[]): Forecast {
  const { prefixMs = 0, requestsMs = 0 } = plain.samples.at(-1)!;
  const calls = callsOf(plain);
  const single = [...faultsAt(calls), ...faultsAt(ofRead)].filter(({ isEquivalent }) => !isEquivalent).length;
  const series = 2 * (pointsOfSeries(calls).size + Math.min(1, ofRead.length));
  const cases = single + series + WITHOUT_CALL.cases;
  // Each case has an item for its request and its retry, and one for a plain request. A series reads nothing in between.
  const ofCases = cases * (2 * prefixMs + 3 * requestsMs) + (series * SERIES * requestsMs) / 2;
  return { cases, ms: (RUNS.survey + RUNS.model) * (prefixMs + requestsMs) + ofCases + WITHOUT_CALL.ms };
}
