import { basename } from 'node:path';
import { isNonEmpty } from '@qflow/core';
import { whyUndecoded } from '@qflow/protocols';
import { isRead } from '../effects/compare.ts';
import type { Scenario } from '../harness/entry.ts';
import { openStores } from '../harness/instruments.ts';
import type { Reference } from '../harness/reference.ts';
import { callsOf, entryIn, traceIn } from '../harness/reference.ts';
import type { Sampling } from '../harness/sampler.ts';
import { trafficOf } from '../state/dependencies.ts';
import { sqliteOf, watchFiles } from '../state/files.ts';
import { hasData, keyOf } from '../trace/call.ts';
import { observeCommits } from './commits.ts';
import { observeTicks } from './ticks.ts';
import { admitTurns, showsEffect } from './turns.ts';
import { unconsumedIn } from './unconsumed.ts';
import { describeUnseen, UNSEEN_EVENT, type Unseen } from './unseen.ts';

const MOST_FILES = 3;

/**
 * Learns the calls and the effect of one request, and records each write of it that no case can see.
 * @param begun has the first run without a fault
 * @throws where there is nothing to aim at
 */
export async function survey(
  context: Sampling,
  scenario: Scenario,
  onUnseen = (unseen: Unseen): void => context.log.record(UNSEEN_EVENT, unseen),
  begun?: Reference,
): Promise<Reference> {
  const { sampler, learnt } = context;
  const { observed, filter } = context.recorder;
  const { version } = observed;
  await observeTicks(context, scenario);
  let first = await sampler.learn(scenario, begun);
  if (gapsOf(context, first).some(({ cause }) => cause === 'late-store') && !scenario.origin.isRewound) {
    await openStores(context);
    first = await sampler.learn(scenario);
  }
  const { name, kind } = entryIn(first);
  const calls = callsOf(first).map(keyOf).join('\n');
  if (learnt.surveyed.get(name) === calls) return first;
  const suspected = await unseenIn(context, first);
  if (kind === 'operation' && suspected.length + observed.version === 0) learnt.surveyed.set(name, calls);
  // Other work may fall into one run by chance.
  const again = suspected.length === 0 ? [] : await unseenIn(context, first);
  const unseen: Unseen[] = [];
  for (const one of again.filter((found) => suspected.some(({ cause }) => cause === found.cause)))
    unseen.push(...(one.cause === 'undecoded' ? await admitTurns(context, scenario, one) : [one]));
  const plain =
    observed.version === version && filter.withTurns.size === 0 ? first : await sampler.reference(scenario, [0], 3);
  for (const one of unseen) onUnseen(one);
  if (isNonEmpty(unseen) && !callsOf(plain).some(hasData)) throw new Error(describeUnseen(unseen[0]));
  return plain;
}

const gapsOf = ({ stores }: Sampling, { samples }: Reference) =>
  stores.gapsOf(samples.flatMap((sample) => traceIn(sample)));

async function unseenIn(context: Sampling, plain: Reference): Promise<readonly Unseen[]> {
  const entry = entryIn(plain);
  const operation = entry.name;
  const storesNothing = entry.kind === 'operation' && entry.storesNothing;
  const { ignore = [] } = context.application.requests;
  const { files, databases, undecoded, hasChanges } = await watchRequest(context, plain.scenario);
  const unseen = [
    ...databases.filter((file) => !ignore.includes(file)).map((file): Unseen => ({ operation, cause: 'sqlite', file })),
    ...undecoded
      .filter(({ service }) => !ignore.includes(service))
      .map((link): Unseen => ({ operation, cause: 'undecoded', ...link })),
    ...unconsumedIn(
      plain.samples.map((sample) => traceIn(sample)),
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
    ...(await observeCommits(context, plain)).map(
      ({ service, table }): Unseen => ({ operation, cause: 'past-proxies', service, table }),
    ),
  ];
  if (unseen.length > 0 || storesNothing) return unseen;
  const gaps = gapsOf(context, plain);
  const gap = gaps.find(({ cause }) => cause !== 'unread') ?? gaps[0];
  // Without the consent to read a store, the reads of the operation stand for it.
  if (gap !== undefined)
    return gap.cause === 'unread' && (await showsEffect(context, plain, 2, isRead)) ? [] : [{ operation, ...gap }];
  if (hasChanges || (callsOf(plain).some(({ isDurable }) => isDurable) && (await showsEffect(context, plain, 1))))
    return [];
  return [{ operation, cause: 'no-change', files: files.slice(0, MOST_FILES) }];
}

/** Sends the request once, and looks wherever else it may have written. */
async function watchRequest(context: Sampling, scenario: Scenario) {
  const { application, processes, recorder, stores, run, sampler } = context;
  const traffic = () => trafficOf(run.cluster);
  const execution = await sampler.begin(scenario);
  const inData = watchFiles(processes.dataDirectories);
  const inProject = watchFiles([application.hosting.directory]);
  const before = await traffic();
  await execution.complete(0, true);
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
