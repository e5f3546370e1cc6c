import { NOTHING } from '../../cases/case.ts';
import { EditRefused } from '../../cases/data.ts';
import { NotServed } from '../../instruments/harness/entry.ts';
import { Unanswered } from '../../instruments/harness/outside-calls.ts';
import type { Context } from './context.ts';

/**
 * Runs entries in a state that no test has had, or under a repair.
 *
 * The application may never be like that, so nothing that happens here is a finding. Undefined where a store has refused the
 * state, or where the application has crashed, has leaked, or has called a service that gave no answer.
 * @param mayBreakService a plain request has to work afterwards
 */
export async function tentatively<Result>(
  context: Context,
  work: () => Promise<Result>,
  mayBreakService = true,
): Promise<Result | undefined> {
  const { verifier, outside, sandbox } = context;
  let result: Result | undefined;
  const attempt = await verifier.checked(async () => {
    const missed = outside.begin();
    result = await outside.during(work).catch((thrown) => {
      if ([EditRefused, Unanswered, NotServed].some((obstacle) => thrown instanceof obstacle)) return undefined;
      throw thrown;
    });
    if (sandbox?.dropRefusals?.() || missed() !== undefined) result = undefined;
    return NOTHING;
  }, mayBreakService)();
  return attempt?.violations.length === 0 ? result : undefined;
}
