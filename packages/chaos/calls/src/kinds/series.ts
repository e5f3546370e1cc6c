import { groupsOf } from '@qflow/core';
import type { Attempt } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import type { Scenario } from '../instruments/harness/entry.ts';
import type { Execution } from '../instruments/harness/execution.ts';
import { unlessInternal } from '../instruments/harness/internal-error.ts';
import { type Call, hasData } from '../instruments/trace/call.ts';
import type { Context } from './attempts/context.ts';
import { caseRequest, requestOf } from './attempts/request.ts';
import { describeFault, inject, LANES, stepsOfRequest } from './faults/inject.ts';
import { faultCase, type Model, modelOf } from './faults/model.ts';
import { SERIES } from './faults/plan.ts';
import type { AtCall, Kind } from './kind.ts';
import { ITS_READ, type ReadModel, readModelOf } from './read-faults.ts';

/** Fails one call many times in a row, and then demands that a plain request works. It may open a circuit breaker, so it comes late. */
export const series: Kind<AtCall<{ single: 'cut' | 'error'; isOfRead: boolean }>, Model & ReadModel> = {
  name: 'series',
  noun: 'series of faults',
  description: 'Fails or cuts one call 21 times in a row, which finds a pool that loses a connection with each error.',
  suites: ['calls'],
  needs: ['connections'],
  breaks: 'connections',
  dependsOnState: true,
  learn: async (context) => ({ ...(await modelOf(context)), ...(await readModelOf(context)) }),
  plan({ label, calls, read }) {
    const specsAt = (point: Call, isOfRead = false) =>
      (point.cannotFail ? (['cut'] as const) : (['error', 'cut'] as const)).map((single) => ({
        call: `${isOfRead ? ITS_READ : label}${nameOfCall(point)}`,
        fault: `${SERIES} ${single}s`,
        times: SERIES,
        point,
        single,
        isOfRead,
        rank: 5,
        // By its first write a request has taken a connection of its own, which its error path has to return.
        whenBrief: { isEquivalent: isOfRead || point.kind === 'read', quota: { of: 'series', most: 1 } },
      }));
    return [
      ...pointsIn(calls).flatMap((one) => specsAt(one)),
      ...read.slice(0, 1).flatMap((one) => specsAt(one, true)),
    ];
  },
  caseOf({ point, single, isOfRead }, context, known) {
    const scenario = isOfRead ? known.ofRead!.scenario : context.plain.scenario;
    return {
      requests: [isOfRead ? caseRequest(context, scenario, known.read) : requestOf(context)],
      ...faultCase(context, known, () => faultSeries(context, scenario, point, single)),
    };
  },
};

/** The first call, the first write and the first durable call to each service. */
function pointsIn(calls: readonly Call[]): readonly Call[] {
  const own = calls.filter((call) => !call.isOfJob && hasData(call));
  const firsts = groupsOf(own, ({ dependency }) => dependency).flatMap((same) => [
    same[0],
    same.find(({ kind }) => kind === 'write'),
    same.find(({ isDurable }) => isDurable),
  ]);
  return [...new Set(firsts)].filter((call) => call !== undefined);
}

async function faultSeries(context: Context, scenario: Scenario, point: Call, fault: 'cut' | 'error') {
  const { sampler, run } = context;
  const { event, mark } = describeFault(context, point, fault);
  let execution: Execution | undefined = await sampler.begin(scenario);
  let steps: Attempt['steps'] = [];
  let count = 0;
  const exits = run.exits().length;
  for (let isFresh = true; execution !== undefined && count < SERIES && run.exits().length === exits;) {
    const reply = await inject(context, point, fault, execution.send);
    if (reply !== null && ++count === 1) steps = stepsOfRequest(context, reply, execution.words, mark);
    // An empty pool and an open circuit breaker both end the series.
    if (reply?.meaning === 'timeout' || (reply === null && isFresh)) break;
    isFresh = reply === null || reply.outcome === 'accepted';
    if (isFresh) execution = await sampler.begin(scenario).catch(unlessInternal);
  }
  return count === 0 ? null : { event: `${event}, in ${count} requests in a row`, violations: [], steps, lanes: LANES };
}
