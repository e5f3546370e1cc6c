import type { Case } from '../cases/case.ts';
import { Verifier } from '../cases/verifier.ts';
import { faultsOfRecorded } from '../faults/faults.ts';
import { isKill } from '../faults/plan.ts';
import { callsOf, type Reference } from '../harness/harness.ts';
import { NotServed } from '../harness/requester.ts';
import { learnOrders } from '../races/orders.ts';
import { racesWithOtherItem } from '../races/other-item.ts';
import type { Pair } from '../races/pairs.ts';
import { casesOfPair, racesInBackground } from '../races/races.ts';
import { variedPairs } from '../races/varied.ts';
import { survey } from '../sight/survey.ts';
import { hasData } from '../trace/point.ts';
import type { Timer } from '../trace/timers.ts';
import { atLeastOne, chooseFaults, chooseHolds, chooseKills } from './choice.ts';
import { controlReplays } from './controls.ts';
import { type Endpoint, isSuccess } from './endpoints.ts';
import type { Meeting } from './meetings.ts';
import type { Recording } from './replayer.ts';
import { type Obstacle, Untested } from './untested.ts';

export type Suite = 'races' | 'calls';

export interface Plan {
  readonly plain: Reference;
  readonly cases: readonly Case[];
  /** A restart may end the recorded logins, so these run after the cases of all endpoints. */
  readonly kills: readonly Case[];
}

/** The reason why no recorded request of an endpoint can stand for it. */
export function obstacleIn({ name, exchanges }: Endpoint): Obstacle {
  const { gap } = exchanges.find((one) => one.gap) ?? {};
  if (gap !== undefined) return { cause: 'unseen', unseen: { operation: name, ...gap } };
  const successes = exchanges.filter(isSuccess);
  if (successes.length > 0) return { cause: successes.some((one) => one.hasChangedFiles) ? 'only-files' : 'no-change' };
  const responses = exchanges.map(({ response }) => response);
  const cause = responses.find((one) => one === 'stream' || one === 'too-large');
  if (cause !== undefined) return { cause };
  return {
    cause: 'never-succeeded',
    statuses: [...new Set(responses.flatMap((one) => (typeof one === 'string' ? [] : one.status)))],
  };
}

/** Runs the controls and the references of an endpoint, and gives its cases with the faults of these timers. @throws Untested, NotServed */
export async function planEndpoint(
  recording: Recording,
  endpoint: Endpoint,
  meetings: readonly (readonly Meeting[])[],
  suites: readonly Suite[],
  timers: readonly Timer[],
): Promise<Plan> {
  const { harness, replayer } = recording;
  const { name, sample } = endpoint;
  if (sample === undefined) throw new Untested(obstacleIn(endpoint));
  const request = { operation: replayer.operationOf(sample) };
  const scenario = { prefix: [], requests: [request] };
  harness.sparesReads = false;
  await controlReplays(recording, scenario, sample);
  harness.sparesReads = !harness.stores.hasCache;
  const plain = await survey(harness, scenario, (unseen) => {
    throw new Untested({ cause: 'unseen', unseen });
  });
  if (!callsOf(plain).some(hasData)) throw new Untested({ cause: 'no-call' });
  const verifier = await Verifier.after(harness, plain);

  const cases = [...verifier.casesOfReferences];
  async function race(pair: Pair, held: readonly (0 | 1)[]): Promise<void> {
    const all = casesOfPair({ harness, verifier, waits: [] }, pair, await learnOrders(harness, pair, held), held);
    cases.push(...(pair.isVaried ? all : chooseHolds(all)));
  }
  if (suites.includes('races')) {
    await race({ names: [name, 'its duplicate'], prefix: [], requests: [request, request] }, [0]);
    for (const pair of await variedPairs(harness, plain, name)) await race(pair, [0]);
    for (const items of replayer.twoItemsOf(sample))
      cases.push(...(await racesWithOtherItem(harness, verifier, items)));
    cases.push(...(await racesInBackground(harness, verifier)));
    for (const candidates of meetings) {
      const pair = await firstThatReplays(recording, candidates);
      if (pair !== undefined) await race(pair, [0, 1]);
    }
  }
  if (!suites.includes('calls')) return { plain, cases: atLeastOne(cases), kills: [] };
  const all = await faultsOfRecorded(harness, verifier, plain, timers);
  const faults = all.filter(({ point }) => !point?.isOfTimer);
  cases.push(...chooseFaults(faults.filter(({ fault }) => !isKill(fault))));
  // A timer that has stopped needs a restart too.
  const kills = [
    ...chooseKills(faults.filter(({ fault }) => isKill(fault))),
    ...all.filter(({ point }) => point?.isOfTimer),
  ];
  return harness.application.requests.restarts === false
    ? { plain, cases: [...cases, ...kills], kills: [] }
    : { plain, cases, kills };
}

/** The second request has to succeed, and to change something, without the first. */
async function firstThatReplays(
  { harness, replayer }: Recording,
  candidates: readonly Meeting[],
): Promise<Pair | undefined> {
  for (const { first, second } of candidates) {
    const [one, other] = [replayer.operationOf(first), replayer.operationOf(second, first)];
    try {
      if (!(await harness.requester.profileOf(other)).calls.some(({ isDurable }) => isDurable)) continue;
      await harness.requester.profileOf(one);
    } catch (thrown) {
      if (thrown instanceof NotServed) continue;
      throw thrown;
    }
    const names = [one.name, one.name === other.name ? `another ${other.name}` : other.name] as const;
    return { names, prefix: [], requests: [{ operation: one }, { operation: other }] };
  }
  return undefined;
}
