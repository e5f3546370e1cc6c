import { RepairedSession } from '../sql/repaired-session.ts';
import type { RepairedConnection, Repairer } from '../wire/repairer.ts';
import { WholeMessages } from '../wire/whole-messages.ts';
import { message } from './messages.ts';

/** Names the proxy's own statement and portal, so that the caller's unnamed ones last. */
const OWN = 'qflow_repair';
const SYNC = message('S', '');
const TERMINATE = message('X', '');

const messages = () => new WholeMessages(5, (header) => 1 + header.readUInt32BE(1));

/** The responses up to one ReadyForQuery. */
interface Exchange {
  /** `ready`: the Sync is the proxy's, and the messages ahead of it are the caller's. */
  readonly hides: 'nothing' | 'ready' | 'all';
  readonly hidesTransaction?: boolean;
}

/**
 * A statement that the caller has prepared is never changed, since it would outlast the repair. The proxy prepares a changed copy
 * under its own name, and points the caller's Bind there.
 */
export class PostgresRepairer implements Repairer {
  readonly #connection: RepairedConnection;
  readonly #session: RepairedSession;
  readonly #earlierParseOf: (name: string) => string | undefined;
  readonly #parses = new Map<string, string>();
  readonly #requests = messages();
  readonly #responses = messages();
  readonly #exchanges: Exchange[] = [];
  /** The caller has sent messages without their Sync. */
  #isInBatch = false;
  #hasFailed = false;

  /** @param earlierParseOf the body of the Parse of a statement that was prepared before the repair */
  constructor(connection: RepairedConnection, earlierParseOf: (name: string) => string | undefined) {
    this.#connection = connection;
    this.#session = new RepairedSession(connection, 'postgres');
    this.#earlierParseOf = earlierParseOf;
  }

  get hidesTransaction(): boolean {
    return this.#session.hidesTransaction;
  }

  get isWaiting(): boolean {
    return this.#exchanges.some(({ hides }) => hides !== 'nothing');
  }

  get isIdle(): boolean {
    return !this.isWaiting && !this.#isInBatch && this.#requests.isEmpty && this.#responses.isEmpty;
  }

  requests(bytes: Buffer): Buffer {
    return Buffer.concat(this.#requests.add(bytes).flatMap((one) => this.#request(one)));
  }

  responses(bytes: Buffer): Buffer {
    return Buffer.concat(this.#responses.add(bytes).flatMap((one) => this.#response(one)));
  }

  readonly isGoodbye = (bytes: Buffer): boolean => bytes.equals(TERMINATE);

  setGuest(isGuest: boolean): void {
    this.#session.setGuest(isGuest);
  }

  endTransaction(how: 'commit' | 'rollback'): void {
    if (this.#isCallerDone) this.#sendOwn(this.#session.end(how));
  }

  get #isCallerDone(): boolean {
    return !this.#isInBatch && this.#exchanges.every(({ hides }) => hides === 'all');
  }

  #request(bytes: Buffer): readonly Buffer[] {
    const type = bytes.toString('latin1', 0, 1);
    const sent = this.#rewritten(type, bytes.toString('latin1', 5)) ?? [bytes];
    if ('QSF'.includes(type))
      this.#exchanges.push({ hides: 'nothing', hidesTransaction: this.#session.hidesTransaction });
    this.#isInBatch = 'PBDE'.includes(type) || (this.#isInBatch && !'QSF'.includes(type));
    return sent;
  }

  #rewritten(type: string, body: string): readonly Buffer[] | undefined {
    const [one = '', two = ''] = body.split('\0', 2);
    if (type === 'P') this.#parses.set(one, body);
    // A caller that closes its connection after each request has not failed.
    if (type === 'X') return [...this.#own(this.#session.end('commit')), TERMINATE];
    if (type === 'Q') {
      const { own, sql } = this.#session.send(one);
      return [...this.#own(own), message('Q', `${sql}\0`)];
    }
    return type === 'B' ? this.#bound(one, two, body.slice(one.length + two.length + 2)) : undefined;
  }

  #bound(portal: string, name: string, values: string): readonly Buffer[] | undefined {
    const parse = this.#parses.get(name) ?? this.#earlierParseOf(name);
    if (parse === undefined) return undefined;
    const [, text = ''] = parse.split('\0', 2);
    const { own, sql } = this.#session.send(text);
    const types = parse.slice(name.length + text.length + 2);
    return [
      ...this.#own(own),
      ...(sql === text ? [] : this.#hidden(prepared(sql, types))),
      message('B', `${portal}\0${sql === text ? name : OWN}\0${values}`),
    ];
  }

  #own(statements: readonly string[]): readonly Buffer[] {
    return statements.flatMap((sql) => this.#hidden(executed(sql)));
  }

  #hidden(own: readonly Buffer[]): readonly Buffer[] {
    const ofBatch = this.#isInBatch ? [SYNC] : [];
    if (this.#isInBatch) this.#exchanges.push({ hides: 'ready' });
    this.#isInBatch = false;
    this.#exchanges.push({ hides: 'all' });
    return [...ofBatch, ...own, SYNC];
  }

  #sendOwn(statements: readonly string[]): void {
    if (statements.length > 0) this.#connection.toServer(Buffer.concat(this.#own(statements)));
  }

  #response(bytes: Buffer): readonly Buffer[] {
    const type = bytes.toString('latin1', 0, 1);
    const { hides = 'nothing', hidesTransaction } = this.#exchanges[0] ?? {};
    // A notification and a changed setting may come at any time.
    if (type !== 'Z' && hides === 'all') return 'AS'.includes(type) ? [bytes] : [];
    this.#hasFailed ||= type === 'E';
    if (type !== 'Z') return [bytes];
    this.#exchanges.shift();
    if (hides !== 'nothing') return [];
    if (this.#isCallerDone) {
      this.#sendOwn(this.#session.afterResponse(this.#hasFailed));
      this.#hasFailed = false;
    }
    return [hidesTransaction ? message('Z', 'I') : bytes];
  }
}

const prepared = (sql: string, types = '\0\0'): readonly Buffer[] => [
  message('C', `S${OWN}\0`),
  message('P', `${OWN}\0${sql}\0${types}`),
];

const executed = (sql: string): readonly Buffer[] => [
  ...prepared(sql),
  message('C', `P${OWN}\0`),
  message('B', `${OWN}\0${OWN}\0${'\0'.repeat(6)}`),
  message('E', `${OWN}\0${'\0'.repeat(4)}`),
];
