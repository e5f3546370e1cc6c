import { compare, isRead, linesIn, storedIn, subjectsOf } from '../effects/compare.ts';
import { type Fact, factsOf, nameOfFact, STEP } from '../effects/facts.ts';
import { Masks } from '../effects/masks.ts';
import { isListed } from '../effects/names.ts';
import { isSent } from '../effects/roles.ts';
import type { Scenario } from '../harness/execution.ts';
import type { Harness, Reference } from '../harness/harness.ts';
import { isSameTable } from '../trace/point.ts';
import type { Write } from './endpoints.ts';
import type { Recording } from './replayer.ts';
import { Untested } from './untested.ts';

// A server may keep state that no rewind reaches. Its cases would then compare nothing and pass, so these controls come first.

const REPLAYS = 3;

/** Replays give the recorded status, tables and numbers, and a rewind takes them out of the reads again. @throws Untested */
export async function controlReplays(
  { harness, timeline, tablesOfJobs }: Recording,
  scenario: Scenario,
  write: Write,
): Promise<void> {
  const { ignore = [] } = harness.application.requests;
  const untouched = async () => (await (await harness.begin(scenario)).observe()).filter(({ kind }) => kind === 'read');
  const before = [await untouched(), await untouched()];
  const runs: { facts: readonly Fact[]; isDrawn(value: number): boolean }[] = [];
  for (let count = 0; count < REPLAYS; count++) {
    const execution = await harness.begin(scenario);
    const from = await timeline.sequences();
    const { status, kind, outcome } = await execution.send(0);
    await execution.rest([0], true);
    const refused = harness.recorder.trace.find((call) => call.outcome === 'error' && write.sent.includes(call.shape));
    if (refused !== undefined) throw new Untested({ cause: 'dependency-differs', subject: refused.shape });
    if (kind !== 'accepted' || status !== write.response.status)
      throw new Untested({ cause: 'status-differs', response: String(outcome.exchange?.response) });
    const keys = (await harness.stores.changes()).flatMap(({ key, before: old }) =>
      old === undefined ? (key.match(/\d+/g) ?? []) : [],
    );
    const [facts, to] = [
      await (count < REPLAYS - 1 ? execution.observeStores() : execution.observe()),
      await timeline.sequences(),
    ];
    const isDrawn = (value: number): boolean =>
      keys.includes(String(value)) || [...to].some(([name, last]) => value <= last && value > (from.get(name) ?? 0));
    runs.push({ facts, isDrawn });
  }

  // A late job of an earlier request may have fallen into the recording of this one.
  const own = write.changes.filter(
    ({ table, expires }) => !expires && write.writes.some((one) => isSameTable(one, table)),
  );
  const recorded = new Masks(ignore).linesOf(factsOf(own, harness.requester.newWords()));
  const lacking = recorded.filter(
    ({ name }) => runs.filter(({ facts }) => facts.some((fact) => nameOfFact(fact) === name)).length < REPLAYS - 1,
  );
  const isOfJobs =
    lacking.length < recorded.length &&
    lacking.every(({ fact }) => tablesOfJobs.some((one) => isSameTable(one, fact.subject)));
  if (lacking.length > 0 && !isOfJobs)
    throw new Untested({ cause: 'rows-differ', subject: subjectsOf({ missing: lacking, extra: [] }) });

  for (const fact of runs[0]!.facts.filter((one) => one.store !== undefined && !one.isOfQueueLibrary && !isSent(one))) {
    const path = [...fact.fields.keys()].find(
      (one) => !one.endsWith(STEP) && !isListed(ignore, fact, one) && countsOn(runs, fact, one),
    );
    if (path !== undefined) throw new Untested({ cause: 'numbers-differ', subject: `${fact.subject}.${path}` });
  }

  const after = await untouched();
  const masks = new Masks(ignore);
  masks.learn(before);
  if (linesIn(compare(masks.linesOf(before[0]!), masks.linesOf(after))).length === 0) return;
  // A clock in a response differs from the write as much as from the start.
  const shown = masks.linesOf(runs.at(-1)!.facts).filter(isRead);
  const stale = compare(masks.linesOf(before[0]!), masks.linesOf(after)).extra.find(({ text }) =>
    shown.some((line) => line.text === text),
  );
  if (stale !== undefined) throw new Untested({ cause: 'read-differs', subject: stale.fact.subject });
}

/** Whether a number moves by the same step in each replay, although no sequence of the store has given it out. */
function countsOn(
  runs: readonly { facts: readonly Fact[]; isDrawn(value: number): boolean }[],
  like: Fact,
  path: string,
): boolean {
  const values = runs.map(({ facts }) =>
    Math.max(
      ...facts
        .filter((fact) => nameOfFact(fact) === nameOfFact(like))
        .map(({ fields }) => Number(fields.get(path)?.join())),
    ),
  );
  const steps = values.slice(1).map((value, at) => value - values[at]!);
  return (
    steps.every((step) => Number.isInteger(step) && step !== 0 && step === steps[0]) &&
    !runs.every(({ isDrawn }, at) => isDrawn(values[at]!))
  );
}

/** An expired token or a rate limit would have let every case pass. @throws Untested */
export async function controlAfterCases(harness: Harness, { scenario, samples }: Reference): Promise<void> {
  const execution = await harness.begin(scenario);
  const { kind, outcome } = await execution.send(0);
  await execution.rest([0], true);
  const found = await execution.observeStores();
  const lacks = storedIn(harness.linesOf(samples[0]!.facts)).some(
    ({ name, fact }) => !fact.expires && !found.some((one) => nameOfFact(one) === name),
  );
  if (kind !== 'accepted' || lacks)
    throw new Untested({ cause: 'stopped-replaying', response: String(outcome.exchange?.response) });
}
