/**
 * Judges the responses of a race by those of the serial orders.
 *
 * Two sign-ups both find their address free, and the unique index refuses the second insert. One after the other, the second request
 * gets 409. If it gets 500 in the race, that is an error. A 409 is none, since the application has caught the conflict. If the serial
 * orders get 500 too, the wire decides: an error of the database that they do not have is still an error of the race.
 */

import { isRefusedByStore } from '../../cases/steps.ts';
import type { Violation } from '../../cases/violation.ts';
import { isError } from '../../instruments/effects/status.ts';
import { LETTERS } from '../../instruments/harness/execution.ts';
import { type Call, hasData, isAmong } from '../../instruments/trace/call.ts';
import type { Judging } from '../judging.ts';
import type { End, Ending } from '../record.ts';

/** The codes with which GraphQL and JSON-RPC report an exception that no code has caught. */
const INTERNAL: readonly unknown[] = ['INTERNAL_SERVER_ERROR', -32_603];

/** GraphQL and JSON-RPC answer a crash with 200, as they do a refusal. */
function errorsIn(reply: End | undefined): readonly unknown[] {
  if (reply?.meaning !== 'ok' || reply.outcome === 'accepted') return [];
  const { errors, error } = Object(reply.body);
  return [errors, error].flat().filter(Boolean);
}

const codeOf = (error: unknown, { body }: End): unknown =>
  Object(error).extensions?.code ?? ('jsonrpc' in Object(body) ? Object(error).code : undefined);

/** The errors in a response, without the ids that vary between runs. */
const errorTextOf = (reply: End | undefined): string =>
  JSON.stringify(errorsIn(reply).map((error) => Object(error).message ?? error)).replace(/[\da-f-]*\d[\da-f-]*/g, '#');

const hasFailed = (reply: End | undefined): boolean => isError(reply) || errorsIn(reply).length > 0;
const isConflict = ({ error }: Call): boolean => error === 'deadlock' || error === 'serialization';

/** The last call that a store has refused, unless the entry has gone on: with that transaction once more, or with the other's row. */
function fatalCallIn(calls: readonly Call[]): Call | undefined {
  const at = calls.findLastIndex(isRefusedByStore);
  const refused = calls[at];
  if (refused === undefined) return undefined;
  const own = calls.slice(0, at).filter(({ connection }) => connection === refused.connection);
  const shapes = [...own.slice(own.findLastIndex((call) => !call.isInTransaction) + 1), refused].map(
    ({ shape }) => shape,
  );
  const goesOn = (call: Call): boolean =>
    shapes.includes(call.shape) || (!isConflict(refused) && call.touches.some((one) => isAmong(one, refused.touches)));
  return calls.slice(at + 1).some((call) => call.outcome === 'ok' && hasData(call) && goesOn(call))
    ? undefined
    : refused;
}

/** Whether a run without a race has the same error. With a test's fixed UUID, either request may be the one that a unique index refuses. */
function isUsualError(reply: End, lane: number, fatal: Call | undefined, { replies, calls = [] }: Ending): boolean {
  const refused = calls.filter(isRefusedByStore);
  const isAlike = (call: Call): boolean => call.error === fatal?.error && call.touches[0] === fatal?.touches[0];
  if (fatal !== undefined && replies.some(hasFailed) && refused.some(isAlike)) return true;
  if (!isError(reply)) return replies.some((usual) => errorTextOf(usual) === errorTextOf(reply));
  const usual = replies[lane];
  if (!isError(usual) || usual?.code !== reply.code) return false;
  // A function may turn the store's error into the exception with which it refuses a second call anyway.
  return fatal === undefined || (reply.raised !== undefined && usual.raised === reply.raised && refused.length === 0);
}

export function judgeResponses({ replies, expected, lanes }: Judging<'responses'>): readonly Violation[] {
  const { requests, endings, contested: subject } = expected;
  return replies.flatMap((reply, lane): readonly Violation[] => {
    const sender = LETTERS[lane]!;
    if (reply === undefined) return [];
    if (reply.meaning === 'timeout') return [{ rule: 'hang', subject, sender }];
    if (hasFailed(reply)) {
      const fatal = fatalCallIn(lanes?.[lane]?.calls ?? []);
      if (endings.some((ending) => isUsualError(reply, lane, fatal, ending))) return [];
      const isOnPurpose = reply.meaning === 'unavailable';
      const error = { rule: 'error-in-race', subject, sender, status: reply.code, isOnPurpose } as const;
      return isError(reply) ? [error] : judgeErrorInBody(reply, fatal, { ...error, isInBody: true });
    }
    const hasVanished =
      requests[lane] === 'read' &&
      reply.meaning === 'absent' &&
      endings.flatMap((ending) => ending.replies[lane] ?? []).every(({ meaning }) => meaning === 'ok');
    return hasVanished ? [{ rule: 'vanishing-item', subject }] : [];
  });
}

/**
 * An error inside a success, which no serial order has. Its code decides, if it has one. Otherwise a refused statement needs the answer
 * of a serial order. After a conflict the code may instead ask for a retry, unless it only passes the database's message on.
 */
function judgeErrorInBody(
  reply: End,
  fatal: Call | undefined,
  error: Violation<'error-in-race'>,
): readonly Violation[] {
  const codes = errorsIn(reply).map((one) => codeOf(one, reply));
  if (codes.some((code) => INTERNAL.includes(code))) return [error];
  if (!codes.includes(undefined)) return [];
  const passesOn = fatal?.errorMessage !== undefined && JSON.stringify(reply.body).includes(fatal.errorMessage);
  if (fatal !== undefined && (passesOn || !isConflict(fatal))) return [error];
  return reply.outcome === 'refused' ? [] : [{ ...error, mayBeRefusal: true }];
}
