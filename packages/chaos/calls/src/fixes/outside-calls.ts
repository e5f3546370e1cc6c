import { traitsOf } from '@qflow/protocols';
import type { Sandbox } from '../instruments/harness/instruments.ts';
import type { Call } from '../instruments/trace/call.ts';
import { isStatement } from '../instruments/trace/statement.ts';
import { transactionOf } from './candidate.ts';
import type { PlacedChange } from './places.ts';

/** In production, these mocks stand for no other service. */
const LOCAL_MOCKS = /(?:\b|_)(?:time|clock|date|datetime|now|utcnow|today|uuid\d?|random\w*)\b/i;

/**
 * The call to another service that a change would newly hold a lock or a transaction over, as in `the call to stripe`. A slow provider
 * would then block the rows and a connection, and no rollback takes a mail or a charge back.
 */
export function outsideCallIn(change: PlacedChange, sandbox: Pick<Sandbox, 'mockedCallsAround'> = {}) {
  const { kind, request, call, last = call, isWide } = change;
  const isOpenAlready = kind === 'serializable' && transactionOf(request, call).includes(last);
  if (kind === 'unique-index' || isOpenAlready) return undefined;
  const calls = request.calls.filter(({ isOfJob }) => isOfJob === call.isOfJob);
  const end = transactionOf(request, last).at(-1)!;
  // A function at either end may call out before its first statement, or after its last.
  const isOwn = (one: Call): boolean => isStatement(one) && one.to === call.to;
  const from = isWide.before ? calls.slice(0, calls.indexOf(call)).findLast(isOwn) : call;
  const until = isWide.after ? calls.slice(calls.indexOf(end) + 1).find(isOwn) : end;

  const between = calls.slice(from ? calls.indexOf(from) : 0, until && calls.indexOf(until));
  const sent = between.find(
    (one) => one.to !== call.to && (one.kind === 'write' || traitsOf(one.protocol).effect === 'sends'),
  );
  if (sent !== undefined) return `the call to ${sent.dependency}`;
  const [fromNs, untilNs] = [from?.endNs ?? -Infinity, until?.endNs ?? Infinity];
  return sandbox
    .mockedCallsAround?.(call.startNs)
    .find(({ name, timeNs }) => fromNs < timeNs && timeNs < untilNs && !LOCAL_MOCKS.test(name))?.name;
}
