import { groupsOf } from '@qflow/core';
import type { Pair } from '../cases/subject.ts';
import { type Fact, nameOfFact, STEP } from '../instruments/effects/facts.ts';
import { alone } from '../instruments/harness/entry.ts';
import { isJob } from '../instruments/harness/profile.ts';
import { callsOf, entryIn, firstSampleOf } from '../instruments/harness/reference.ts';
import { isStartedByRun } from '../instruments/state/dependencies.ts';
import type { Change } from '../instruments/state/stores.ts';
import { hasData } from '../instruments/trace/call.ts';
import { type Context, once } from './attempts/context.ts';
import type { Kind } from './kind.ts';
import { learnPairs, type RaceSpec, specsOfPairs } from './pair-races.ts';
import type { Orders } from './races/orders.ts';
import { raceInAnyProcesses } from './races/two-processes.ts';
import { withNeighbours, withReversedLists, withSwappedRows } from './races/varied-text.ts';

/** So many numbers of a request are tried as its index. */
const MOST_NUMBERS = 3;

export const REORDERED = 'the same ids in another order';

export const variantsOf = once(async (context) => learnPairs(context, await variedPairs(context)));

/** Races an entry with a variant of itself, where a run shows that the variant is accepted and meets the same rows. */
export const variantRaces: Kind<RaceSpec, { variants: readonly Orders[] }> = {
  name: 'variant-races',
  noun: 'races with varied requests',
  description:
    'Races a request against a copy with the same ids in another order, or with an adjacent index, as in `/segments/1`. The index is not varied beside a service with `url`, or in a recorded request with a job.',
  suites: ['races'],
  needs: ['concurrency'],
  dependsOnState: true,
  learn: async (context) => ({ variants: await variantsOf(context) }),
  plan: ({ variants = [] }) => specsOfPairs(variants),
  caseOf: (spec, context, { variants }) => raceInAnyProcesses(context, variants[spec.pair]!, spec),
};

async function variedPairs(context: Context): Promise<readonly Pair[]> {
  const { application, log, sampler, plain } = context;
  const { name } = context.subject;
  const { origin } = plain.scenario;
  const first = entryIn(plain);
  if (first.input === undefined) return [];
  const { text, swapped = [], entryWith } = first.input;
  const stored = firstSampleOf(plain).facts.filter(
    ({ store, isOfQueueLibrary, expires }) => store && !isOfQueueLibrary && !expires,
  );
  const pairs: Pair[] = [];
  async function tryEach(
    texts: readonly string[],
    as: string,
    fits: (facts: readonly Fact[], text: string) => boolean,
  ): Promise<void> {
    for (const varied of texts.filter((one) => one !== text)) {
      const second = entryWith(varied);
      const execution = await sampler.begin(alone(second, origin));
      const { outcome } = await execution.complete();
      if (outcome !== 'accepted' || !fits(await execution.observeStores(), varied)) continue;
      return void pairs.push({ names: [name, as], origin, entries: [first, second], held: [0], isVaried: true });
    }
  }

  const hasSeveralRows =
    groupsOf(stored, nameOfFact).some(({ length }) => length > 1) ||
    callsOf(plain).some((call) => hasData(call) && call.occurrence > 1);
  const reordered = [...swapped, ...(hasSeveralRows ? [withReversedLists(text)] : [])].filter((one) => one !== text);
  const changed = stored.filter(({ kind }) => kind === 'changed');
  if (reordered.length === 0 && groupsOf(changed, nameOfFact).some(({ length }) => length > 1))
    reordered.push(...withSwappedRows(text, await changesOf(context)));
  await tryEach(reordered, REORDERED, () => true);

  const isUnread = stored.length === 0;
  const neighbours = changed.length > 0 || isUnread ? withNeighbours(text).slice(0, MOST_NUMBERS).flat() : [];
  if (neighbours.length > 0 && !application.services.every((service) => isStartedByRun(service, application)))
    log.leaveOut(`${name} at a neighbouring index`, 'another number may name data that the run has not made');
  // On rewound data a number may be an id. The job for a missing item may then be retried for ever, and no rewind ends that.
  else if (neighbours.length > 0 && origin.isRewound && callsOf(plain).some(isJob))
    log.leaveOut(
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

async function changesOf({ sampler, plain, stores }: Context): Promise<readonly Change[]> {
  await (await sampler.begin(plain.scenario)).complete();
  return stores.changes();
}
