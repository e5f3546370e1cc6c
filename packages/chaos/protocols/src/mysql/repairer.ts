import { RepairedSession } from '../sql/repaired-session.ts';
import type { Statement } from '../sql/statement.ts';
import type { Dialect } from '../sql/tokens.ts';
import type { RepairedConnection, Repairer } from '../wire/repairer.ts';
import { WholeMessages } from '../wire/whole-messages.ts';
import { codes } from './commands.ts';
import { type Capabilities, encode, MAX_PAYLOAD, queryOf, queryText } from './packets.ts';

const packets = () => new WholeMessages(4, (header) => 4 + header.readUIntLE(0, 3));

/** The facts that the decoder has learnt about the connection. */
interface Known {
  readonly capabilities: Capabilities;
  readonly dialect: Dialect;
  readonly isAutocommitOff: boolean;
  /** Those of the prepared statement that this command executes. */
  executedBy(body: string): readonly Statement[];
}

/**
 * A prepared statement may begin or end a transaction, but gets no lock, since its changed text would outlast the repair.
 * Each statement of the proxy gets one packet as its response.
 */
export class MysqlRepairer implements Repairer {
  readonly #session: RepairedSession;
  readonly #connection: RepairedConnection;
  readonly #known: Known;
  readonly #requests = packets();
  readonly #responses = packets();
  #hiddenPackets = 0;

  constructor(connection: RepairedConnection, known: Known) {
    this.#session = new RepairedSession(connection, known.dialect, known.isAutocommitOff);
    this.#connection = connection;
    this.#known = known;
  }

  get hidesTransaction(): boolean {
    return this.#session.hidesTransaction;
  }

  get isWaiting(): boolean {
    return this.#hiddenPackets > 0;
  }

  get isIdle(): boolean {
    return !this.isWaiting && this.#requests.isEmpty && this.#responses.isEmpty;
  }

  requests(bytes: Buffer): Buffer {
    return Buffer.concat(this.#requests.add(bytes).flatMap((packet) => this.#request(packet)));
  }

  responses(bytes: Buffer): Buffer {
    const all = this.#responses.add(bytes);
    const hidden = Math.min(all.length, this.#hiddenPackets);
    this.#hiddenPackets -= hidden;
    return Buffer.concat(all.slice(hidden));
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
    const own = this.#known.executedBy(body).flatMap((statement) => {
      const before = this.#session.before(statement);
      this.#session.follow(statement);
      return before;
    });
    return [...this.#own(own), packet];
  }

  #own(statements: readonly string[]): readonly Buffer[] {
    this.#hiddenPackets += statements.length;
    return statements.map((sql) => encode(queryOf(sql, this.#known.capabilities)));
  }

  #sendOwn(statements: readonly string[]): void {
    if (statements.length > 0) this.#connection.toServer(Buffer.concat(this.#own(statements)));
  }
}
