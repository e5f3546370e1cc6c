import { traitsOf } from '@qflow/protocols';
import { allPairsIn } from '../cases/violation.ts';
import { linesIn, storedIn } from '../instruments/effects/compare.ts';
import { isSent } from '../instruments/effects/roles.ts';
import type { Call } from '../instruments/trace/call.ts';
import type { Occurrence } from './occurrence.ts';

// The fixes that several rules share. A function gives none where its fix does not fit.

type Fix = { readonly cure?: string };

export const OUTBOX =
  'If this call must not get lost, store it with the data (an outbox), and let a job repeat it until it succeeds.';
export const INBOX =
  'Store the id of each event under a unique constraint, in the transaction that carries it out, and acknowledge a known id.';
export const ONE_SNAPSHOT =
  'If these values must agree, read them in one statement or from one snapshot, as with REPEATABLE READ.';

/** The durable calls of the request itself. */
export const commitsIn = ({ requests = [] }: Occurrence): readonly Call[] =>
  (requests[0]?.calls ?? []).filter(({ isDurable, isOfJob }) => isDurable && !isOfJob);

/** No transaction spans two services. */
export const spansServices = (commits: readonly Call[]): boolean =>
  new Set(commits.map(({ dependency }) => dependency)).size > 1;

const isOfStore = ({ protocol }: Call): boolean => traitsOf(protocol).effect === 'stores';

export const allowsTransaction = ({ protocol }: Call): boolean => traitsOf(protocol).hasTransactions;

/** Where only calls to other services differ, and the request also commits data of its own. */
export function fixOfCalls(occurrence: Occurrence): Fix | undefined {
  const { mismatch } = occurrence.violation;
  const commits = commitsIn(occurrence);
  if (mismatch === undefined || !commits.some(isOfStore)) return undefined;
  const lines = storedIn(linesIn(mismatch));
  if (lines.length === 0 || !lines.every(({ fact }) => isSent(fact))) return undefined;
  if (storedIn(mismatch.extra).length === 0) return { cure: OUTBOX };
  const sendsFirst = !commits.slice(0, commits.findLastIndex(isOfStore)).every(isOfStore);
  return sendsFirst ? { cure: 'Make this call only after the commit, and with an idempotency key.' } : undefined;
}

/** Where a failed request has left a part of its writes. */
export function fixOfSeparateWrites(occurrence: Occurrence): Required<Fix> {
  const { steps } = occurrence;
  const commits = commitsIn(occurrence);
  const transactional = commits.filter(allowsTransaction);
  const afterFault = steps.slice(steps.findIndex(({ kind }) => kind === 'fault') + 1);
  if (commits.length === 1 && afterFault.some(({ call }) => call?.kind === 'commit' && call.isDurable && !call.isOfJob))
    return { cure: 'The request still commits after this error. Roll its transaction back instead.' };
  if (!spansServices(commits) && transactional.length > 0) return { cure: 'Make these writes in one transaction.' };
  if (!spansServices(commits) && commits.some(({ protocol }) => traitsOf(protocol).usuallyCaches))
    return { cure: 'Make these writes in one step, with MULTI or a script.' };
  const commitsTwice = new Set(transactional.map(({ dependency }) => dependency)).size < transactional.length;
  return {
    cure: commitsTwice
      ? 'Make the writes to one store in one transaction, and keep the calls to other services outside it.'
      : 'No transaction spans these steps. Undo the earlier ones after an error, or let a job finish the rest.',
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
