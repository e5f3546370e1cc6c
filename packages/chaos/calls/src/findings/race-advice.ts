/**
 * The advice for a race without a tried fix: the cause that its calls show, and only the remedy that follows from that cause.
 *
 * A trace does not show whether a lock, an index or a stricter isolation would help. Only trying does, so none is advised here.
 */
import { traitsOf } from '@qflow/protocols';
import { type CallStep, hasCall } from '../cases/steps.ts';
import { type Call, isAmong, keyOf, mainTableOf } from '../instruments/trace/call.ts';
import { lookupKeysOf } from '../instruments/trace/conditions.ts';
import type { CallNames } from './call-names.ts';
import { decisiveCalls, writeAfter } from './decisive-calls.ts';
import type { Occurrence } from './occurrence.ts';
import { contestedTableOf } from './second-effect.ts';
import { releasedLockIn, writesBesideTransaction } from './transactions.ts';
import { harmfulFailureIn, writesAny, wrongRowsIn } from './wrong-rows.ts';

/** Right for every race, since each is judged by its serial orders. */
export const ONE_AT_A_TIME = 'Let only one of these requests work on this data at a time.';

export function adviceOnRace(occurrence: Occurrence, names: CallNames): string {
  return (
    ofWritesBesideTransaction(occurrence, names) ??
    ofReleasedLock(occurrence, names) ??
    ofLateRefusal(occurrence, names) ??
    ofEarlyCommit(occurrence, names) ??
    ofStaleRead(occurrence, names) ??
    ONE_AT_A_TIME
  );
}

function ofWritesBesideTransaction(occurrence: Occurrence, names: CallNames): string | undefined {
  const writes = [...new Set(writesBesideTransaction(occurrence).map((step) => names.of(step)))];
  if (writes.length === 0) return undefined;
  const [use, them] = writes.length === 1 ? ['uses', 'it'] : ['use', 'them'];
  const failed = names.of(harmfulFailureIn(occurrence)!);
  return `The ${writes.join(' and the ')} ${use} another connection than the open transaction, so nothing undoes ${them} when the ${failed} is refused. Make ${them} in that transaction.`;
}

export function ofReleasedLock(occurrence: Occurrence, names: CallNames): string | undefined {
  const released = releasedLockIn(occurrence);
  if (released === undefined) return undefined;
  const { lock, release, write } = released;
  const cause =
    release === undefined
      ? `The ${names.of(lock, 'lock')} ends with its statement, since no transaction is open.`
      : `The ${release.call.kind}${names.at(release)} releases the ${names.of(lock, 'lock')}.`;
  return `${cause} Keep that lock and the ${names.of(write)} in one transaction.`;
}

function ofLateRefusal(occurrence: Occurrence, names: CallNames): string | undefined {
  const failed = harmfulFailureIn(occurrence);
  if (failed?.call.error !== 'duplicate') return undefined;
  const steps = occurrence.steps.filter(hasCall);
  const damage = wrongRowsIn(occurrence);
  const kept = steps
    .slice(0, steps.indexOf(failed))
    .find(({ lane, call }) => lane === failed.lane && call.isDurable && writesAny(call, damage));
  return (
    kept &&
    `A unique constraint refuses the ${names.of(failed)}, but the earlier ${names.of(kept)} stays. Let that refusal undo the earlier writes too.`
  );
}

const ofEarlyCommit = ({ earlyCommit }: Occurrence, names: CallNames): string | undefined =>
  earlyCommit &&
  `The other request meets the ${names.of(earlyCommit, 'committed write')} before this one has finished. ${ONE_AT_A_TIME}`;

function ofStaleRead(occurrence: Occurrence, names: CallNames): string | undefined {
  const read = decisiveCalls(occurrence).find(({ isCheck }) => isCheck)?.step;
  const write = read && writeAfter(read, occurrence);
  if (read === undefined || write === undefined) return undefined;
  const isSent = traitsOf(write.call.protocol).effect === 'sends';
  const act = isSent ? `call to ${write.call.dependency}${names.at(write)}` : names.of(write);
  return `The ${act} relies on the ${names.of(read, 'read', contestedTableOf(read.call, occurrence))}, which goes stale in this race. ${remedyOf(read, write, occurrence)}`;
}

function remedyOf(read: CallStep, write: CallStep, occurrence: Occurrence): string {
  const { effect, usuallyCaches, storesDocuments } = traitsOf(write.call.protocol);
  const isMadeByBoth = occurrence.steps.some(
    ({ lane, call }) => lane !== write.lane && call?.isDurable && keyOf(call) === keyOf(write.call),
  );
  if (effect === 'sends' && isMadeByBoth) return 'Claim the work with a conditional write before that call.';
  if (read.call.dependency !== write.call.dependency) return ONE_AT_A_TIME;
  if (usuallyCaches) return 'Make the two one atomic step: a single command, a script, or WATCH with MULTI.';
  return (storesDocuments ? remedyOfDocuments(read.call, write.call) : undefined) ?? 'Make the two one atomic step.';
}

/** From the shapes `find cards where _id = ?` and `update cards $set cents where _id = ?`. */
function remedyOfDocuments(read: Call, write: Call): string | undefined {
  const collection = mainTableOf(write);
  if (!isAmong(collection, read.touches)) return undefined;
  const keys = lookupKeysOf(read);
  if (write.shape.startsWith('insert '))
    return (
      keys && `Add a unique index on ${keys.join(', ')} to ${collection}, or insert by an upsert with that filter.`
    );
  const [, edits] = /^(?:find and )?update \S+ (\$.+?)(?: where |$)/.exec(write.shape) ?? [];
  if (edits === undefined) return undefined;
  // Mongoose stamps each update, and the other operators work on the present value.
  const fields =
    /\$set ([^$]+)/
      .exec(edits)?.[1]
      ?.trim()
      .split(', ')
      .filter((one) => one !== 'updatedAt') ?? [];
  const condition = fields.length > 0 ? `the old value of ${fields.join(', ')}` : 'the condition that the code checks';
  return `Put ${condition} into the filter of that update, and refuse or repeat the request where it matches no document.`;
}
