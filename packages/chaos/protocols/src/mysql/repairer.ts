import { withRowLock } from '../sql/locking.ts';
import { RepairedSession } from '../sql/repaired-session.ts';
import type { Dialect } from '../sql/tokens.ts';
import type { RepairedConnection, Repairer } from '../wire/repairer.ts';
import { WholeMessages } from '../wire/whole-messages.ts';
import { codes, type Prepared, withTypes } from './commands.ts';
import { type Capabilities, encode, Fields, MAX_PAYLOAD, queryOf, queryText } from './packets.ts';

/** Among the flags of an execution. */
const CURSORS = 0x7;

const packets = () => new WholeMessages(4, (header) => 4 + header.readUIntLE(0, 3));

/** The facts that the decoder has learnt about the connection. */
interface Known {
  readonly capabilities: Capabilities;
  readonly dialect: Dialect;
  readonly isAutocommitOff: boolean;
  executedBy(body: string): Prepared | undefined;
  /** The server has not got an execution of it, and so lacks the types that came with that. */
  onKeptBack(prepared: Prepared): void;
}

/**
 * The text of a prepared statement outlasts a repair. So for a lock, the proxy prepares a copy with FOR UPDATE, executes that in its place,
 * and closes it. Each other statement of the proxy gets one packet as its response.
 */
export class MysqlRepairer implements Repairer {
  readonly #session: RepairedSession;
  readonly #connection: RepairedConnection;
  readonly #known: Known;
  readonly #requests = packets();
  readonly #responses = packets();
  #hiddenPackets = 0;
  /** The execution that waits for the id of its copy. */
  #execution: Buffer | undefined;

  constructor(connection: RepairedConnection, known: Known) {
    this.#session = new RepairedSession(connection, known.dialect, known.isAutocommitOff);
    this.#connection = connection;
    this.#known = known;
  }

  get hidesTransaction(): boolean {
    return this.#session.hidesTransaction;
  }

  get isWaiting(): boolean {
    return this.#hiddenPackets > 0 || this.#execution !== undefined;
  }

  get isIdle(): boolean {
    return !this.isWaiting && this.#requests.isEmpty && this.#responses.isEmpty;
  }

  requests(bytes: Buffer): Buffer {
    return Buffer.concat(this.#requests.add(bytes).flatMap((packet) => this.#request(packet)));
  }

  responses(bytes: Buffer): Buffer {
    return Buffer.concat(
      this.#responses.add(bytes).filter((packet) => {
        if (this.#hiddenPackets > 0) this.#hiddenPackets -= 1;
        else if (this.#execution !== undefined) this.#executeCopy(this.#execution, packet);
        else return true;
        return false;
      }),
    );
  }

  readonly isGoodbye = (bytes: Buffer): boolean => bytes[4] === codes.quit;

  setGuest(isGuest: boolean): void {
    this.#session.setGuest(isGuest);
  }

  endTransaction(how: 'commit' | 'rollback'): void {
    this.#sendOwn(this.#session.end(how));
  }

  /** The decoder has read the responses to all commands of the caller. */
  afterResponse(hasFailed: boolean): void {
    this.#sendOwn(this.#session.afterResponse(hasFailed));
  }

  #request(packet: Buffer): readonly Buffer[] {
    const body = packet.toString('latin1', 4);
    const startsCommand = packet[3] === 0 && body.length < MAX_PAYLOAD;
    if (!startsCommand) return [packet];
    // A caller that closes its connection after each request has not failed.
    if (packet[4] === codes.quit) return [...this.#own(this.#session.end('commit')), packet];
    if (packet[4] === codes.query) {
      const text = queryText(body, this.#known.capabilities);
      const { own, sql } = this.#session.send(text);
      return [...this.#own(own), encode(body.slice(0, body.length - text.length) + sql)];
    }
    const prepared = this.#known.executedBy(body);
    const own = (prepared?.statements ?? []).flatMap((statement) => {
      const before = this.#session.before(statement);
      this.#session.follow(statement);
      return before;
    });
    return [...this.#own(own), (prepared && this.#prepareCopy(prepared, packet)) ?? packet];
  }

  /** Undefined where that statement gets no lock. A cursor and values that came ahead belong to the original. */
  #prepareCopy(prepared: Prepared, execution: Buffer): Buffer | undefined {
    const { sql, statements, typed } = prepared;
    const isLocked = this.#connection.repair()?.locks.includes(statements[0]?.shape ?? '');
    if (!isLocked || sql === undefined || prepared.hasLongData || (execution[9]! & CURSORS) !== 0) return undefined;
    this.#execution = withTypes(execution, { ...prepared, unsent: typed }, this.#known.capabilities);
    this.#known.onKeptBack(prepared);
    return encode(String.fromCharCode(codes.prepare) + withRowLock(sql, this.#known.dialect));
  }

  /** @param response the first packet for the copy. The definitions of its parameters and its columns follow. */
  #executeCopy(execution: Buffer, response: Buffer): void {
    this.#execution = undefined;
    if (response[4] !== 0) {
      this.#connection.toServer(execution);
      return;
    }
    const fields = new Fields(response.toString('latin1', 4), 1);
    const id = fields.text(4);
    for (const count of [fields.int(2), fields.int(2)])
      this.#hiddenPackets += count + Number(count > 0 && !this.#known.capabilities.deprecatesEof);
    const ofCopy = Buffer.from(execution);
    ofCopy.write(id, 5, 'latin1');
    this.#connection.toServer(Buffer.concat([ofCopy, encode(String.fromCharCode(codes.close) + id)]));
  }

  #own(statements: readonly string[]): readonly Buffer[] {
    this.#hiddenPackets += statements.length;
    return statements.map((sql) => encode(queryOf(sql, this.#known.capabilities)));
  }

  #sendOwn(statements: readonly string[]): void {
    if (statements.length > 0) this.#connection.toServer(Buffer.concat(this.#own(statements)));
  }
}
