import type { Pair } from '../cases/subject.ts';
import { isJob } from '../instruments/harness/profile.ts';
import { callsOf } from '../instruments/harness/reference.ts';
import type { Context } from './attempts/context.ts';
import type { Kind } from './kind.ts';
import { learnPairs, type RaceSpec, specsOfPairs } from './pair-races.ts';
import type { Orders } from './races/orders.ts';
import { raceOf } from './races/race.ts';

/** Holds the job of a recorded request that adds a row, while the next request on that row runs. A written operation has these pairs anyway. */
export const jobRaces: Kind<RaceSpec, { followUps: readonly Orders[] }> = {
  name: 'job-races',
  noun: 'races of a job with the next request',
  description:
    'Holds the job of a request that adds a row, while the next request on that row runs. The job must not undo that request.',
  suites: ['races'],
  needs: ['background'],
  runsLast: true,
  async learn(context) {
    const { subject, plain } = context;
    const all = plain.scenario.origin.isRewound && callsOf(plain).some(isJob) ? (subject.followUps?.() ?? []) : [];
    const pairs = all
      .filter(({ entries }) => entries[1].follows)
      .map((pair) => ({ ...pair, isOptional: true, whyNot: () => whyNot(context, pair) }));
    return { followUps: await learnPairs(context, pairs) };
  },
  plan: ({ followUps = [] }) => specsOfPairs(followUps),
  caseOf: (spec, context, { followUps }) => raceOf(context, followUps[spec.pair]!, spec),
};

/** The second request may work only before the job, or only after it. */
async function whyNot({ sampler, recorder }: Context, pair: Pair): Promise<string | undefined> {
  for (const awaitsJob of [false, true]) {
    const execution = await sampler.begin(pair);
    await (awaitsJob ? execution.complete(0, true) : execution.send(0));
    await recorder.rest(0);
    const from = recorder.trace.length;
    const { outcome } = await execution.send(1);
    await execution.rest();
    if (outcome === 'accepted' && recorder.trace.slice(from).some(({ isDurable, isOfJob }) => isDurable && !isOfJob))
      return undefined;
  }
  return 'the second changes nothing after a replay of the first; write both as operations to race them';
}
