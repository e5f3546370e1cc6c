import { traitsOf } from '@qflow/protocols';
import { linesIn, pairsIn, storedIn } from '../instruments/effects/compare.ts';
import { isIdColumn } from '../instruments/effects/facts.ts';
import { allPairsIn } from '../instruments/effects/grader.ts';
import { isNamedAmount } from '../instruments/effects/names.ts';
import { isSent } from '../instruments/effects/roles.ts';
import { isAmong } from '../instruments/trace/call.ts';
import { isTurn } from '../instruments/trace/unscheduled.ts';
import { decisiveCalls } from './decisive-calls.ts';
import type { Occurrence } from './occurrence.ts';
import { harmfulFailureIn, isDoubled, isOrphaned, writesAny, wrongRowsIn } from './wrong-rows.ts';

// The fixes that several rules share. A function gives none where its fix does not fit.

type Fix = { readonly cure?: string };

export const OUTBOX =
  'If this call must not get lost, store it with the data (an outbox), and let a job repeat it until it succeeds.';
export const INBOX =
  'Store the id of each event under a unique constraint, in the transaction that carries it out, and acknowledge a known id.';
export const ONE_SNAPSHOT =
  'If these values must agree, read them in one statement or from one snapshot, as with REPEATABLE READ.';
export const ONE_TRANSACTION = 'Make these writes in one transaction.';
export const LOCK_THE_ROW =
  'Lock the row before reading it (SELECT … FOR UPDATE), or change it in one statement and act on the number of rows affected.';

/** The service of each durable call of the request itself. No transaction spans two services. */
export const servicesWrittenIn = ({ requests = [] }: Occurrence): readonly string[] =>
  (requests[0]?.calls ?? []).flatMap(({ isDurable, isOfJob, dependency }) => (isDurable && !isOfJob ? dependency : []));

/** Where only calls to other services differ. */
export function fixOfCalls({ violation: { mismatch } }: Occurrence): Fix | undefined {
  if (mismatch === undefined) return undefined;
  const lines = storedIn(linesIn(mismatch));
  if (lines.length === 0 || !lines.every(({ fact }) => isSent(fact))) return undefined;
  return {
    cure: mismatch.extra.length === 0 ? OUTBOX : 'Make this call only after the commit, and with an idempotency key.',
  };
}

/** Where the request responds first, and then commits its own transaction. */
export function fixOfLateCommit({ point, requests = [], steps }: Occurrence): Fix | undefined {
  if (point?.kind !== 'commit') return undefined;
  const hasWrittenEarly = requests[0]?.calls.some(
    ({ kind, isOfJob, isInTransaction, writes }) =>
      kind === 'write' && !isOfJob && isInTransaction && writes.some((table) => point.writes.includes(table)),
  );
  const hasOwnCommit = requests[0]?.calls.some(({ kind, isOfJob }) => kind === 'commit' && !isOfJob);
  const isLate =
    (point.isOfJob && hasWrittenEarly && !hasOwnCommit) || steps.some(({ reply }) => reply?.hasFailedAfterwards);
  return isLate
    ? { cure: 'Commit before the response is sent. Now the commit follows it, so its error reaches no client.' }
    : undefined;
}

/** No error path releases a lock after a kill or a lost connection. */
export function fixOfLastingKey({ violation, requests = [] }: Occurrence): Fix | undefined {
  const { mismatch = { missing: [], extra: [] } } = violation;
  const isTakenAndReleased = (key: string): boolean =>
    (requests[0]?.calls ?? []).filter(({ kind, writes }) => kind === 'write' && writes.includes(key)).length > 1;
  const hasLock = allPairsIn({ minor: [], ...mismatch }).some(([, found]) => {
    const { store, expires, subject = '' } = found?.fact ?? {};
    return store && traitsOf(store.protocol).usuallyCaches && !expires && isTakenAndReleased(subject);
  });
  return hasLock
    ? {
        cure: 'Give this lock an expiry, as with SET … NX EX. A process that dies or loses its connection cannot release it.',
      }
    : undefined;
}

