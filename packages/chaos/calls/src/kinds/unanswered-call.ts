import { groupsOf } from '@qflow/core';
import { traitsOf } from '@qflow/protocols';
import type { Attempt } from '../cases/case.ts';
import { nameOfCall } from '../cases/case-id.ts';
import { NotServed } from '../instruments/harness/entry.ts';
import { callsOf, entryIn } from '../instruments/harness/reference.ts';
import { type Call, hasData, keyOf } from '../instruments/trace/call.ts';
import { isTurn } from '../instruments/trace/unscheduled.ts';
import { WAITS } from '../instruments/trace/waits.ts';
import type { Context } from './attempts/context.ts';
import { requestOf } from './attempts/request.ts';
import { holdBeside, nextRequest, someRead } from './faults/stall.ts';
import type { AtCall, Kind } from './kind.ts';

const isOutside = (call: Call): boolean =>
  traitsOf(call.protocol).effect === 'sends' &&
  !traitsOf(call.protocol).isBroker &&
  !isTurn(call) &&
  hasData(call) &&
  !call.isPoll;

export const unansweredCall: Kind<AtCall, { isUnfit: boolean }> = {
  name: 'unanswered-call',
  noun: 'calls that never answer',
  description:
    'Leaves an HTTP or SMTP call unanswered, which finds other work that waits behind it for longer than `promises.within`.',
  suites: ['calls'],
  needs: ['concurrency'],
  runsLast: true,
  learn: async ({ plain, requester, run }) => ({
    isUnfit: requester.gateBefore(entryIn(plain)) !== undefined || run.selection === 'quick',
  }),
  plan: ({ calls, isUnfit }) =>
    groupsOf(isUnfit ? [] : calls.filter(isOutside), keyOf).map(([point]) => ({
      call: nameOfCall(point),
      fault: 'no answer',
      point: point,
      rank: 5,
      quota: { of: `unanswered ${keyOf(point)} ${point.isOfJob}`, most: 2, isForRun: true },
    })),
  caseOf: ({ point }, context) => ({
    requests: [requestOf(context)],
    occasion: `${point.dependency} does not answer`,
    async attempt() {
      const attempt = context.verifier.checked(() => findStall(context, point), false);
      const found = await attempt().catch((thrown) => (thrown instanceof NotServed ? null : Promise.reject(thrown)));
      // Races judge all else that two requests do to each other.
      return found && { ...found, violations: found.violations.filter(({ rule }) => rule === 'stalled-work') };
    },
  }),
};

async function findStall(context: Context, point: Call): Promise<Attempt | null> {
  const { plain, log, learnt, requester } = context;
  const ofRead = await holdBeside(context, point, someRead);
  const isReadStalled = ofRead !== null && ofRead.violations.length > 0;
  const other = isReadStalled ? someRead : nextRequest;
  const found = isReadStalled ? ofRead : await holdBeside(context, point, other);
  if (found === null || found.violations.length === 0) return found;
  if (!point.isOfJob && !found.wasAnswered && !ofRead?.wasAnswered) {
    // A server with one thread, as in development, waits behind a call to its store just as well.
    const control = callsOf(plain).find((call) => !call.isOfJob && !isOutside(call));
    if (!control || !(await holdBeside(context, control, other))?.wasAnswered) {
      log.miss(`stalls behind ${point.dependency}`, `${point.caller} was not seen to serve two requests at once`);
      return { ...found, violations: [] };
    }
  }
  // The call's own timeout gets the time to end the stall, once.
  const wait = `answer ${entryIn(plain).name} ${keyOf(point)}`;
  if (learnt.waitedOut.has(wait)) return found;
  const lasting = await holdBeside(context, point, other, requester.withinMs + WAITS.stall.marginMs);
  if (lasting?.violations.length) learnt.waitedOut.add(wait);
  return lasting;
}
