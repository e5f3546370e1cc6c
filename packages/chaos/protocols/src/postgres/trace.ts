import { doesWork, remember, SqlSession, type StatementResult } from '../sql/session.ts';
import { parseSql, type Statement, unknownStatement } from '../sql/statement.ts';
import { housekeeping, type TappedConnection, type Trace } from '../wire/tapped-connection.ts';

/** The name of no portal and no statement. Executing it aborts the transaction, and explains itself in the server's log. */
const missing = 'error injected by qflow-chaos';
const MAX_BATCH = 100_000;

/** The messages up to a Sync, or one simple query. */
interface Batch {
  readonly statements: Statement[];
  readonly results: StatementResult[];
  trace?: Trace;
  /** The type of the message that has ended the request. */
  endedBy?: string;
  /** The first statement that does work, and the place of its Execute in the draft of the request. */
  work?: { readonly statement: Statement; readonly offset: number; readonly isolation: string };
  hasFailed?: true;
  /** The proxy's own ROLLBACK follows it, and has not been answered yet. */
  awaitsRollback?: boolean;
}

/** Makes calls of the messages that the decoder of PostgreSQL finds. */
export class PostgresTrace {
  readonly #tap: TappedConnection;
  readonly #sql = new SqlSession('postgres');
  readonly #prepared = new Map<string, readonly Statement[]>();
  readonly #portals = new Map<string, readonly Statement[]>();
  readonly #pending: Batch[] = [];

  constructor(tap: TappedConnection) {
    this.#tap = tap;
  }

  startup(options: string): void {
    this.#sql.configure(options.toLowerCase());
    const trace = this.#tap.begin(housekeeping('postgres', 'connect'));
    this.#pending.push({ statements: [], results: [], trace, endedBy: 'startup' });
  }

  /** @param one the first two strings of the message */
  request(type: string, one: string, two: string): void {
    if (this.#pending.length === 0 || this.#pending.at(-1)!.endedBy)
      this.#pending.push({ statements: [], results: [] });
    const batch = this.#pending.at(-1)!;
    if (type === 'P') remember(this.#prepared, one, parseSql(two, 'postgres'));
    if (type === 'B') remember(this.#portals, one, this.#prepared.get(two) ?? [unknownStatement]);
    if (type === 'C') (one.startsWith('S') ? this.#prepared : this.#portals).delete(one.slice(1));
    if (type === 'E') this.#add(batch, this.#portals.get(one) ?? parseSql('fetch', 'postgres'), one.length + 10);
    if (type === 'Q') this.#add(batch, parseSql(one, 'postgres'), one.length + 6);
    if (type === 'F') this.#add(batch, parseSql('select fastpath()', 'postgres'), Number.POSITIVE_INFINITY);
    if ('QSF'.includes(type)) batch.endedBy = type;

    // After a Flush the caller may wait for the server, so the call is named by its statements so far.
    if (batch.endedBy || (type === 'H' && batch.work)) batch.trace ??= this.#begin(batch);
    if (batch.endedBy && batch.trace?.fails && batch.work?.statement.kind === 'commit') {
      batch.awaitsRollback = true;
      this.#tap.requests.add(message('Q', 'rollback\0'));
    }
    if (batch.trace || type === 'H') this.#tap.requests.pass();
  }

  /** Returns false for a message that answers the proxy, and not the caller. */
  response(type: string, body: string): boolean {
    const [batch] = this.#pending;
    const { responses } = this.#tap;
    const fails = batch?.trace?.fails;
    if (fails && batch.hasFailed && (type === 'C' || (type === 'Z' && batch.awaitsRollback))) {
      batch.awaitsRollback = false;
      responses.rewrite(() => Buffer.alloc(0));
      return false;
    }
    if (fails && type === 'E' && !batch.hasFailed) responses.rewrite(() => errorFor(batch));
    if (batch) this.#follow(batch, type, body);
    // A notification ahead of a response is no part of it.
    if (type === 'A' && responses.draftBytes === body.length + 5) responses.pass();
    // The caller has to see a request for its password or for the rows of a COPY, and the responses to a Flush.
    if (fails || !batch?.endedBy || 'RGW'.includes(type)) responses.pass();
    return true;
  }

  #add(batch: Batch, statements: readonly Statement[], messageBytes: number): void {
    for (const sent of statements) {
      const statement = this.#sql.send(sent);
      if (batch.statements.length < MAX_BATCH) batch.statements.push(statement);
      const offset = Math.max(0, this.#tap.requests.draftBytes - messageBytes);
      if (doesWork(statement)) batch.work ??= { statement, offset, isolation: this.#sql.isolation };
    }
  }

  /** Parse and Bind still reach the server, as before a real error, so the caller's cache of statements stays right. */
  #begin({ statements, endedBy, work }: Batch): Trace {
    const isPreparing = statements.length === 0 && endedBy === 'S';
    return this.#tap.begin(
      isPreparing ? housekeeping('postgres', 'prepare') : this.#sql.describe(statements),
      (request) => {
        if (endedBy === 'Q' || endedBy === 'F') {
          const before = request[0] === 0x51 ? request.toString('latin1', 5, 5 + (work?.statement.index ?? 0)) : '';
          return message('Q', `${before}execute "${missing}"\0`);
        }
        const at = work?.offset ?? 0;
        return Buffer.concat([request.subarray(0, at), message('E', `${missing}\0\0\0\0\0`), request.subarray(at)]);
      },
    );
  }

  #follow(batch: Batch, type: string, body: string): void {
    const { statements, results, trace } = batch;
    const isRolledBack = type === 'C' && body === 'ROLLBACK\0' && statements[results.length]?.kind === 'commit';
    if (type === 'E' || isRolledBack) batch.hasFailed = true;
    else if ('Cs'.includes(type) && !batch.hasFailed && results.length < MAX_BATCH) {
      results.push({ rows: body.endsWith(' 0\0') ? 0 : null });
    }
    if (type !== 'Z') return;
    this.#pending.shift();
    const isInTransaction = body !== 'I';
    const result = this.#sql.settle(statements, results, { hasFailed: batch.hasFailed ?? false, isInTransaction });
    if (!isInTransaction && this.#pending.length === 0) this.#sql.idle();
    // Statements may have followed a Flush.
    const all = statements.length > 1 && this.#sql.describe(statements);
    if (trace) this.#tap.end(trace, all ? { ...all, ...result, shape: trace.call.shape } : result);
  }
}

function errorFor({ work }: Batch): Buffer {
  const changes = work?.statement.kind === 'write' || work?.statement.kind === 'commit';
  const [code, text] =
    work?.isolation === 'serializable' || (work?.isolation === 'repeatable' && changes)
      ? ['40001', 'could not serialize access due to concurrent update']
      : changes
        ? ['40P01', 'deadlock detected']
        : ['57014', 'canceling statement due to statement timeout'];
  return message('E', `SERROR\0VERROR\0C${code}\0M${text}\0DInjected by qflow-chaos.\0\0`);
}

function message(type: string, body: string): Buffer {
  const bytes = Buffer.from(`${type}\0\0\0\0${body}`, 'latin1');
  bytes.writeUInt32BE(bytes.length - 1, 1);
  return bytes;
}
