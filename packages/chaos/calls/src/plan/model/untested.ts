import { NotServed } from '../../instruments/harness/entry.ts';
import { INTERNAL_ADVICE, internalErrorIn } from '../../instruments/harness/internal-error.ts';
import { Unanswered } from '../../instruments/harness/outside-calls.ts';
import { describeUnseen, type Unseen } from '../../instruments/visibility/unseen.ts';

/** The reason why an endpoint gets no verdict. */
export type UntestedReason = Cause;

type Cause =
  | { readonly cause: 'never-succeeded'; readonly statuses: readonly number[] }
  | { readonly cause: 'stream' | 'too-large' | 'no-change' | 'only-files' | 'no-call' | 'no-race' | 'command-unseen' }
  | { readonly cause: 'status-differs' | 'stopped-replaying'; readonly response: string }
  | { readonly cause: 'replay-differs'; readonly own: string; readonly replayed: string; readonly error: string }
  | {
      readonly cause: 'rows-differ' | 'written-back' | 'numbers-differ' | 'read-differs' | 'dependency-differs';
      readonly subject: string;
    }
  | { readonly cause: 'refused' | 'test-setup' | 'outside'; readonly why: string; readonly fix: string }
  | { readonly cause: 'no-work'; readonly states: number; readonly tables: readonly string[] }
  | { readonly cause: 'command-fails' | 'command-differs'; readonly response: string }
  | { readonly cause: 'not-reached'; readonly call: string }
  | { readonly cause: 'unseen'; readonly unseen: Unseen }
  | { readonly cause: 'error' | 'internal-error'; readonly message: string };

export class Untested extends Error {
  override readonly name = 'Untested';
  readonly untestedReason: UntestedReason;

  constructor(untestedReason: UntestedReason) {
    super(explain(untestedReason).why);
    this.untestedReason = untestedReason;
  }
}

export function untestedReasonOf(thrown: unknown): UntestedReason {
  if (thrown instanceof Untested) return thrown.untestedReason;
  if (thrown instanceof Unanswered) return { cause: 'outside', ...thrown.explained };
  if (thrown instanceof NotServed)
    return {
      cause: thrown.reply.entry.kind === 'command' ? 'command-differs' : 'status-differs',
      response: thrown.reply.response,
    };
  const internal = internalErrorIn(thrown);
  return { cause: internal ? 'internal-error' : 'error', message: internal ?? (thrown as Error).message };
}

const SKIP = 'Add it to "traffic.skip", or write an operation for it.';
const RESTART = 'If the server keeps this in memory, turn its cache off or set "traffic.restartOnRewind".';
export const IN_TRANSACTION = 'Send its statements one by one, or call its procedure inside a transaction';
const LIMITS = 'Turn rate limits off, and let tokens outlast the run.';

export function explain(untestedReason: UntestedReason): { readonly why: string; readonly fix: string } {
  switch (untestedReason.cause) {
    case 'never-succeeded':
      return {
        why: `the traffic only got ${untestedReason.statuses.join(', ') || 'broken connections'}`,
        fix: 'Add a test in which it succeeds.',
      };
    case 'stream':
      return { why: 'its response is a stream, or did not end in time', fix: SKIP };
    case 'too-large':
      return { why: 'its body is too large to be recorded', fix: 'Add a test with a smaller body.' };
    case 'no-change':
      return {
        why: 'it changed nothing in sight',
        fix: 'Add a test in which it changes something, or name its store under "services". If it stores nothing, add it to "traffic.skip".',
      };
    case 'only-files':
      return {
        why: 'it changed only files in {data}, which pass no proxy',
        fix: 'Add it to "traffic.skip". In place of SQLite, use PostgreSQL or MySQL for the test.',
      };
    case 'no-call':
      return { why: 'it makes no call that every replay has', fix: SKIP };
    case 'no-race':
      return {
        why: 'no race could hold it inside its transaction, which reaches the server as one call',
        fix: `${IN_TRANSACTION}, or add it to "traffic.skip".`,
      };
    case 'status-differs':
      return { why: `a replay got another response: ${untestedReason.response}`, fix: `${RESTART} ${LIMITS}` };
    case 'replay-differs':
      return {
        why: `its test got ${untestedReason.own}, and a replay got ${untestedReason.replayed}: ${untestedReason.error}`,
        fix: 'A replay runs in a thread of its own, so let the application set up all that a request needs. Or add it to "tests.skip".',
      };
    case 'stopped-replaying':
      return { why: `after its cases a replay differed: ${untestedReason.response}`, fix: LIMITS };
    case 'rows-differ':
      return {
        why: `a replay did not change ${untestedReason.subject} as the recording did`,
        fix: `${RESTART} If it varies by itself, add it to "ignore".`,
      };
    case 'written-back':
      return {
        why: `after a rewind, the server writes newer values into ${untestedReason.subject}`,
        fix: `${RESTART} If that does no harm, add it to "ignore".`,
      };
    case 'numbers-differ':
      return {
        why: `${untestedReason.subject} keeps counting after a rewind`,
        fix: `${RESTART} If that does no harm, add it to "ignore".`,
      };
    case 'read-differs':
      return { why: `after a rewind, ${untestedReason.subject} still shows the write`, fix: RESTART };
    case 'dependency-differs':
      return {
        why: `another service refuses "${untestedReason.subject}" when it is repeated`,
        fix: 'Use a mock that keeps no state, or write an operation for it.',
      };
    case 'no-work':
      return {
        why: `it found no work in the ${untestedReason.states} states that were tried`,
        fix: `Let a request or "before" leave a row that is due${untestedReason.tables.length > 0 ? ` in ${untestedReason.tables.join(' or ')}` : ''}, or shorten its waiting time in "env".`,
      };
    case 'command-unseen':
      return {
        why: 'it made no call to a described service, so it ran only once',
        fix: 'Let it take its addresses from "env", and turn off a timer that makes the same calls.',
      };
    case 'command-fails':
      return { why: untestedReason.response, fix: 'Name a command that does its work once, and exits with 0.' };
    case 'command-differs':
      return {
        why: `a later run from the same state ended otherwise: ${untestedReason.response}`,
        fix: 'Keep its files, such as a lock, in {data}, and let its rows stay due while the test runs.',
      };
    case 'not-reached':
      return {
        why: `a case did not meet its call, "${untestedReason.call}"`,
        fix: 'Turn off the cache or the circuit breaker that hides it.',
      };
    case 'unseen':
      return { why: describeUnseen(untestedReason.unseen), fix: SKIP };
    case 'outside':
    case 'refused':
    case 'test-setup':
      return { why: untestedReason.why, fix: untestedReason.fix };
    case 'error':
      return { why: untestedReason.message, fix: 'Remove that cause, and test it again with --endpoint.' };
    case 'internal-error':
      return { why: untestedReason.message, fix: INTERNAL_ADVICE };
  }
}
