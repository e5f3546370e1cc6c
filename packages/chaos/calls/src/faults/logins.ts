import type { Alarm } from '../cases/alarm.ts';
import type { Attempt, Case } from '../cases/case.ts';
import { groupsOf } from '../effects/facts.ts';
import type { Execution } from '../harness/execution.ts';
import type { Harness } from '../harness/harness.ts';
import type { Point } from '../trace/point.ts';
import { watchConsumers } from './consumers.ts';
import type { FaultContext } from './model.ts';
import { SERIES } from './series.ts';

/** The refusals go on so long after the first, so that a few quick attempts do not get past them. */
const REFUSES_MS = 250;

/** One case for each link: the dependency has restarted, and refuses logins for a moment. */
export function casesOfLogins(context: FaultContext, rank: number): readonly Case[] {
  const linkOf = ({ caller, dependency }: Point): string => `${caller} → ${dependency}`;
  return groupsOf(context.model.expected().calls, linkOf).map(([point]) => ({
    call: `${linkOf(point!)}: a new connection`,
    fault: 'refused',
    point: point!,
    rank,
    relearn: async () => undefined,
    async attempt() {
      const found = await context.verifier.checked(() => refuseLogins(context, point!), true)();
      // Other cases judge the data, and the cut itself.
      const failure = found?.alarms.find(({ rule }) => rule === 'crash' || rule === 'no-recovery');
      const alarms: Alarm[] =
        failure && !found?.isSkipped ? [{ rule: 'gave-up', subject: linkOf(point!), failure }] : [];
      return found && { ...found, alarms };
    },
  }));
}

async function refuseLogins({ harness, model }: FaultContext, point: Point): Promise<Attempt> {
  const { recorder } = harness;
  const { caller, dependency, from, to } = point;
  // An operation may refuse its repeat before it gets to this link.
  const items = [await harness.begin(model.plain.scenario), await harness.begin(model.plain.scenario)];
  const untilConsumed = watchConsumers(harness);
  await recorder.tap.disconnect(recorder.serviceOf(from).nodes, {
    to: recorder.serviceOf(to).nodes,
    refusesLogins: true,
  });
  recorder.expectRepairs();
  const { isRefused, request } = await untilRefused(harness, items);
  await recorder.until(() => !isRefused, REFUSES_MS);
  await recorder.tap.disconnect([]);
  await request;
  await untilConsumed();
  await items[0]!.rest();
  if (!isRefused) harness.leaveOut(`refused logins at ${dependency}`, `${caller} opened no new connection after a cut`);
  const event = `${dependency} came back, and refused the logins of ${caller} for a moment`;
  return { event, alarms: [], steps: [], lanes: [], isSkipped: !isRefused };
}

/** Most clients connect only for a request, and a pool first hands out its broken connections. */
async function untilRefused({ recorder, requester, run }: Harness, items: readonly Execution[]) {
  const exits = run.exits().length;
  const isOver = (): boolean => Boolean(recorder.reading.refused) || run.exits().length > exits;
  let request: Promise<unknown> | undefined;
  let isWaiting = false;
  // The pauses grow, and add up to the time that the application has for repairs.
  const untilMs = (count: number): number => requester.withinMs * (count / SERIES) ** 2;
  for (let count = 0; count < SERIES; count++) {
    if (await recorder.until(isOver, untilMs(count + 1) - untilMs(count))) break;
    if (isWaiting) continue;
    isWaiting = true;
    request = items[count % items.length]!.send(0).then(() => (isWaiting = false));
    request.catch(() => undefined);
  }
  return { isRefused: Boolean(recorder.reading.refused), request };
}
