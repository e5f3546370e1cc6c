import { traitsOf } from '@qflow/protocols';
import { compare, isRead, subjectsOf } from '../../instruments/effects/compare.ts';
import { type Fact, factsOf, nameOfFact, STEP } from '../../instruments/effects/facts.ts';
import { type Line, Masks } from '../../instruments/effects/masks.ts';
import { isListed } from '../../instruments/effects/names.ts';
import { isSent } from '../../instruments/effects/roles.ts';
import type { Scenario } from '../../instruments/harness/entry.ts';
import { Execution } from '../../instruments/harness/execution.ts';
import type { Reference } from '../../instruments/harness/reference.ts';
import { firstSampleOf, replyIn } from '../../instruments/harness/reference.ts';
import { isSameTable } from '../../instruments/trace/call.ts';
import type { Write } from '../../plan/model/exchange.ts';
import { Untested } from '../../plan/model/untested.ts';
import type { Replayable } from './replayable.ts';

// A server may keep state that no rewind reaches. Its cases would then compare nothing and pass, so these controls come first.

const REPLAYS = 3;

interface Replay {
  /** At the moment at which the recording has read the stores. */
  readonly early: readonly Fact[];
  readonly facts: readonly Fact[];
  /** Whether the store has given this number out during the replay. */
  isDrawn(value: number): boolean;
}

/**
 * Replays give the recorded status, tables and numbers, and a rewind takes them out of the reads again.
 * @param drop takes the name of each read that fails, and the path then passes without it @throws Untested
 */
export async function controlReplays(
  recording: Replayable,
  scenario: Scenario,
  write: Write,
  drop?: (read: string) => void,
): Promise<void> {
  const { instruments } = recording;
  const { ignore = [] } = instruments.application.requests;
  const untouched = async () =>
    (await (await Execution.begin(instruments, scenario)).observe()).filter(({ kind }) => kind === 'read');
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
  for (const { fact } of extra.filter(({ text }) => shown.some((line) => line.text === text))) {
    if (drop === undefined) throw new Untested({ cause: 'read-differs', subject: fact.subject });
    drop(fact.subject);
    instruments.log.leaveOut(
      `${fact.subject} as a read`,
      'its response does not return with a rewind, as with a clock or a cache in memory, so cases go without it',
    );
  }
}

/**
 * A fork starts with the memory of its test, so only another service could remember a replay. Without one, the first reference takes
 * the place of the controls, if it repeats the write. Undefined where it cannot.
 */
export function shortControlOf(recording: Replayable, write: Write): ((first: Reference) => boolean) | undefined {
  const onlyStores = write.calls.every(({ protocol }) => traitsOf(protocol).effect === 'stores');
  if (!recording.instruments.sandbox?.forks || !onlyStores) return undefined;
  return (first) => {
    const { facts } = firstSampleOf(first);
    const runs = [{ facts, early: facts }];
    const differing = [...lackingIn(runs, write, recording), ...unrecordedIn(runs, write, recording)];
    return replyIn(first).code === write.response.status && differing.length === 0;
  };
}

async function replayOf(
  { instruments, timeline }: Replayable,
  scenario: Scenario,
  write: Write,
  reads: boolean,
): Promise<Replay> {
  const execution = await Execution.begin(instruments, scenario);
  const from = await timeline.sequences();
  const { code, outcome, response } = await execution.send(0);
  if (write.isAtRest) await execution.rest([0], true);
  const early = await execution.observeStores();
  await execution.rest([0], true);
  const refused = instruments.recorder.trace.find(
    (call) => call.outcome === 'error' && write.sent.includes(call.shape),
  );
  if (refused !== undefined) throw new Untested({ cause: 'dependency-differs', subject: refused.shape });
  if (outcome !== 'accepted' || code !== write.response.status)
    throw new Untested({ cause: 'status-differs', response });
  const keys = (await instruments.stores.changes()).flatMap(({ key, before }) =>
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
function lackingIn(
  runs: readonly Pick<Replay, 'facts'>[],
  write: Write,
  { instruments, tablesOfJobs = [] }: Replayable,
): readonly Line[] {
  const own = write.changes.filter(
    ({ table, expires }) => !expires && write.writes.some((one) => isSameTable(one, table)),
  );
  const recorded = new Masks(instruments.application.requests.ignore).linesOf(
    factsOf(own, instruments.requester.newWords()),
  );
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
function unrecordedIn(
  runs: readonly Pick<Replay, 'early'>[],
  { changes }: Write,
  { instruments }: Replayable,
): readonly Line[] {
  const { ignore } = instruments.application.requests;
  const recorded = factsOf(changes, instruments.requester.newWords()).filter(({ fields }) => fields.size > 0);
  const all = runs.map(({ early }) => early);
  const isUnrecorded = ({ fact, fields }: Line): boolean =>
    fact.kind === 'changed' &&
    !fact.expires &&
    !recorded.some(({ subject }) => subject === fact.subject) &&
    [...fields.keys()].some((path) => /^\d+$/.test(fact.fields.get(path)?.join() ?? ''));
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
