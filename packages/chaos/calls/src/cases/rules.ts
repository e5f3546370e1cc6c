import type { Checker } from '@qflow/checkers';
import type { RuleName } from './alarm.ts';

type Check = Pick<Checker, 'meaning' | 'category' | 'onlyWarns'>;

/** Has all findings of the kinds that are new to their source. */
export const NEW_CASES = 'new-cases';

/** The checks of `races` and `calls`, by the names that `accept` takes. */
export const checks = {
  lives: { category: 'recovery', meaning: 'No process of the application exits by itself.' },
  'serial-order': {
    category: 'safety',
    meaning: 'Two concurrent requests end as they would in some order, or as one alone with the other refused.',
  },
  'all-or-nothing': {
    category: 'safety',
    meaning: 'An acknowledged request has its whole effect, and any other has all of it or none.',
  },
  'at-most-once': { category: 'safety', meaning: 'No part of a request takes effect twice, whoever retries it.' },
  'retry-completes': { category: 'safety', meaning: 'A safe retry by the client finishes a request that has failed.' },
  'correct-reads': { category: 'safety', meaning: 'A read shows the stored state, or fails.' },
  invariant: { category: 'safety', meaning: 'After each case the command of "invariant" exits with 0.' },
  'no-leaks': {
    category: 'recovery',
    meaning: 'No transaction and no lock outlives its request, and no key loses its expiry.',
  },
  'serves-again': {
    category: 'recovery',
    meaning: 'Every request gets a response. After each case a plain request works, and each timer goes on.',
  },
  'start-resumes': {
    category: 'recovery',
    meaning: 'A first start that was killed comes to the same end when it runs again.',
  },
  'starts-together': {
    category: 'safety',
    meaning: 'Two instances that start at once both succeed, and leave what they leave one after the other.',
  },
  'across-systems': {
    category: 'safety',
    onlyWarns: true,
    meaning: 'A failed request leaves nothing in any system, and no message is sent twice.',
  },
  'clean-responses': {
    category: 'safety',
    onlyWarns: true,
    meaning: 'A race or a failed call leads to no response that misleads its client.',
  },
  'exact-state': {
    category: 'safety',
    onlyWarns: true,
    meaning: 'Logs, caches, counts of attempts and rows that a retry uses end as they do without a race or a fault.',
  },
  'keeps-trying': {
    category: 'recovery',
    onlyWarns: true,
    meaning: 'The application connects again after a dependency has refused its logins for a moment.',
  },
  'runs-twice': {
    category: 'recovery',
    onlyWarns: true,
    meaning: 'A command of "before" that has finished can run again.',
  },
  [NEW_CASES]: {
    category: 'recovery',
    onlyWarns: true,
    meaning: 'The application also survives the kinds of case that earlier versions did not run here.',
  },
  'same-outcome': {
    category: 'safety',
    onlyWarns: true,
    meaning: 'A case that has failed fails again when it is repeated.',
  },
} as const satisfies Record<string, Check>;

export type CheckName = keyof typeof checks;

interface Rule {
  readonly check: CheckName;
  readonly cure: string;
  /** An expiry or a retry may put it right, although no call was seen while the application was idle. */
  readonly mayHeal?: true;
  /** The application is restarted after it, or the next case would fail too. */
  readonly needsRestart?: true;
  /** The same for the stored data. */
  readonly needsNewData?: true;
}

export const OUTBOX =
  'If this call must not get lost, store it with the data (an outbox), and let a job repeat it until it succeeds.';

const INBOX =
  'Store the id of each event under a unique constraint, in the transaction that carries it out, and acknowledge a known id.';
const ONE_SNAPSHOT =
  'If these values must agree, read them in one statement or from one snapshot, as with REPEATABLE READ.';

