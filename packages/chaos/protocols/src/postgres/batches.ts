import type { TracedCall } from '@qflow/core';
import { doesWork, remember, SqlSession, type StatementResult } from '../sql/session.ts';
import { parseSql, type Statement, unknownStatement } from '../sql/statement.ts';
import { clipped, MAX_TEXT } from '../wire/framer.ts';
import type { OpenCall, Session } from '../wire/session.ts';
import { housekeeping } from '../wire/tapped-connection.ts';
import { causes, codes } from './errors.ts';
import { Failure, type Work } from './failure.ts';
import { codeIn, message, messageIn } from './messages.ts';
import { Pipeline } from './pipeline.ts';
import { postgresPurpose, type StatementEnd } from './purpose.ts';
import { canSplit, hasOwnTransaction, split } from './split.ts';

const SYNC = 0x53;
const MAX_BATCH = 100_000;
/** Room for the name of a statement, which precedes its text. */
const MAX_NAME = 256;

interface Query {
  /** The body of its Parse. */
  readonly parse: string;
  readonly sql: string;
  readonly statements: readonly Statement[];
}

/** One simple query, or the messages up to a Sync. Under the tap, each statement of a pipeline has a batch of its own. */
interface Batch {
  readonly call: OpenCall;
  readonly pipeline: Pipeline;
  /** It is not the first of its pipeline. */
  readonly follows: boolean;
  readonly statements: Statement[];
  readonly results: StatementResult[];
  readonly ends: StatementEnd[];
  /** The text of its last query, and all its arguments. */
  sql: string;
  values: string;
  /** The type of the message that has ended the request, or `next` for the next call of its pipeline. */
  endedBy?: string;
  /** A Flush has followed its last statement, so the caller may wait for the result. */
  isFlushed?: boolean;
  /** It prepares a statement for a later call, or uses one by its name. */
  leavesStatement?: boolean;
  /** Its portal has more rows. */
  isSuspended?: boolean;
  work?: Work;
  /** Its RELEASE SAVEPOINT, which a trap can fail where the call does no work. */
  release?: Work;
  failure?: Failure;
  hasFailed?: boolean;
  error?: TracedCall['error'];
  errorMessage?: string | undefined;
  /** The proxy's own ROLLBACK follows it, and has not been answered yet. */
  awaitsRollback?: boolean;
  /** Of a simple query between the proxy's BEGIN and COMMIT: the part that responds now, and the last CommandComplete. */
  stage: 'begin' | 'query' | 'commit';
  completion?: Buffer;
}

/** Its call ends with the result of its statement, and not with ReadyForQuery. */
const endsWithResult = ({ endedBy, isFlushed, isSuspended }: Batch): boolean =>
  endedBy ? endedBy === 'next' : isFlushed === true && !isSuspended;

/** Makes calls of the messages of one connection. */
export class Batches {
  readonly #session: Session;
  readonly #sql = new SqlSession('postgres');
  readonly #prepared = new Map<string, Query>();
  readonly #portals = new Map<string, readonly Statement[]>();
  readonly #pending: Batch[] = [];
  #pipeline = new Pipeline();
  #isInTransaction = false;

  constructor(session: Session) {
    this.#session = session;
  }

  startup(call: OpenCall, options: string): void {
    this.#sql.configure(options.toLowerCase());
    this.#open(call).endedBy = 'startup';
    this.#pipeline = new Pipeline();
    this.#session.describe(call, () => housekeeping('postgres', 'connect'));
  }

  readonly parseOf = (name: string): string | undefined => this.#prepared.get(name)?.parse;

