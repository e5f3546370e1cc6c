import { type Grammar, MAX_TEXT } from '../wire/framer.ts';
import { opaque } from '../wire/opaque.ts';
import type { Decoder, OpenCall, Session } from '../wire/session.ts';
import { housekeeping } from '../wire/tapped-connection.ts';
import { isPositive, opensSession, reply, type Verb, verbOf } from './grammar.ts';
import { Mail, sending } from './mail.ts';

const TRY_LATER = 451;
const refusal = Buffer.from(`${TRY_LATER} 4.3.0 Temporary failure injected by qflow-chaos\r\n`);
const MAX_PENDING = 10_000;
const endsMail: readonly Verb[] = ['MAIL', 'RSET', 'EHLO', 'HELO', 'QUIT'];

/** A command that awaits its reply. */
interface Pending {
  readonly mail?: Mail;
  onReply(code: number): void;
}

/**
 * SMTP with pipelining and chunking. A mail is one call, and each other command is housekeeping.
 * The offer of STARTTLS passes: a client that requires TLS would fail without it, and nothing tells such a client in time.
 */
export class Smtp implements Decoder {
  readonly #session: Session;
  readonly #pending: Pending[] = [];
  #decoder: Decoder;
  /** The mail that the caller's next command may continue. */
  #mail: Mail | undefined;
  #isInContent = false;
  #hasCallerSpoken = false;

  constructor(session: Session) {
    this.#session = session;
    this.#decoder = session.decoder(this.#requests(), this.#responses());
    const greeting = session.begin(true);
    this.#pending.push({ onReply: () => session.complete(greeting, 'setup') });
  }

  fromCaller(bytes: Buffer): void {
    if (!this.#hasCallerSpoken && !opensSession(bytes)) this.#giveUp('unknown');
    this.#hasCallerSpoken = true;
    this.#decoder.fromCaller(bytes);
    if (!this.#pending[0]?.mail?.isRefused) return;
    this.#injectErrors();
    this.#session.respond(this.#session.tap!.takeResponses(), []);
  }

  fromDependency(bytes: Buffer): void {
    this.#decoder.fromDependency(bytes);
  }

  *#requests(): Grammar {
    const { tap } = this.#session;
    while (this.#pending.length < MAX_PENDING) {
      const line = yield 'line';
      if (this.#isInContent) this.#content(this.#mail!, line);
      else yield* this.#command(line);
      tap?.requests.pass();
      if (tap) tap.keepsRequests = this.#mail?.isRefused === true;
    }
  }

  *#command(line: string): Grammar {
    const verb = verbOf(line);
    if (endsMail.includes(verb)) this.#abandon();
    const mail = this.#mail;
    if (verb === 'MAIL') this.#begin();
    else if (verb === 'BDAT') yield* this.#chunk(mail, line);
    else if (verb === 'DATA' && mail) this.#data(mail);
    else if (verb === 'RCPT' && mail) this.#send(mail, (code) => isPositive(code) && mail.addRecipient(line));
    else this.#keepHouse(verb);
  }

  #keepHouse(shape: Verb): void {
    const call = this.#session.begin(true);
    this.#session.describe(call, () => housekeeping('smtp', shape));
    this.#pending.push({ onReply: (code) => this.#endHousekeeping(call, shape, code) });
  }

  #endHousekeeping(call: OpenCall, shape: Verb, code: number): void {
    this.#session.settle(call, () => ({ outcome: isPositive(code) ? 'ok' : 'error' }), 'setup');
    if (shape === 'STARTTLS' && code === 220) this.#giveUp('tls');
  }

  #begin(): void {
    const mail = new Mail(this.#session.begin());
    this.#mail = mail;
    this.#session.describe(mail.call, () => sending, { fail: () => Buffer.alloc(0) });
    this.#send(mail, (code) => isPositive(code) || this.#end(mail, code));
  }

  #data(mail: Mail): void {
    this.#isInContent = !mail.isRefused;
    this.#send(mail, (code) => {
      if (isPositive(code)) return;
      this.#isInContent = false;
      this.#end(mail, code);
    });
  }

  #content(mail: Mail, line: string): void {
    if (line === '.') this.#sendLast(mail);
    else mail.addContent(`${line}\n`);
  }

  /** The bytes of a chunk follow its command at once, even where the server will refuse them (RFC 3030). */
  *#chunk(mail: Mail | undefined, line: string): Grammar {
    const [, size = 0, last] = /^BDAT (\d{1,15})( LAST)?$/i.exec(line) ?? [];
    for (let left = Number(size); left > 0; left -= MAX_TEXT) {
      this.#forward(mail);
      const text = yield Math.min(left, MAX_TEXT);
      mail?.addContent(text);
    }
    if (mail === undefined) this.#keepHouse('BDAT');
    else if (last) this.#sendLast(mail);
    else this.#send(mail, (code) => isPositive(code) || this.#end(mail, code));
  }

  #sendLast(mail: Mail): void {
    [this.#mail, this.#isInContent, mail.isSent] = [undefined, false, true];
    this.#session.identify(mail.call, sending.shape, `${mail.write.target}\n${mail.identity}`);
    this.#send(mail, (code) => this.#end(mail, code));
  }

  #send(mail: Mail, onReply: Pending['onReply']): void {
    this.#forward(mail);
    this.#pending.push({ mail, onReply });
  }

  #forward(mail: Mail | undefined): void {
    if (mail?.isRefused) this.#session.tap?.requests.drop();
    else this.#session.tap?.requests.pass();
  }

  /** The caller gives its mail up, as after the rejection of all recipients. */
  #abandon(): void {
    if (this.#mail) this.#end(this.#mail);
    this.#mail = undefined;
  }

  #end(mail: Mail, code = 0): void {
    if (mail.hasEnded) return;
    mail.hasEnded = true;
    if (isPositive(code)) {
      this.#session.settle(mail.call, () => ({ outcome: 'ok', isDurable: true, http: mail.write }), 'write');
    } else {
      this.#session.settle(mail.call, () => ({ outcome: 'error' }));
      // The log counts failures of the server. In SMTP those are 4xx, while 5xx blames the mail.
      this.#session.end(mail.call, code >= 400 && code < 500 ? 'error' : 'ok');
    }
  }

  *#responses(): Grammar {
    for (;;) {
      const { code } = yield* reply();
      this.#onReply(code);
      this.#injectErrors();
    }
  }

  #onReply(code: number): void {
    const { mail, onReply } = this.#pending.shift() ?? {};
    onReply?.(code);
    // The caller needs the early replies to go on. Once it has sent all, they can wait with the last one.
    if (!mail?.isSent || mail.hasEnded) this.#session.tap?.responses.pass();
  }

  /** Replies keep the order of their commands, so an injected one waits for those before it. */
  #injectErrors(): void {
    while (this.#pending[0]?.mail?.isRefused) {
      this.#session.tap?.responses.add(refusal);
      this.#onReply(TRY_LATER);
    }
  }

  #giveUp(protocol: 'tls' | 'unknown'): void {
    this.#decoder = opaque(this.#session, protocol);
    this.#session.log.totals.protocol = protocol;
  }
}

export function* whileStarting(send: (bytes: Buffer) => void): Grammar {
  send(Buffer.from('421 4.3.2 Service not available\r\n'));
  yield 0;
}
