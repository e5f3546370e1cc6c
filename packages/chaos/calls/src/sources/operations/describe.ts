import type { Subject } from '../../cases/subject.ts';
import type { Fact } from '../../instruments/effects/facts.ts';
import { alone, type Scenario } from '../../instruments/harness/entry.ts';
import { type Instruments, openStores } from '../../instruments/harness/instruments.ts';
import { unlessInternal } from '../../instruments/harness/internal-error.ts';
import type { Reference } from '../../instruments/harness/reference.ts';
import { callsOf, entryIn } from '../../instruments/harness/reference.ts';
import { Sampler, type Sampling } from '../../instruments/harness/sampler.ts';
import { type Call, hasData, labelOf } from '../../instruments/trace/call.ts';
import { WAITS } from '../../instruments/trace/waits.ts';
import { latestMsOf } from '../../instruments/visibility/late-writes.ts';
import { survey } from '../../instruments/visibility/survey.ts';
import { type Outline, outlineOf, type Suite } from '../../kinds/kind.ts';
import type { PairOutline } from '../../kinds/races/holds.ts';
import { describeForecast, type Forecast, forecastOf, type Preview, sumOf } from '../../plan/forecast.ts';
import { Planner } from '../../plan/planner.ts';
import { describeMasks } from './describe-masks.ts';
import { entriesOf } from './entries.ts';
import { offerOfOperations, subjectOf } from './operations.ts';

const MOST_CALLS = 200;

/** Lists the calls of each operation with its cases and their time, and the masks. */
export async function describeOperations(instruments: Instruments): Promise<Preview> {
  const context = { ...instruments, sampler: new Sampler(instruments) };
  const entries = entriesOf(instruments);
  const lines = [] as string[];
  const effects = [] as Fact[];
  const forecasts = [] as Forecast[];
  // The other suites may still run, so an obstacle is a line and no error.
  const note = (thrown: Error): undefined => {
    context.run.signal.throwIfAborted();
    unlessInternal(thrown);
    lines.push(`  unknown: ${thrown.message}`);
  };
  await openStores(context).catch(note);
  for (const entry of entries) {
    lines.push(`Calls of ${entry.name}:`);
    const subject = subjectOf(instruments, entries, entry);
    const plain = await survey(context, subject.scenario).catch(note);
    const sample = plain?.samples[0];
    const calls = sample?.traces[0] ?? [];
    effects.push(...(sample?.facts ?? []));
    lines.push(...calls.slice(0, MOST_CALLS).map(lineOf));
    if (calls.length > MOST_CALLS) lines.push(`  and ${calls.length - MOST_CALLS} more`);
    const forecast = plain && (await forecastsOf(context, subject, plain).catch(note));
    if (forecast === undefined) continue;
    forecasts.push(forecast.races, forecast.calls);
    lines.push(`  races: ${describeForecast(forecast.races)}; calls: ${describeForecast(forecast.calls)}`);
  }
  const total = `Expected for races and calls: ${describeForecast(sumOf(forecasts))}. Findings, jobs, timers and starts add to that.`;
  lines.push(...describeMasks(context, effects));
  return forecasts.length === 0
    ? { lines, problem: 'no case would run; the list of calls has the cause for each operation' }
    : { lines: [...lines, total] };
}

async function forecastsOf(context: Sampling, subject: Subject, plain: Reference): Promise<Record<Suite, Forecast>> {
  const outlines = [await estimate(context, subject, plain)];
  for (const other of subject.others ?? [])
    outlines.push(await estimate(context, other, await context.sampler.reference(other.scenario, [0], 2)));
  const planner = new Planner(offerOfOperations(context));
  const of = (suite: Suite) => forecastOf(planner, [suite], outlines, plain.samples.at(-1)!);
  const { cases, ms } = of('races');
  // The first suite listens for timers and late writes.
  return { races: { cases, ms: WAITS.idle.ms + Math.max(ms, latestMsOf(context)) }, calls: of('calls') };
}

/** From runs of each entry alone. The references of a pair pause workers, and a trial injects no fault. */
async function estimate(context: Sampling, subject: Subject, plain: Reference): Promise<Outline> {
  const { application, requester, sampler } = context;
  const callsAlone = async (scenario: Scenario, lane: number) =>
    callsOf(await sampler.reference(scenario, [lane], 1), lane);
  const calls = callsOf(plain);
  const entry = subject.read?.(plain);
  const read = (entry ? await callsAlone(alone(entry), 0) : []).filter((call) => hasData(call) && !call.isOfJob);
  const pairs: PairOutline[] = [];
  for await (const pair of subject.pairs(plain, sampler)) {
    if (await pair.whyNot?.()) continue;
    const second = pair.entries[1];
    const ofSecond = second.effect === 'read' ? await callsAlone(pair, 1) : (await requester.profileOf(second)).calls;
    pairs.push({ ...pair, first: entryIn(plain).name, follows: second.follows, calls: [calls, ofSecond] });
  }
  const twoItems = (subject.twoItems?.() ?? []).map(({ name }) => ({
    name,
    calls: name === subject.name ? calls : read,
  }));
  return { ...outlineOf(application, entryIn(plain).name, calls, subject.name), read, pairs, twoItems };
}

/** A bracket joins the calls of a transaction. */
function lineOf(call: Call, place: number, calls: readonly Call[]): string {
  const wasOpen = calls.slice(0, place).findLast(({ connection }) => connection === call.connection)?.isInTransaction;
  const bracket = call.isInTransaction ? (wasOpen ? '│' : '┌') : wasOpen ? '└' : ' ';
  return `  ${bracket} ${labelOf(call)}${call.isDurable ? '  (durable)' : ''}`;
}