  /** The first byte of a message has arrived. If it starts another call, the open one ends here. */
  announce(type: string): void {
    const { tap } = this.#session;
    const last = this.#pending.at(-1);
    if (tap === undefined || last === undefined) return;
    if (last.endedBy) {
      if (!'PBQ'.includes(type)) return;
      tap.pauseBehind(last.call.trace);
      return;
    }
    if (!this.#startsCall(type, last)) return;
    const start = tap.requests.drop(1);
    this.#end(last, 'next');
    tap.pauseBehind(last.call.trace);
    // The server keeps its responses until a Flush or a Sync.
    if (tap.isPaused) tap.requests.add(message('H', ''));
    tap.requests.pass();
    tap.requests.add(start);
    this.#finishAnswered();
  }

  /** Tells whether the request goes on after this message. */
  request(type: string, body: string): boolean {
    const { tap } = this.#session;
    const last = this.#pending.at(-1);
    const isOpen = last !== undefined && !last.endedBy;
    if (!isOpen && 'HX'.includes(type)) return false;
    const batch = isOpen ? last : this.#open(this.#session.begin());
    if (type === 'S' && !isOpen && this.#commitsAtSync(batch)) this.#add(batch, this.#parse('commit'), 5);
    this.#read(batch, type, body);
    if ('QSF'.includes(type)) this.#end(batch, type);
    if (type === 'H') this.#flush(batch);
    if (batch.call.trace || type === 'H') tap?.requests.pass();
    if (type === 'H') this.#finishAnswered();
    return !batch.endedBy;
  }

  response(type: string, body: string): void {
    const [batch] = this.#pending;
    const responses = this.#session.tap?.responses;
    const { fails, isSplit } = batch?.call.trace ?? {};
    if (batch && fails && this.#hidesFailure(batch, type, body)) return;
    if (batch && isSplit && batch.endedBy === 'Q' && this.#hidesTransaction(batch, type, body)) return;
    if (batch) this.#follow(batch, type, body);
    this.#finishAnswered();
    // A notification ahead of a response is no part of it.
    if (type === 'A' && responses?.draftBytes === body.length + 5) responses.pass();
    // The caller has to see a request for its password or for the rows of a COPY, and each response that it needs for its next message.
    if (fails || !batch || !(batch.endedBy || endsWithResult(batch)) || 'RGW'.includes(type)) responses?.pass();
  }

  #open(call: OpenCall): Batch {
    const pipeline = this.#pipeline;
    const empty = { statements: [], results: [], ends: [], sql: '', values: '' };
    this.#pending.push({ call, pipeline, follows: pipeline.hasEarlierCall, stage: 'begin', ...empty });
    return this.#pending.at(-1)!;
  }

  /** A BEGIN or a setting ahead of a statement belongs to its call. The server ignores the Sync behind a COPY. */
  #startsCall(type: string, last: Batch): boolean {
    if (type === 'S') return this.#commitsAtSync(last) && !last.work?.statement.shape.startsWith('copy ');
    return 'PB'.includes(type) && last.work !== undefined && last.pipeline.hasRoom;
  }

  /** A Sync that commits the writes of several calls is a call too, as a COMMIT would be. */
  #commitsAtSync({ follows, pipeline }: Batch): boolean {
    return follows && pipeline.mayHaveWritten && !this.#sql.hasBegun;
  }

  /** After a Flush the caller may wait for the server, so the call is named by its statements so far. */
  #flush(batch: Batch): void {
    batch.pipeline.flush();
    if (batch.work === undefined) return;
    batch.isFlushed = true;
    this.#describe(batch);
  }

