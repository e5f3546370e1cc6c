import { basename } from 'node:path';
import { whyUndecoded } from '@qflow/protocols';
import { areEqual } from '../effects/compare.ts';
import { recordedIn, type Scenario } from '../harness/execution.ts';
import { callsOf, type Harness, type Reference } from '../harness/harness.ts';
import { sqliteOf, watchFiles } from '../state/files.ts';
import { hasData, keyOf } from '../trace/point.ts';
import { observeCommits } from './commits.ts';
import { observeTicks } from './ticks.ts';
import { admitTurns, changesReads } from './turns.ts';
import { unconsumedIn } from './unconsumed.ts';
import { describeUnseen, UNSEEN_EVENT, type Unseen } from './unseen.ts';

const MOST_FILES = 3;

/**
 * Learns the calls and the effect of one request, and records each write of it that no case can see.
 * @throws where there is nothing to aim at
 */
export async function survey(
  harness: Harness,
  scenario: Scenario,
  onUnseen = (unseen: Unseen): void => harness.record(UNSEEN_EVENT, unseen),
): Promise<Reference> {
  const { observed, filter } = harness.recorder;
  const { version } = observed;
  await observeTicks(harness, scenario);
  let first = await harness.learn(scenario);
  if (gapsOf(harness, first).some(({ cause }) => cause === 'late-store') && recordedIn(scenario) === undefined) {
    await harness.openStores();
    first = await harness.learn(scenario);
  }
  const { name, recorded } = scenario.requests[0]!.operation;
  const calls = callsOf(first).map(keyOf).join('\n');
  if (harness.learnt.surveyed.get(name) === calls) return first;
  const suspected = await unseenIn(harness, first);
  if (recorded === undefined && suspected.length + observed.version === 0) harness.learnt.surveyed.set(name, calls);
  // Other work may fall into one run by chance.
  const again = suspected.length === 0 ? [] : await unseenIn(harness, first);
  const unseen: Unseen[] = [];
  for (const one of again.filter((found) => suspected.some(({ cause }) => cause === found.cause)))
    unseen.push(...(one.cause === 'undecoded' ? await admitTurns(harness, scenario, one) : [one]));
  const plain =
    observed.version === version && filter.withTurns.size === 0 ? first : await harness.reference(scenario, [0], 3);
  for (const one of unseen) onUnseen(one);
  if (unseen.length > 0 && !callsOf(plain).some(hasData)) throw new Error(describeUnseen(unseen[0]!));
  return plain;
}

const gapsOf = ({ stores }: Harness, { samples }: Reference) =>
  stores.gapsOf(samples.flatMap(({ traces }) => traces[0]!));

async function unseenIn(harness: Harness, plain: Reference): Promise<readonly Unseen[]> {
  const { name: operation, storesNothing } = plain.scenario.requests[0]!.operation;
  const { ignore = [] } = harness.application.requests;
  const { files, databases, undecoded, hasChanges } = await watchRequest(harness, plain.scenario);
  const unseen = [
    ...databases.filter((file) => !ignore.includes(file)).map((file): Unseen => ({ operation, cause: 'sqlite', file })),
    ...undecoded
      .filter(({ service }) => !ignore.includes(service))
      .map((link): Unseen => ({ operation, cause: 'undecoded', ...link })),
    ...unconsumedIn(
      plain.samples.map(({ traces }) => traces[0]!),
      ignore,
    ).map(
      ({ writes, shape, delayedIn }): Unseen => ({
        operation,
        cause: 'unconsumed',
        route: writes[0]!,
        call: shape,
        ...(delayedIn && { delayedIn }),
      }),
    ),
    ...(await observeCommits(harness, plain)).map(
      ({ service, table }): Unseen => ({ operation, cause: 'past-proxies', service, table }),
    ),
  ];
  if (unseen.length > 0 || storesNothing) return unseen;
  const gaps = gapsOf(harness, plain);
  const gap = gaps.find(({ cause }) => cause !== 'unread') ?? gaps[0];
  // Without the consent to read a store, the reads of the operation stand for it.
  if (gap !== undefined)
    return gap.cause === 'unread' && (await changesReads(harness, plain)) ? [] : [{ operation, ...gap }];
  if (hasChanges || (callsOf(plain).some(({ isDurable }) => isDurable) && (await showsInReads(harness, plain))))
    return [];
  return [{ operation, cause: 'no-change', files: files.slice(0, MOST_FILES) }];
}

async function showsInReads(harness: Harness, { scenario, samples }: Reference): Promise<boolean> {
  const none = await harness.reference(scenario, [], 1);
  const [after, before] = [harness.linesOf(samples[0]!.facts), harness.linesOf(none.samples[0]!.facts)];
  return after.length > before.length || !areEqual(before, after);
}

/** Sends the request once, and looks wherever else it may have written. */
async function watchRequest(harness: Harness, scenario: Scenario) {
  const { application, processes, recorder, stores, run } = harness;
  const traffic = async () => (await run.cluster.links?.calls?.traffic()) ?? [];
  const execution = await harness.begin(scenario);
  const [inData, inProject] = [watchFiles(processes.dataDirectories), watchFiles([application.hosting.directory])];
  const before = await traffic();
  await execution.send(0);
  await execution.rest([0], true);
  const undecoded = (await traffic()).flatMap(({ from, to, protocol, sentBytes }) => {
    const why = protocol === null ? undefined : whyUndecoded(protocol);
    const isUsed = sentBytes > (before.find((link) => link.from === from && link.to === to)?.sentBytes ?? 0);
    return why !== undefined && isUsed ? { service: recorder.serviceOf(to).name, why } : [];
  });
  const files = inData();
  return {
    undecoded,
    files: files.map((file) => basename(file)),
    databases: [...files, ...inProject()].flatMap((file) => sqliteOf(file) ?? []).map((file) => basename(file)),
    // Beside a database, a key that expires soon is a lock or a rate limit.
    hasChanges: (await stores.changes()).some(({ expires }) => expires !== 'soon' || !stores.hasDatabase),
  };
}
