import { type CaseRequest, NOTHING } from '../../cases/case.ts';
import type { Scenario } from '../../instruments/harness/entry.ts';
import { callsOf } from '../../instruments/harness/sampler.ts';
import { sendIntoTrap } from '../../instruments/harness/trapped.ts';
import type { Call } from '../../instruments/trace/call.ts';
import type { Context } from './context.ts';

/** One entry of a scenario, with its calls. */
export function caseRequest(context: Context, scenario: Scenario, calls: readonly Call[], lane = 0): CaseRequest {
  const {
    name,
    path,
    test,
    stateFields = [],
    effect,
    follows,
    lacksResponse,
    guessedAs,
    isOfOtherActor,
  } = scenario.entries[lane]!;
  return {
    name,
    stateFields,
    ...(lacksResponse && { lacksResponse, guessedAs }),
    ...(isOfOtherActor && { isOfOtherActor }),
    ...(test && { test }),
    ...(path && { path }),
    ...(scenario.isOfReader && { isOfReader: true }),
    calls,
    isNoEndpoint: effect === 'read',
    async failAt(call, watched) {
      // The error may leave a leak or end the process, and the verifier puts that right.
      await context.verifier.checked(async () => {
        const execution = await context.sampler.begin(scenario);
        if (follows) await execution.send(0);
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