/** The usual fix of a race locks a row, which takes SQL and a row that exists. */
export function fixOfRace(occurrence: Occurrence): Fix {
  const { point, violation } = occurrence;
  const damage = wrongRowsIn(occurrence);
  const calls = decisiveCalls(occurrence).map(({ step }) => step.call);
  const { protocol } = calls.find(({ kind }) => kind === 'write') ?? calls[0] ?? point ?? {};
  const traits = protocol && traitsOf(protocol);
  if (protocol && isTurn({ protocol }))
    return { cure: 'Check and write in one step: an atomic command, a compare-and-set, or a lock around both.' };
  if (traits?.usuallyCaches)
    return {
      cure: 'Check and write in one step: one command such as INCRBY or SET NX, a script, or WATCH with MULTI.',
    };
  if (traits?.effect === 'sends')
    return { cure: 'Claim the work with a conditional write before this call, or send an idempotency key with it.' };
  if (isOrphaned(occurrence))
    return {
      cure: traits?.storesDocuments
        ? 'Write to the parent in the transaction that adds its child, so that the two requests conflict.'
        : 'Add a foreign key, so that the database refuses or deletes a row whose parent is gone.',
    };
  if (occurrence.steps.some(({ call }) => call?.isOfJob && writesAny(call, damage)) && !isDoubled(occurrence))
    return {
      cure: 'A job and a request may both change this row. Put the expected state into the condition of each write, and act on the number of rows affected.',
    };
  const isOfNewRows = damage.length > 0 && damage.every(({ kind }) => kind === 'extra' || kind === 'wrong');
  if (harmfulFailureIn(occurrence)?.call?.error === 'duplicate')
    return {
      cure: 'A unique constraint has refused one request after its first writes. Catch that error, and go on with the row that exists.',
    };
  if (isOfNewRows && mayBeUnique(occurrence))
    return {
      cure: traits?.storesDocuments
        ? 'Neither request sees the new document of the other. Add a unique index, and handle its conflict.'
        : `Neither request sees the new row of the other. Add a unique constraint and ${violation.rule === 'both-accepted' ? 'refuse on' : 'handle'} its conflict, or use SERIALIZABLE.`,
    };
  if (traits?.storesDocuments)
    return {
      cure: isOfNewRows
        ? 'Neither request sees the new document of the other. Keep the limit in a document that both update, and put it into the filter.'
        : 'Change the document in one update, as with $inc, or put its old value into the filter and act on matchedCount.',
    };
  return isOfNewRows
    ? {
        cure: 'Neither request sees the write of the other. Before the check, lock a row that both need, such as the parent (SELECT … FOR UPDATE), or use SERIALIZABLE.',
      }
    : {};
}

/**
 * A unique constraint fits a row that the request has looked for, or that its repeat leaves alone. Rows with an amount may be many,
 * as refunds are, unless the request has looked for a text of theirs, such as a reference.
 */
function mayBeUnique(occurrence: Occurrence): boolean {
  const { violation, steps } = occurrence;
  const added = pairsIn(violation.mismatch!).flatMap(([expected, found]) =>
    !expected && found?.fact.kind === 'added' ? found.fact : [],
  );
  const hasAmount = added.some(({ fields }) => [...fields.keys()].some(isNamedAmount));
  return added.some(({ subject, fields }) => {
    const conditions = steps.flatMap(({ call }) =>
      call?.kind === 'read' && call.isEmpty && isAmong(subject, call.touches)
        ? call.shape.replace(/^.*? where /, '')
        : [],
    );
    const queries = steps.flatMap(({ call }) => (call?.kind === 'read' && isAmong(subject, call.touches) ? call : []));
    // A limit on a count allows several rows.
    if (queries.some(({ shape }) => /\b(count|sum|max) ?\(/.test(shape))) return false;
    const isLeftAlone = violation.rule === 'no-serial-order' && queries.length > 0 && isDoubled(occurrence);
    if (!hasAmount) return conditions.length > 0 || isLeftAlone;
    const words = conditions.join(' ').toLowerCase().split(/\W+/);
    const isText = (column: string, value: string): boolean =>
      !isIdColumn(column) &&
      !/^(state|status|type|kind|discriminator)$/.test(column) &&
      !/^(⟦|[\d.-]+$|(null|true|false)$)/.test(value);
    return [...fields].some(
      ([column, values]) => words.includes(column.toLowerCase()) && isText(column, values.join()),
    );
  });
}
