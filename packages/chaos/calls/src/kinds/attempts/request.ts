import { type CaseRequest, NOTHING } from '../../cases/case.ts';
import { isRecordedWrite, pathOf, type Scenario } from '../../instruments/harness/entry.ts';
import { callsOf } from '../../instruments/harness/reference.ts';
import { sendIntoTrap } from '../../instruments/harness/trapped.ts';
import type { Call } from '../../instruments/trace/call.ts';
import type { Context } from './context.ts';

/** One entry of a scenario, with its calls. */
export function caseRequest(context: Context, scenario: Scenario, calls: readonly Call[], lane = 0): CaseRequest {
  const entry = scenario.entries[lane]!;
  return {
    name: entry.name,
    path: pathOf(entry),
    ...(entry.kind === 'operation' && { stateFields: entry.stateFields }),
    ...(entry.kind === 'call' && { lacksResponse: true, guessedAs: entry.guessedAs }),
    ...(isRecordedWrite(entry) && { test: entry.test, isOfOtherActor: entry.isOfOtherActor }),
    ...(scenario.isOfReader && { isOfReader: true }),
    calls,
    isNoEndpoint: entry.effect === 'read',
    async failAt(call, watched) {
      // The error may leave a leak or end the process, and the verifier puts that right.
      await context.verifier.checked(async () => {
        const execution = await context.sampler.begin(scenario);
        if (entry.follows) await execution.send(0);
        await watched(async () => {
          const { request, isTrapped } = await sendIntoTrap(context, call, 'error', () => execution.send(lane));
          await request;
          return isTrapped;
        });
        return NOTHING;
      }, false)();
    },
  };
}

/** The entry under test. */
export const requestOf = (context: Context): CaseRequest =>
  caseRequest(context, context.plain.scenario, callsOf(context.plain));
