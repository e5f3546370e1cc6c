import { holesIn } from '@qflow/systems';
import { type Fact, groupsOf, nameOfFact, STEP } from '../effects/facts.ts';
import { callsOf, type Harness, type Reference } from '../harness/harness.ts';
import { isJob } from '../harness/profile.ts';
import type { Operation } from '../harness/recorded.ts';
import { isStartedByRun } from '../state/dependencies.ts';
import type { Change } from '../state/stores.ts';
import { hasData } from '../trace/point.ts';
import type { Pair } from './pairs.ts';
import { withNeighbours, withReversedLists, withSwapped } from './varied-text.ts';

/** So many numbers of a request are tried as its index. */
const MOST_NUMBERS = 3;

/** Pairs a request with a variant of itself, where a run shows that the variant is acknowledged and meets the same rows. */
export async function variedPairs(harness: Harness, plain: Reference, name: string): Promise<readonly Pair[]> {
  const { prefix, requests } = plain.scenario;
  const first = requests[0]!;
  const { write, recorded } = first.operation;
  const text = recorded === undefined ? `${write.path}\n${write.body ?? ''}` : recorded.text;
  const stored = plain.samples[0]!.facts.filter(
    ({ store, isOfQueueLibrary, expires }) => store && !isOfQueueLibrary && !expires,
  );
  const pairs: Pair[] = [];
  async function tryEach(
    texts: readonly string[],
    as: string,
    fits: (facts: readonly Fact[], text: string) => boolean,
  ): Promise<void> {
    for (const varied of texts.filter((one) => one !== text)) {
      const second = { ...first, operation: variantOf(first.operation, varied) };
      const execution = await harness.begin({ prefix, requests: [second] });
      const { kind } = await execution.send(0);
      await execution.rest();
      if (kind !== 'accepted' || !fits(await execution.observeStores(), varied)) continue;
      return void pairs.push({ names: [name, as], prefix, requests: [first, second], isVaried: true });
    }
  }

  const hasSeveralRows =
    groupsOf(stored, nameOfFact).some(({ length }) => length > 1) ||
    callsOf(plain).some((call) => hasData(call) && call.occurrence > 1);
  const reordered = [...swappedHoles(harness, text), ...(hasSeveralRows ? [withReversedLists(text)] : [])].filter(
    (one) => one !== text,
  );
  const changed = stored.filter(({ kind }) => kind === 'changed');
  if (reordered.length === 0 && groupsOf(changed, nameOfFact).some(({ length }) => length > 1))
    reordered.push(...swappedCells(text, await changesOf(harness, plain)));
  await tryEach(reordered, 'the same ids in another order', () => true);

  const isUnread = stored.length === 0;
  const neighbours = changed.length > 0 || isUnread ? withNeighbours(text).slice(0, MOST_NUMBERS).flat() : [];
  const { application } = harness;
  if (neighbours.length > 0 && !application.services.every((service) => isStartedByRun(service, application)))
    harness.leaveOut(`${name} at a neighbouring index`, 'another number may name data that the run has not made');
  // A recorded number may be an id. The job for a missing item may then be retried for ever, and no rewind ends that.
  else if (neighbours.length > 0 && recorded !== undefined && callsOf(plain).some(isJob))
    harness.leaveOut(
      'neighbouring indices in requests with jobs',
      'another number may name no item; write the operation by hand to test them',
    );
  else
    await tryEach(neighbours, 'a neighbouring index', (facts, varied) => {
      const isInPath = varied.split('\n')[0] !== text.split('\n')[0];
      return isUnread
        ? isInPath
        : changed.some((one) => facts.some((other) => isSameRow(one, other) && (isInPath || isOtherPart(one, other))));
    });
  return pairs;
}

function variantOf(original: Operation, text: string): Operation {
  const [path, body] = [text.slice(0, text.indexOf('\n')), text.slice(text.indexOf('\n') + 1)];
  const { write, recorded } = original;
  if (recorded !== undefined)
    return { ...original, original, recorded: { ...recorded, send: recorded.senderOf(path, body) } };
  return { ...original, original, write: { ...write, path, ...(body !== '' && { body }) } };
}

const isSameRow = (one: Fact, other: Fact): boolean =>
  nameOfFact(one) === nameOfFact(other) && one.owner === other.owner && one.row === other.row;

/** Another amount changes the same columns. Another index changes other ones, or a part of a document. */
function isOtherPart(one: Fact, other: Fact): boolean {
  const [paths, others] = [one, other].map(({ fields }) =>
    [...fields.keys()]
      .filter((path) => !path.endsWith(STEP))
      .sort()
      .join(),
  );
  return paths !== others || /[[#]/.test(paths!);
}

/** Two placeholders name items of one kind if they take the same field from the same route. */
function swappedHoles({ application: { operations, requests } }: Harness, text: string): readonly string[] {
  const routes = new Map([
    ...operations.map(({ name, write }) => [name, write.path] as const),
    ...(requests.setup ?? []).map(({ as, send }) => [as, send.path] as const),
  ]);
  const kindOf = (hole: string): string => hole.replace(/^[^.]+/, (source) => routes.get(source) ?? source);
  return groupsOf([...new Set(holesIn(text))], kindOf).flatMap(
    (same) => withSwapped(text, `{${same[0]}}`, `{${same.at(-1)}}`) ?? [],
  );
}

async function changesOf(harness: Harness, { scenario }: Reference): Promise<readonly Change[]> {
  const execution = await harness.begin(scenario);
  await execution.send(0);
  await execution.rest();
  return harness.stores.changes();
}

/** Two words are ids if they stand in one column of two rows that the request changes. */
const swappedCells = (text: string, changes: readonly Change[]): readonly string[] =>
  groupsOf(
    changes.filter(({ before }) => before?.startsWith('{')),
    ({ table }) => table,
  ).flatMap((rows) => {
    const [one, other] = [rows[0]!, rows.at(-1)!].map(({ before }) => JSON.parse(before!));
    return Object.keys(one)
      .flatMap((column) => withSwapped(text, String(one[column]), String(other[column])) ?? [])
      .slice(0, 1);
  });
