import type { TracedCall } from '@qflow/core';
import { doesWork, SqlSession } from '../sql/session.ts';
import type { Statement } from '../sql/statement.ts';
import { clipped, type Grammar, MAX_SQL, MAX_TEXT } from '../wire/framer.ts';
import { opaque } from '../wire/opaque.ts';
import type { Decoder, OpenCall, Session } from '../wire/session.ts';
import { housekeeping } from '../wire/tapped-connection.ts';
import { type Command, Commands, withTypes } from './commands.ts';
import { lockNamesOf } from './locks.ts';
import { type Capabilities, encode, MAX_PAYLOAD, negotiated, type Packet, packet, queryOf } from './packets.ts';
import { MysqlRepairer } from './repairer.ts';
import { type Response, responseTo, serverPacket, splitResponse, statusFlags } from './responses.ts';

const causes: Partial<Record<number, TracedCall['error']>> = {
  1213: 'deadlock',
  // "Record has changed since last read", under `innodb_snapshot_isolation`, which is MariaDB's default since 11.6.2.
  1020: 'serialization',
  1062: 'duplicate',
  1146: 'missing-table',
};
/** The payloads of ERR 1213 and ERR 1317. */
const deadlock = '\xff\xbd\x04#40001Deadlock found when trying to get lock; try restarting transaction';
const interrupted = '\xff\x25\x05#70100Query execution was interrupted';
/** COM_BINLOG_DUMP and COM_BINLOG_DUMP_GTID start a stream without end. */
const replication = ['\x12', '\x1e'];

/** The links whose caller asks for the outcome of its last statement, which a COMMIT of the proxy would reset. */
const usesDiagnostics = new WeakSet<object>();

interface Pending {
  readonly command: Command;
  readonly statements: readonly Statement[];
  readonly call: OpenCall;
  /** The packet that takes the place of the responses to the proxy's own commands, and how many those are. */
  failure?: { readonly error: Buffer; responses: number };
}

