import { groupsOf } from '@qflow/core';
import type { Attempt } from '../cases/case.ts';
import type { Execution } from '../instruments/harness/execution.ts';
import type { Call } from '../instruments/trace/call.ts';
import { WAITS } from '../instruments/trace/waits.ts';
import { judgeSymptoms } from '../judge/judge.ts';
import type { Context } from './attempts/context.ts';
import { watchConsumers } from './faults/consumers.ts';
import { SERIES } from './faults/plan.ts';
import type { AtCall, Kind } from './kind.ts';

const linkOf = ({ caller, dependency }: Call): string => `${caller} → ${dependency}`;

/** One case for each link: the dependency has restarted, and refuses logins for a moment. */
export const refusedLogins: Kind<AtCall> = {
  name: 'refused-logins',
  noun: 'refused logins',
  description: 'Breaks the connections of a link and refuses new ones for a moment, as a restarting database does.',
  suites: ['calls'],
  needs: ['connections'],
  breaks: 'connections',
  plan: ({ calls }) =>
    groupsOf(calls, linkOf).map(([point]) => ({
      call: `${linkOf(point)}: a new connection`,
      fault: 'refused',
      point: point,
      rank: 7,
      whenBrief: { quota: { of: `logins ${linkOf(point)}`, most: 1, isForRun: true } },
    })),
  caseOf: ({ point }, context) => ({
    async attempt() {
      const found = await context.verifier.checked(() => refuseLogins(context, point), true)();
      // Other cases judge the data, and the cut itself.
      const failure = found?.violations.find(({ rule }) => rule === 'crash' || rule === 'no-recovery');
      const violations = judgeSymptoms(
        failure && !found?.isSkipped && { rule: 'gave-up', subject: linkOf(point), failure },
      );
      return found && { ...found, violations };
    },
  }),
};

async function refuseLogins(context: Context, point: Call): Promise<Attempt> {
  const { recorder, sampler, plain } = context;
  const { caller, dependency, from, to } = point;
  // An entry may refuse its repeat before it gets to this link.
  const items = [await sampler.begin(plain.scenario), await sampler.begin(plain.scenario)];
  const untilConsumed = watchConsumers(context);
  await recorder.tap.disconnect(recorder.serviceOf(from).nodes, {
    to: recorder.serviceOf(to).nodes,
    refusesLogins: true,
  });
  recorder.expectRepairs();
  const { isRefused, request } = await untilRefused(context, items);
  // A few quick attempts must not get past the refusals.
  if (isRefused) await recorder.listen('fault', WAITS.fault.refusesLoginsMs);
  await recorder.tap.disconnect([]);
  await request;
  await untilConsumed();
  await items[0]!.rest();
  if (!isRefused) context.log.miss(`refused logins at ${dependency}`, `${caller} opened no new connection after a cut`);
  const event = `${dependency} came back, and refused the logins of ${caller} for a moment`;
  return { event, violations: [], steps: [], lanes: [], isSkipped: !isRefused };
}

/** Most clients connect only for a request, and a pool first hands out its broken connections. */
async function untilRefused({ recorder, requester, run }: Context, items: readonly Execution[]) {
  const exits = run.exits().length;
  const isOver = (): boolean => Boolean(recorder.reading.refused) || run.exits().length > exits;
  let request: Promise<unknown> | undefined;
  let isWaiting = false;
  // The pauses grow, and add up to the time that the application has for repairs.
  const untilMs = (count: number): number => requester.withinMs * (count / SERIES) ** 2;
  for (let count = 0; count < SERIES; count++) {
    if (await recorder.until('fault', isOver, untilMs(count + 1) - untilMs(count))) break;
    if (isWaiting) continue;
    isWaiting = true;
    request = items[count % items.length]!.send(0).then(() => (isWaiting = false));
    request.catch(() => undefined);
  }
  return { isRefused: Boolean(recorder.reading.refused), request };
}
