import { remember } from '../sql/session.ts';
import type { OpenCall, Session } from '../wire/session.ts';
import { bounded, unique } from '../wire/shape.ts';
import type { Description, Result, TappedConnection } from '../wire/tapped-connection.ts';
import { type Document, documentIn, listIn, numberIn } from './bson.ts';
import { consequenceOf, errorFor } from './errors.ts';
import { encode, type Head, replyTo } from './messages.ts';
import { Sessions, type Transaction } from './sessions.ts';
import { type Described, describeCommand } from './shape.ts';

/** Gives the result of a call. @param topologyVersion that of the server's last hello */
export type OnReply = (reply: Document, topologyVersion?: unknown) => Result;

/** Makes calls of the commands that the decoder of MongoDB finds. */
export function mongodbTrace(session: Session, tap: TappedConnection) {
  const sessions = Sessions.join(tap);

  function follow(call: OpenCall, head: Head, command: Document): OnReply {
    const transaction = sessions.enter(command, tap);
    const described = describeCommand(command, sessions.tailing.has(command.getMore));
    const { kind, isBlocking } = described.description;
    // A connection that sends more than housekeeping has logged in.
    const canIntervene = tap.requests.isWhole && kind !== 'housekeeping';
    for (const abort of canIntervene ? sessions.takeAborts() : [])
      session.wire.toDependency(encode(abort, { hasMore: true }));
    const fail = () => encode(consequenceOf(command), head);
    const isFailedRetry = canIntervene && sessions.takeRetry(command);
    if (isFailedRetry) tap.requests.rewrite(fail);
    const description = transaction
      ? within(transaction, described)
      : { ...described.description, isInTransaction: false };
    tap.database = typeof command.$db === 'string' ? command.$db : undefined;
    session.describe(call, () => ({ ...description, ...(head.hasMore && { isOneWay: true, cannotFail: true }) }), {
      fail: head.isLegacy ? undefined : fail,
    });
    const trace = call.trace!;
    if (isFailedRetry) trace.fails = true;
    else if (trace.fails) sessions.failRetryOf(command);

    return (real, topologyVersion) => {
      const error = trace.fails && errorFor(command, kind, topologyVersion);
      if (error && !head.hasMore) tap.responses.rewrite(() => replyTo(head, error));
      const reply = error ? {} : real;
      const cursor = documentIn(reply.cursor).id;
      if (isBlocking && cursor) remember(sessions.tailing, cursor, true);
      const result = resultOf(reply, kind, transaction);
      if (transaction) transaction.last = { ...trace.call, ...result };
      return result;
    };
  }

  return {
    follow,
    beforeRequests(): void {
      tap.keepsRequests = sessions.mayIntervene;
    },
  };
}

function within(transaction: Transaction, { description, changes }: Described): Description {
  transaction.changes = unique([...transaction.changes, ...changes]);
  transaction.writes = unique([...transaction.writes, ...description.writes]);
  const { id, writes } = transaction;
  const ofCommit = { shape: bounded(`commit [${transaction.changes.join(', ')}]`), touches: writes, writes };
  return { ...description, connection: id, isInTransaction: true, ...(description.kind === 'commit' && ofCommit) };
}

/** Whether a command has found or changed anything. One whose reply does not tell counts as having done so. */
function hasDocuments(reply: Document, isWrite: boolean): boolean {
  if ('nInserted' in reply) return [reply.nInserted, reply.nMatched, reply.nUpserted, reply.nDeleted].some(numberIn);
  if ('numIndexesAfter' in reply) return reply.numIndexesAfter !== reply.numIndexesBefore;
  const { firstBatch, nextBatch } = documentIn(reply.cursor);
  const found = firstBatch ?? nextBatch ?? reply.values;
  if (found && !isWrite) return listIn(found).length > 0;
  return numberIn(documentIn(reply.lastErrorObject ?? reply).n ?? 1) > 0;
}

function resultOf(reply: Document, kind: Description['kind'], transaction: Transaction | undefined): Result {
  const hasRun = numberIn(reply.ok) === 1;
  const isRefused = !hasRun || listIn(reply.writeErrors).length + numberIn(reply.nErrors) > 0;
  // Drivers also abort a transaction that an error has ended, and ignore the reply.
  const hasFailed = (isRefused || 'writeConcernError' in reply) && kind !== 'rollback';
  const hasData = hasRun && (kind === 'read' || kind === 'write') && hasDocuments(reply, kind === 'write');
  const retried = listIn(reply.retriedStmtIds).length;
  const isReplayed = 'retriedStmtId' in reply || (retried > 0 && retried >= numberIn(reply.n));
  let isDurable = hasData && kind === 'write' && !isReplayed;
  if (transaction) {
    const hasWritten = transaction.hasUncommitted || isDurable;
    isDurable = hasWritten && kind === 'commit' && hasRun;
    transaction.hasUncommitted = hasWritten && !isDurable;
    transaction.isOpen = !isRefused && kind !== 'commit' && kind !== 'rollback';
  }
  return {
    outcome: hasFailed ? 'error' : 'ok',
    isEmpty: !(hasFailed || hasData || isDurable),
    isInTransaction: transaction?.isOpen ?? false,
    isDurable,
  };
}
