import type { Order } from '../judge/record.ts';
import { requestOf } from './attempts/request.ts';
import { callFaults, type FaultKind } from './call-faults.ts';
import { faultCommand } from './faults/command.ts';
import { habitsOf } from './faults/command-habits.ts';
import { faultCase, modelOf } from './faults/model.ts';
import { invariant } from './invariant.ts';
import { kills } from './kills.ts';
import type { Kind } from './kind.ts';
import { pairRaces } from './pair-races.ts';
import type { Orders } from './races/orders.ts';
import { secondRun } from './second-run.ts';

/** A run that finds the lock of another may exit with 0, and do nothing. */
function withYieldingRun(orders: Orders): Orders {
  const yielded = (one: Order): Order =>
    one.order.length === 1 ? { ...one, replies: orders.entries.map(() => one.replies[one.order[0]!]) } : one;
  function expected() {
    const usual = orders.expected();
    return { ...usual, endings: usual.endings.map(yielded) };
  }
  return orders.entries.every(({ kind }) => kind === 'command') ? { ...orders, expected } : orders;
}

const races: typeof pairRaces = {
  ...pairRaces,
  async learn(context) {
    await habitsOf(context);
    const known = await pairRaces.learn!(context);
    return { ...known, pairs: known.pairs.map(withYieldingRun) };
  },
};

const withNextRun: Pick<FaultKind, 'learn' | 'caseOf'> = {
  learn: (context) => habitsOf(context).then(() => modelOf(context)),
  caseOf: ({ point, fault }, context, model) => ({
    requests: [requestOf(context)],
    ...faultCase(context, model, async (faulted) => faultCommand(faulted, await habitsOf(context), point, fault)),
  }),
};

const faults: FaultKind = { ...callFaults, ...withNextRun };

/** They cost no restart, and harm no other entry. */
const ownKills: FaultKind = {
  ...faults,
  name: 'command-kills',
  noun: 'the kills of a command',
  description: 'Kills a command at its durable calls. Its next run has to finish the batch.',
  plan: (outline) =>
    kills
      .plan(outline)
      .flatMap((spec) => (spec.point.isOfJob ? [] : { ...spec, whenBrief: { quota: { of: 'own kills', most: 8 } } })),
};

const killsOfJobs: FaultKind = {
  ...kills,
  ...withNextRun,
  plan: (outline) => kills.plan(outline).filter(({ point }) => point.isOfJob),
};

/** The kinds for a command. Each run is a new process, so those about pools, idle connections and first uses would show nothing. */
export const kindsOfCommands: readonly Kind[] = [invariant, races, secondRun, faults, ownKills, killsOfJobs];
