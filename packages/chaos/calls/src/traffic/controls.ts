import { compare, isRead, storedIn, subjectsOf } from '../effects/compare.ts';
import { type Fact, factsOf, nameOfFact, STEP } from '../effects/facts.ts';
import { type Line, Masks } from '../effects/masks.ts';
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

interface Replay {
  /** At the moment at which the recording has read the stores. */
  readonly early: readonly Fact[];
  readonly facts: readonly Fact[];
  /** Whether the store has given this number out during the replay. */
  isDrawn(value: number): boolean;
}

/** Replays give the recorded status, tables and numbers, and a rewind takes them out of the reads again. @throws Untested */
export async function controlReplays(recording: Recording, scenario: Scenario, write: Write): Promise<void> {
  const { harness } = recording;
  const { ignore = [] } = harness.application.requests;
  const untouched = async () => (await (await harness.begin(scenario)).observe()).filter(({ kind }) => kind === 'read');
  const before = [await untouched(), await untouched()];
  const runs: Replay[] = [];
  for (let count = 1; count <= REPLAYS; count++)
    runs.push(await replayOf(recording, scenario, write, count === REPLAYS));

  const found = [
    ['rows-differ', lackingIn(runs, write, recording)],
    ['written-back', unrecordedIn(runs, write, recording)],
  ] as const;
  for (const [cause, lines] of found)
    if (lines.length > 0) throw new Untested({ cause, subject: subjectsOf({ missing: lines, extra: [] }) });

  for (const fact of runs[0]!.facts.filter((one) => !one.isOfQueueLibrary && !isSent(one))) {
    const path = [...fact.fields.keys()].find(
      (one) => !one.endsWith(STEP) && !isListed(ignore, fact, one) && countsOn(runs, fact, one),
    );
    if (path !== undefined) throw new Untested({ cause: 'numbers-differ', subject: `${fact.subject}.${path}` });
  }

  const masks = new Masks(ignore);
  masks.learn(before);
  const shown = masks.linesOf(runs.at(-1)!.facts).filter(isRead);
  const { extra } = compare(masks.linesOf(before[0]!), masks.linesOf(await untouched()));
  // A clock in a response differs from the write as much as from the start.
  const stale = extra.find(({ text }) => shown.some((line) => line.text === text));
  if (stale !== undefined) throw new Untested({ cause: 'read-differs', subject: stale.fact.subject });
}

async function replayOf(
  { harness, timeline }: Recording,
  scenario: Scenario,
  write: Write,
  reads: boolean,
): Promise<Replay> {
  const execution = await harness.begin(scenario);
  const from = await timeline.sequences();
  const { status, kind, outcome } = await execution.send(0);
  if (write.isAtRest) await execution.rest([0], true);
  const early = await execution.observeStores();
  await execution.rest([0], true);
  const refused = harness.recorder.trace.find((call) => call.outcome === 'error' && write.sent.includes(call.shape));
  if (refused !== undefined) throw new Untested({ cause: 'dependency-differs', subject: refused.shape });
  if (kind !== 'accepted' || status !== write.response.status)
    throw new Untested({ cause: 'status-differs', response: String(outcome.exchange?.response) });
  const keys = (await harness.stores.changes()).flatMap(({ key, before }) =>
    before ? [] : (key.match(/(?<![\da-z])\d+(?![\da-z])/g) ?? []),
  );
  const facts = await (reads ? execution.observe() : execution.observeStores());
  const to = [...(await timeline.sequences())];
  return {
    early,
    facts,
    isDrawn: (value) =>
      keys.includes(String(value)) || to.some(([name, last]) => value <= last && value > (from.get(name) ?? 0)),
  };
}

const isInMost = (runs: readonly (readonly Fact[])[], { name }: Line): boolean =>
  runs.filter((facts) => facts.some((fact) => nameOfFact(fact) === name)).length > runs.length / 2;

/** The recorded changes that replays do not make. A late job of an earlier request may have fallen into the recording. */
function lackingIn(runs: readonly Replay[], write: Write, { harness, tablesOfJobs }: Recording): readonly Line[] {
  const own = write.changes.filter(
    ({ table, expires }) => !expires && write.writes.some((one) => isSameTable(one, table)),
  );
  const recorded = new Masks(harness.application.requests.ignore).linesOf(factsOf(own, harness.requester.newWords()));
  const lacking = recorded.filter(
    (line) =>
      !isInMost(
        runs.map(({ facts }) => facts),
        line,
      ),
  );
  const isOfJob = ({ fact }: Line): boolean => tablesOfJobs.some((one) => isSameTable(one, fact.subject));
  return lacking.length < recorded.length && lacking.every(isOfJob) ? [] : lacking;
}

/** The numbers that only replays change: the server writes a position of a later moment back from its memory. */
function unrecordedIn(runs: readonly Replay[], { changes }: Write, { harness }: Recording): readonly Line[] {
  const { ignore } = harness.application.requests;
  const recorded = factsOf(changes, harness.requester.newWords()).filter(({ fields }) => fields.size > 0);
  const all = runs.map(({ early }) => early);
  const isUnrecorded = ({ fact, fields }: Line): boolean =>
    fact.kind === 'changed' &&
    !fact.expires &&
    !recorded.some(({ subject }) => subject === fact.subject) &&
    [...fields.keys()].some((path) => /^\d+$/.test(fact.fields.get(path)!.join()));
  return new Masks(ignore).linesOf(all.flat()).filter((line) => isUnrecorded(line) && isInMost(all, line));
}

/** Whether a number moves by the same step in each replay, although no sequence of the store has given it out. */
function countsOn(runs: readonly Replay[], like: Fact, path: string): boolean {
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