/** The ways in which a case can go wrong. */
export const rules: Readonly<Record<RuleName, Rule>> = {
  'both-accepted': {
    check: 'serial-order',
    cure: 'Check and write in one step: lock the row with SELECT … FOR UPDATE, or put the condition into the write.',
  },
  'deleted-twice': {
    check: 'clean-responses',
    cure: 'If a client relies on being the one that has deleted it, respond by the number of rows affected.',
  },
  'both-won': {
    check: 'serial-order',
    cure: 'Put the condition into the write, and respond by the number of rows affected.',
  },
  'no-serial-order': {
    check: 'serial-order',
    cure: 'Lock the row before reading it (SELECT … FOR UPDATE), or change it in one statement and act on the number of rows affected.',
  },
  'stale-read': {
    check: 'correct-reads',
    mayHeal: true,
    cure: 'Change the cache only after the commit, and never put an older version over a newer one. If entries may be stale until they expire, state promises.within.',
  },
  'overlapping-jobs': {
    check: 'serial-order',
    cure: 'Claim the work in one conditional write before doing it, or make each step idempotent. Start a tick only after the last one has ended.',
  },
  'foreign-read': {
    check: 'correct-reads',
    needsRestart: true,
    cure: 'Keep the data of a request out of shared variables, put the whole id into each cache key, and discard a connection with an unread response.',
  },
  'stuck-timer': {
    check: 'serves-again',
    mayHeal: true,
    needsRestart: true,
    cure: 'Schedule the next tick and clear its flag on every path, or let the flag expire. If it expires later, state promises.within.',
  },
  'paused-timer': {
    check: 'across-systems',
    mayHeal: true,
    needsRestart: true,
    cure: 'The timer waits for its own lease to expire. Check that its work may pause for so long.',
  },
  'vanishing-item': { check: 'correct-reads', cure: 'Update the item in place, or replace it within one transaction.' },
  'wrong-read': {
    check: 'correct-reads',
    cure: 'Respond with 503 when a query fails. Keep 404 and empty results for a query that has succeeded.',
  },
  incomplete: {
    check: 'all-or-nothing',
    mayHeal: true,
    cure: 'Make all writes in one transaction, and respond only after its commit.',
  },
  'lost-job': {
    check: 'all-or-nothing',
    mayHeal: true,
    cure: 'Store the job in the transaction of its data (an outbox), and remove it only when it is done. If a retry comes later, state promises.within.',
  },
  'lost-message': { check: 'across-systems', cure: OUTBOX },
  'lost-files': { check: 'all-or-nothing', cure: 'Remove files only after the commit.' },
  'half-done': { check: 'all-or-nothing', mayHeal: true, cure: 'Make these writes in one transaction.' },
  'refused-but-done': {
    check: 'all-or-nothing',
    cure: 'Respond with 5xx when the outcome of a write is unknown, and repeat it only if it is idempotent.',
  },
  doubled: {
    check: 'at-most-once',
    mayHeal: true,
    cure: 'A call without a response may have happened. Give it an idempotency key or a unique constraint before anything repeats it.',
  },
  'stuck-retry': {
    check: 'retry-completes',
    mayHeal: true,
    cure: 'Mark a request as seen in the transaction that carries it out, and release its locks on every error path.',
  },
  invariant: {
    check: 'invariant',
    cure: 'Check the condition and make the change in one transaction, under a lock or a constraint.',
  },
  'open-transaction': {
    check: 'no-leaks',
    needsRestart: true,
    cure: 'Roll back and release the connection on every path, as in a finally block.',
  },
  'held-lock': {
    check: 'no-leaks',
    needsRestart: true,
    cure: 'Take the lock for the transaction only (pg_advisory_xact_lock), or release it on every path.',
  },
  'endless-key': {
    check: 'no-leaks',
    needsNewData: true,
    cure: 'Write the key and its expiry in one step: SET with EX, a transaction, or a script.',
  },
  hang: {
    check: 'serves-again',
    needsRestart: true,
    cure: 'Respond on every error path, and give each wait for a call, a lock or a connection a timeout.',
  },
  'no-recovery': {
    check: 'serves-again',
    mayHeal: true,
    needsRestart: true,
    cure: 'Return pooled connections on every error path, discard broken ones, and reconnect. Never keep a failed set-up, such as a rejected promise. If service returns later, state promises.within.',
  },
  crash: {
    check: 'lives',
    cure: 'Handle the error that the log shows. If the process exits on purpose and a supervisor restarts it, add "lives" to "accept".',
  },
  'broken-start': {
    check: 'start-resumes',
    cure: 'Commit each migration together with its record, or make each statement safe to repeat, as with IF NOT EXISTS.',
  },
  'racing-starts': {
    check: 'starts-together',
    cure: 'Take a lock in the store, such as an advisory lock, before the first look at the schema or the data. IF NOT EXISTS alone does not exclude another instance.',
  },
  'failed-first-use': {
    check: 'serial-order',
    cure: 'Set up at the start, or let each request wait for one set-up under a lock. Take "exists already" for a success.',
  },
  'single-use-command': {
    check: 'runs-twice',
    cure: 'If deployments run this command, make it skip the work that is done already.',
  },
  'half-done-across-systems': {
    check: 'across-systems',
    cure: 'No transaction spans these steps. An outbox, or a job that finishes or undoes such requests, closes the gap.',
  },
  'repeated-message': {
    check: 'across-systems',
    cure: 'Send an idempotency key if the receiver must not see it twice. The promise "once" makes this a failure.',
  },
  'late-job': {
    check: 'across-systems',
    cure: 'A job saw the other request. Check that this outcome is intended, and state it under "invariant" if it is not.',
  },
  'minor-difference': {
    check: 'exact-state',
    cure: 'If this data matters, write it in the transaction of the request.',
  },
  'response-in-race': {
    check: 'clean-responses',
    cure: 'If clients rely on this value, take it from the write itself, as with RETURNING.',
  },
  'blocked-retry': {
    check: 'clean-responses',
    cure: 'Release the lock on every error path, and respond to a repeat as to the first request.',
  },
  'error-in-race': { check: 'clean-responses', cure: 'Retry the transaction after a conflict, or respond with 409.' },
  'misleading-response': {
    check: 'clean-responses',
    cure: 'Respond with 503 when a dependency fails, unless the fallback is intended.',
  },
  'failed-job': {
    check: 'across-systems',
    cure: 'Undo these steps on the error path of the job, or try it again until it is done.',
  },
  redelivery: { check: 'at-most-once', cure: INBOX },
  'possible-redelivery': { check: 'across-systems', cure: INBOX },
  'event-order': {
    check: 'across-systems',
    cure: 'Senders promise no order. Compare the time or the version of an event with the stored one, or fetch the present state.',
  },
  'torn-read': { check: 'correct-reads', cure: ONE_SNAPSHOT },
  'mixed-read': { check: 'clean-responses', cure: ONE_SNAPSHOT },
  'pool-deadlock': {
    check: 'serves-again',
    needsRestart: true,
    cure: 'Make all queries of a request on the connection that it holds, and give the wait for a connection a timeout.',
  },
  'stalled-work': {
    check: 'across-systems',
    cure: 'Give this call a timeout, and keep other work out of the queue or the lock in which it waits.',
  },
  'repeated-run': {
    check: 'across-systems',
    cure: 'Store that the work is done, so that a second run skips it, or send an idempotency key.',
  },
  'repaired-by-command': {
    check: 'across-systems',
    cure: 'Check that the command runs often enough for this state to be harmless until then.',
  },
  'gave-up': {
    check: 'keeps-trying',
    cure: 'A starting server refuses logins. Try again after every failed attempt to connect, with a pause.',
  },
  unrepeated: {
    check: 'same-outcome',
    cure: 'Run the case again with --case. If the difference is harmless, add its column to "ignore".',
  },
};

export const onlyWarns = (rule: RuleName): boolean => 'onlyWarns' in checks[rules[rule].check];
