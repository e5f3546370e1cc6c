// The harm that a repair can do although its trial passes, since a trial has only the requests that showed the bug.
import { traitsOf } from '@qflow/protocols';
import type { Rerun } from '../cases/case.ts';
import type { Sandbox } from '../instruments/harness/instruments.ts';
import { type Call, isAmong, mainTableOf } from '../instruments/trace/call.ts';
import { isStatement } from '../instruments/trace/statement.ts';
import { transactionOf } from './candidate.ts';
import type { PlacedChange } from './places.ts';

/** The clocks and random values of the standard libraries and of Django, by their full names. A project's own `charge_now` is none. */
const LOCAL_MOCKS = /\b(uuid\.uuid\d|time\.(time|monotonic)|(datetime|timezone|Date)\.(utc)?now|Math\.random)$/;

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

/**
 * Whether a lock takes one of several rows of its table that the request updates, as in a transfer. Other requests may lock those rows
 * in another order, and would then deadlock with this one.
 */
export function mayReverseLockOrder(
  { kind, request, call }: PlacedChange,
  rerun: Pick<Rerun, 'countChangedRows'>,
): boolean {
  const table = mainTableOf(call);
  const updates = request.calls.filter(({ shape, writes }) => shape.startsWith('update ') && isAmong(table, writes));
  return kind === 'lock' && updates.length > 1 && rerun.countChangedRows(table) > 1;
}
