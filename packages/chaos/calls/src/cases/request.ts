import type { Reply } from '@qflow/systems';
import type { Request } from '../harness/execution.ts';
import { callsOf, type Harness, type Reference } from '../harness/harness.ts';
import { untilTrapped } from '../harness/trapped.ts';
import type { Point } from '../trace/point.ts';
import type { CaseRequest } from './case.ts';
import type { Verifier } from './verifier.ts';

/** @param fresh makes an item, and gives the function that sends the request for it */
export const caseRequest = (
  { harness, verifier }: { readonly harness: Harness; readonly verifier: Verifier },
  { operation, isRead }: Pick<Request, 'operation' | 'isRead'>,
  calls: readonly Point[],
  fresh: () => Promise<{ send(): Promise<Reply> }>,
): CaseRequest => ({
  name: isRead ? `the read of ${operation.subject}` : operation.name,
  calls,
  async failAt(call, watched) {
    // The error may leave a leak or end the process, and the verifier puts that right.
    await verifier.checked(async () => {
      const { send } = await fresh();
      await watched(async () => {
        await harness.recorder.begin(call, 'error');
        const request = send();
        const isReached = await untilTrapped(harness, call, request);
        await request;
        return isReached;
      });
      return { event: '', alarms: [], lanes: [], steps: [] };
    }, false)();
  },
});

/** The one request of a reference. */
export const requestOf = (
  context: Parameters<typeof caseRequest>[0],
  plain: Reference,
  calls = callsOf(plain),
): CaseRequest =>
  caseRequest(context, plain.scenario.requests[0]!, calls, async () => {
    const execution = await context.harness.begin(plain.scenario);
    return { send: () => execution.send(0) };
  });

/** The name of each timer as an actor. */
export const TIMER = 'a timer';

/** An actor that is not run again to find its code. */
export const actorOf = (name: string, calls: readonly Point[]): CaseRequest => ({
  name,
  calls,
  failAt: async () => undefined,
});