  #end(batch: Batch, endedBy: string): void {
    const { call, pipeline } = batch;
    batch.endedBy = endedBy;
    this.#session.identify(call, batch.sql.replace(/'[^']*'/g, ''), batch.values);
    this.#describe(batch);
    pipeline.hasEarlierCall = true;
    if (endedBy === 'next') return;
    this.#pipeline = new Pipeline();
    if (!pipeline.needsRollback) return;
    batch.awaitsRollback = true;
    call.trace!.fails = true;
    this.#session.tap!.requests.add(message('Q', 'rollback\0'));
  }

  #read(batch: Batch, type: string, body: string): void {
    const [one = '', two = ''] = 'QPBEC'.includes(type) ? body.split('\0', 2) : [];
    if (type === 'P') remember(this.#prepared, one, { parse: body, sql: clipped(two), statements: this.#parse(two) });
    if (type === 'P' || type === 'B') batch.leavesStatement = type === 'P' || two !== '';
    if (type === 'C') (one.startsWith('S') ? this.#prepared : this.#portals).delete(one.slice(1));
    if (type === 'E') this.#add(batch, this.#portals.get(one) ?? this.#parse('fetch'), one.length + 10);
    if (type === 'F') this.#add(batch, this.#parse('select fastpath()'), Number.POSITIVE_INFINITY);
    if (type === 'Q') {
      this.#add(batch, this.#parse(one), one.length + 6);
      batch.sql = batch.values = clipped(one);
    }
    if (type === 'B') {
      const { sql = '', statements = [unknownStatement] } = this.#prepared.get(two) ?? {};
      remember(this.#portals, one, statements);
      batch.sql = sql;
      // The names of portal and statement differ from connection to connection.
      batch.values = clipped(batch.values + body.slice(one.length + two.length));
    }
  }

  /** Without the tap less of a text is kept, and the write of a long WITH may lie in the rest. */
  #parse(sql: string): readonly Statement[] {
    const statements = parseSql(sql, 'postgres');
    const isClipped = !this.#session.tap && sql.length > MAX_TEXT - MAX_NAME;
    return isClipped && statements.at(-1)?.shape.startsWith('with ')
      ? [...statements.slice(0, -1), unknownStatement]
      : statements;
  }

  #add(batch: Batch, statements: readonly Statement[], messageBytes: number): void {
    batch.isFlushed = false;
    batch.isSuspended = false;
    for (const sent of statements) {
      const statement = this.#sql.send(sent);
      batch.pipeline.add(statement);
      if (batch.statements.length < MAX_BATCH) batch.statements.push(statement);
      const offset = Math.max(0, (this.#session.tap?.requests.draftBytes ?? 0) - messageBytes);
      if (doesWork(statement)) batch.work ??= { statement, offset, isolation: this.#sql.isolation };
      else if (statement.shape === 'release') batch.release ??= { statement, offset, isolation: this.#sql.isolation };
    }
  }

  #describe(batch: Batch): void {
    const { call, statements, endedBy, follows, pipeline } = batch;
    if (batch.leavesStatement && this.#session.tap) this.#session.tap.hasPrepared = true;
    const work = batch.work ?? batch.release;
    const isPreparing = statements.length === 0 && (endedBy === 'S' || endedBy === 'next');
    // Behind another call of a pipeline, the state of the transaction is not known yet.
    const commitsAlone = !this.#isInTransaction && this.#pending.length === 1 && (endedBy === 'Q' || endedBy === 'S');
    const canHoldCommit = commitsAlone && !follows && canSplit(statements, endedBy === 'Q');
    function fail(request: Buffer): Buffer {
      batch.failure = new Failure(work!, endedBy === 'Q' || endedBy === 'F');
      // A Sync that commits has no Execute ahead of it, and leaves no transaction open.
      pipeline.needsRollback ||= batch.failure.isOfCommit && request[0] !== SYNC;
      return batch.failure.rewrite(request);
    }
    this.#session.describe(
      call,
      () => (isPreparing ? housekeeping('postgres', 'prepare') : this.#sql.describe(statements)),
      {
        fail: work && fail,
        split: canHoldCommit ? (request) => split(request, statements, endedBy === 'Q') : undefined,
      },
    );
  }

  /** Replaces the error that the proxy has provoked. Tells whether the message answers the proxy alone. */
  #hidesFailure(batch: Batch, type: string, body: string): boolean {
    const { responses } = this.#session.tap!;
    batch.failure?.edit(responses, type, body);
    if (!batch.pipeline.hasFailed || !(type === 'C' || (type === 'Z' && batch.awaitsRollback))) return false;
    batch.awaitsRollback = false;
    responses.drop();
    return true;
  }

  /** The server completes the last statement of a simple query only once it has committed, and so does the proxy. */
  #hidesTransaction(batch: Batch, type: string, body: string): boolean {
    const { responses } = this.#session.tap!;
    const { stage, results, statements, completion } = batch;
    if (hasOwnTransaction(statements)) return this.#hidesSplit(batch, type, body);
    if (type === 'C' && stage === 'query') {
      if (results.length === statements.length - 1) batch.completion = responses.drop(body.length + 5);
      return false;
    }
    if (type !== 'C' && (type !== 'Z' || stage === 'commit')) return false;
    responses.drop(body.length + 5);
    if (type === 'Z') batch.stage = stage === 'begin' ? 'query' : 'commit';
    else if (completion) responses.add(completion);
    return true;
  }

  /** A text with its own COMMIT gets one ReadyForQuery too many. After an error that COMMIT rolls back, which the caller must not hear. */
  #hidesSplit(batch: Batch, type: string, body: string): boolean {
    const isHidden = batch.stage === 'commit' ? type === 'C' && batch.hasFailed === true : type === 'Z';
    if (!isHidden) return false;
    this.#session.tap!.responses.drop(body.length + 5);
    batch.stage = 'commit';
    return true;
  }

  #follow(batch: Batch, type: string, body: string): void {
    if (type === 'Z') this.#finish(batch, body);
    // PortalSuspended ends a statement of which the caller wants only some rows.
    if (!'CsE'.includes(type)) return;
    const { call, statements, results, ends } = batch;
    const code = type === 'E' ? codeIn(body) : undefined;
    if (code !== undefined && !batch.failure) batch.error ??= causes[code];
    if (code !== undefined) batch.errorMessage ??= messageIn(body);
    batch.isSuspended = type === 's';
    batch.pipeline.hasFailed ||= type === 'E';
    const statement = statements[ends.length];
    if (ends.length < MAX_BATCH) ends.push({ tag: type === 'E' ? null : body || 'SELECT', statement });
    if (type === 'E' || (body === 'ROLLBACK\0' && statement?.kind === 'commit')) batch.hasFailed = true;
    else if (!batch.hasFailed && results.length < MAX_BATCH) results.push({ rows: body.endsWith(' 0\0') ? 0 : null });
    const beforeCommit = statements.length - Number(hasOwnTransaction(statements));
    if (call.trace?.isSplit && (type === 'E' || results.length === beforeCommit))
      this.#session.tap?.hasRun(call.trace, type === 'E');
    // No ReadyForQuery follows the end of a session.
    if (batch.failure && code === codes.terminated) this.#finish(batch, 'I');
  }

  /** Ends the calls of a pipeline that have their result, or that the server skips. */
  #finishAnswered(): void {
    if (this.#session.tap === undefined) return;
    for (let [batch] = this.#pending; batch && endsWithResult(batch); [batch] = this.#pending) {
      const { pipeline, statements, ends } = batch;
      if (!pipeline.hasFailed && ends.length < statements.length) return;
      const kind = statements.at(-1)?.kind;
      pipeline.hasEarlierCall = true;
      this.#finish(batch, kind === 'commit' || kind === 'rollback' ? 'I' : 'T');
    }
  }

  #finish(batch: Batch, status: string): void {
    const { call, statements, results, ends, follows, error } = batch;
    const hasFailed = batch.hasFailed || batch.pipeline.hasFailed;
    this.#pending.shift();
    const isInTransaction = status !== 'I';
    this.#isInTransaction = isInTransaction;
    const result = this.#sql.settle(statements, results, {
      hasFailed,
      error,
      errorMessage: batch.errorMessage,
      isInTransaction,
    });
    if (!isInTransaction && this.#pending.length === 0) this.#sql.idle();
    this.#session.settle(
      call,
      // Statements may have followed a Flush.
      ({ shape }) => (statements.length > 1 ? { ...this.#sql.describe(statements), ...result, shape } : result),
      follows && result.isDurable ? 'write' : postgresPurpose(ends, status),
    );
  }
}
