/**
 * Judges the responses of a race by those of the serial orders.
 *
 * Two sign-ups both find their address free, and the unique index refuses the second insert. One after the other, the second request
 * gets 409. If it gets 500 in the race, that is an error. A 409 is none, since the application has caught the conflict.
 */

import { isRefusedByStore, refusedCallOf, type Step } from '../../cases/steps.ts';
import type { Violation } from '../../cases/violation.ts';
import { isError } from '../../instruments/effects/status.ts';
import { LETTERS } from '../../instruments/harness/execution.ts';
import type { Call } from '../../instruments/trace/call.ts';
import type { End, Ending, Expected } from './endings.ts';

// GraphQL and JSON-RPC answer a crash with 200, as they do a refusal. The crash either quotes the database, or hides its cause.
const ofDatabase =
  /deadlock (detected|found)|duplicate (key|entry)|violates [\w -]+ constraint|constraint fail|could not (serialize|obtain lock)|write ?conflict|lock (wait )?timeout|transaction is aborted|^failed query/i;
const ofHiddenCause = /\b(internal|server|unexpected|unknown) error|an error (has )?occurred|something went wrong/i;

function crashMessageIn({ meaning, outcome, body }: End): string | undefined {
  if (meaning !== 'ok' || outcome === 'accepted') return undefined;
  const { errors, error } = Object(body);
  return [errors, error]
    .flat()
    .map((one) => String(one?.message ?? one))
    .find((message) => ofDatabase.test(message) || ofHiddenCause.test(message));
}

const hasCrashed = (reply: End | undefined): boolean =>
  reply !== undefined && (isError(reply) || crashMessageIn(reply) !== undefined);

/** Whether a run without a race has the same error. With a test's fixed UUID, either request may be the one that a unique index refuses. */
function isUsualError(reply: End, lane: number, refused: Call | undefined, { replies, calls = [] }: Ending): boolean {
  const usual = replies[lane];
  const isAlike = (call: Call): boolean =>
    isRefusedByStore(call) && call.error === refused?.error && call.touches[0] === refused?.touches[0];
  if (refused !== undefined && replies.some(hasCrashed) && calls.some(isAlike)) return true;
  return hasCrashed(usual) && usual?.code === reply.code && (refused === undefined || usual.raised === reply.raised);
}

export function judgeStatuses(
  { replies }: Pick<Ending, 'replies'>,
  { requests, endings, contested: subject }: Pick<Expected, 'requests' | 'endings' | 'contested'>,
  steps: readonly Step[] = [],
): readonly Violation[] {
  return replies.flatMap((reply, lane): Violation[] => {
    const sender = LETTERS[lane]!;
    if (reply === undefined) return [];
    if (reply.meaning === 'timeout') return [{ rule: 'hang', subject, sender }];
    if (hasCrashed(reply)) {
      const refused = refusedCallOf(steps, lane);
      if (endings.some((ending) => isUsualError(reply, lane, refused, ending))) return [];
      const isOnPurpose = reply.meaning === 'unavailable';
      return [{ rule: 'error-in-race', subject, sender, status: reply.code, isOnPurpose, isInBody: !isError(reply) }];
    }
    const hasVanished =
      requests[lane] === 'read' &&
      reply.meaning === 'absent' &&
      endings.flatMap((ending) => ending.replies[lane] ?? []).every(({ meaning }) => meaning === 'ok');
    return hasVanished ? [{ rule: 'vanishing-item', subject }] : [];
  });
}