/** The client/server protocol of MySQL and MariaDB: each command with a response is a call, and a write where it has committed one. */
export function decoder(session: Session): Decoder {
  const { tap } = session;
  const [sql, commands] = [new SqlSession('mysql'), new Commands()];
  const login: Pending = { command: { form: 'login' }, statements: [], call: session.begin(true) };
  const pending = [login];
  let greeting = '';
  let capabilities: Capabilities = { deprecatesEof: false, hasAttributes: false };
  let status = 0;
  /** A BEGIN of the proxy would release these locks. */
  let hasTableLocks = false;
  let isUploading = false;
  let unreadable: Decoder | undefined;
  const presentDialect = () => (status & statusFlags.noBackslashEscapes ? 'mysql-verbatim' : 'mysql');
  if (tap)
    tap.openRepairer = (connection) =>
      new MysqlRepairer(connection, {
        capabilities,
        dialect: presentDialect(),
        isAutocommitOff: (status & statusFlags.autocommit) === 0,
        executedBy: commands.executedBy,
        onKeptBack(prepared) {
          prepared.unsent = prepared.typed;
          tap.keepsRequests = true;
        },
      });

  function* requests(): Grammar {
    const { body } = yield* packet();
    capabilities = negotiated(greeting, body);
    if (capabilities.opaque) {
      unreadable = opaque(session, capabilities.opaque);
      session.log.totals.protocol = capabilities.opaque;
      session.end(login.call, 'ok');
      // The rest of this read passes. A return would end the tap.
      for (; ; yield 1) tap?.requests.pass();
    }
    session.describe(login.call, () => housekeeping('mysql', 'connect'));
    for (;;) {
      const next = yield* packet();
      // The sequence numbers of a long file wrap around to zero, and an empty packet ends it.
      if (isUploading) isUploading = next.length > 0;
      else if (next.sequence === 0 && replication.includes(next.body.charAt(0))) return;
      else if (next.sequence === 0) send(next);
      tap?.requests.pass();
    }
  }

  function send(request: Packet): void {
    const dialect = presentDialect();
    const command = commands.read(request.body, capabilities, dialect);
    if (command === undefined) return;
    const { name, prepared, values = '' } = command;
    const statements = (command.statements ?? []).map((statement) => sql.send(statement));
    const description = name ? housekeeping('mysql', name) : sql.describe(statements);
    const sent: Pending = { command, statements, call: session.begin(name !== undefined) };
    pending.push(sent);
    session.identify(sent.call, description.shape, clipped(values));
    if (prepared?.unsent && tap?.requests.isWhole) {
      tap.requests.rewrite((bytes) => withTypes(bytes, prepared, capabilities));
      prepared.unsent = undefined;
    }
    const { shape } = description;
    if (/\block tables?\b|^unlock tables?$/.test(shape)) hasTableLocks = !shape.startsWith('unlock');
    if (/\brow_count \(|^show warnings|^get diagnostics/.test(shape)) usesDiagnostics.add(session.log);
    session.describe(
      sent.call,
      () =>
        shape.includes('get_lock(')
          ? { lockNames: lockNamesOf(command, request.body, capabilities, dialect), ...description }
          : description,
      { fail: (bytes) => fail(sent, request, bytes), split: canSplit(sent) ? split : undefined },
    );
    if (prepared) prepared.hasLongData = false;
    if (prepared && tap) tap.hasPrepared = true;
  }

  const query = (text: string): string => queryOf(text, capabilities);

  function canSplit({ statements, command }: Pending): boolean {
    const commitsAlone =
      pending.length === 1 &&
      (status & (statusFlags.inTransaction | statusFlags.autocommit)) === statusFlags.autocommit;
    const wouldNotice = hasTableLocks || command.opensCursor || usesDiagnostics.has(session.log);
    return commitsAlone && !wouldNotice && statements.length === 1 && statements[0]!.isPlainWrite === true;
  }

  const split = (request: Buffer) => ({
    run: Buffer.concat([encode(query('start transaction')), request]),
    commit: encode(query('commit and no chain no release')),
  });

  /** DDL would have committed before it waits, and under LOCK TABLES a session has all its locks already. */
  const mayDeadlock = ({ kind, countsRows, changes }: Statement): boolean =>
    kind === 'write' && (countsRows || changes[0]?.verb === 'call') && !hasTableLocks;

  /**
   * The victim of a deadlock loses its whole transaction. A commit waits for no row, but for a backup, and is rolled back if it is
   * interrupted there. Any other interrupted statement leaves its transaction open.
   */
  function fail(sent: Pending, { body, length }: Packet, bytes: Buffer): Buffer {
    const { prepared } = sent.command;
    const first = sent.statements.find(doesWork);
    const isDeadlock = first !== undefined && mayDeadlock(first);
    const own = [query(isDeadlock || first?.kind === 'commit' ? 'rollback' : 'do 0')];
    // COM_STMT_RESET drops the values that came ahead of the execution.
    if (prepared?.hasLongData) own.unshift(`\x1a${body.slice(1, 5)}`);
    if (prepared && tap) {
      prepared.unsent = bytes.toString('latin1', 4, MAX_TEXT);
      tap.keepsRequests = true;
    }
    const error = encode(isDeadlock ? deadlock : interrupted, 1 + Math.floor(length / MAX_PAYLOAD));
    sent.failure = { error, responses: own.length };
    return Buffer.concat(own.map((payload) => encode(payload)));
  }

  function* responses(): Grammar {
    greeting = (yield* packet()).body;
    for (;;) {
      tap?.responses.pass();
      const first = yield* serverPacket();
      const [next] = pending;
      // A server that closes an idle connection says why.
      if (next === undefined) continue;
      if (tap && next.call.trace?.isSplit) {
        const response = yield* splitResponse(tap, next.call.trace, capabilities);
        finish(pending.shift()!, response);
        continue;
      }
      const { failure } = next;
      const form = failure ? 'results' : next.command.form;
      const response = yield* responseTo(form, first, capabilities, () => {
        isUploading = form === 'results';
        tap?.responses.pass();
      });
      if (failure) tap?.responses.rewrite(() => (--failure.responses > 0 ? Buffer.alloc(0) : failure.error));
      if (!failure?.responses) finish(pending.shift()!, response);
    }
  }

  function finish({ command, statements, call, failure }: Pending, response: Response): void {
    status = response.status ?? status;
    const error = causes[response.errorCode ?? 0];
    const repairer = tap?.server.repairer instanceof MysqlRepairer ? tap.server.repairer : undefined;
    // An error has no flags, and both of these conflicts roll the whole transaction back.
    const isConflict = error === 'deadlock' || error === 'serialization';
    if (isConflict || repairer?.hidesTransaction) status &= ~statusFlags.inTransaction;
    if (command.prepared && response.prepared) commands.confirm(command.prepared, response.prepared);
    const isInTransaction = (status & statusFlags.inTransaction) !== 0;
    const hasFailed = failure !== undefined || response.errorCode !== undefined;
    const result = sql.settle(statements, failure ? [] : response.results, {
      hasFailed,
      isInTransaction,
      error,
      errorMessage: response.errorMessage,
    });
    if (!isInTransaction && pending.length === 0) sql.idle();
    session.settle(call, () => result, result.isDurable ? 'write' : 'read');
    if (pending.length === 0) repairer?.afterResponse(hasFailed);
  }

  const plain = session.decoder(requests(), responses(), MAX_SQL);
  return {
    fromCaller: (bytes) => (unreadable ?? plain).fromCaller(bytes),
    fromDependency: (bytes) => (unreadable ?? plain).fromDependency(bytes),
  };
}

/** MySQL greets nobody until it is ready. Then all clients come at once, and the late ones get ERR 1040 in place of the greeting. */
export function* whileStarting(reply: (bytes: Buffer) => void): Grammar {
  reply(encode('\xff\x10\x04Too many connections'));
  yield 0;
}
