import { statementsOf, writes } from '../sql/sql.ts';
import type { LoggedCall } from '../wire/call-log.ts';
import { clipped, type Grammar, MAX_SQL, MAX_TEXT } from '../wire/framer.ts';
import { opaque } from '../wire/opaque.ts';
import { postgresPurpose, type StatementEnd } from '../wire/response-loss.ts';
import type { Completed, Decoder, Session } from '../wire/session.ts';
import { PostgresTrace } from './trace.ts';

/** SSLRequest and GSSENCRequest, to which the server replies with one byte. */
const encryptionRequests = [80877103, 80877104];
const CANCEL_REQUEST = 80877102;
const MAX_STATEMENTS = 1_000;
/** Room for the name of a statement, which precedes its text. */
const MAX_NAME = 256;

const int32 = (text: string): number =>
  text.charCodeAt(0) * 2 ** 24 + ((text.charCodeAt(1) << 16) | (text.charCodeAt(2) << 8) | text.charCodeAt(3));

/** The frontend/backend protocol 3: a call ends with ReadyForQuery, and is a write where it has committed one. */
export function decoder(session: Session): Decoder {
  const { tap } = session;
  const trace = tap && new PostgresTrace(tap);
  const startup = session.begin(true);
  /** `writing` has a verdict for each statement of the call that has not ended yet. */
  const pending: { call: LoggedCall; writing: boolean[] }[] = [{ call: startup, writing: [] }];
  const completed: Completed[] = [];
  const statements = new Map<string, string>();
  const prepared = new Map<string, boolean>();
  let isNegotiating = false;
  /** During COPY FROM the server ignores the Sync behind the Execute, and the caller sends another. */
  let repeatsSync = false;
  let lastType = '';
  let encrypted: Decoder | undefined;

  function* requests(): Grammar {
    do {
      const body = yield int32(yield 4) - 4;
      isNegotiating = encryptionRequests.includes(int32(body));
      if (isNegotiating || int32(body) === CANCEL_REQUEST) tap?.requests.pass();
      else trace?.startup(body);
    } while (isNegotiating);
    for (;;) {
      const first = yield* message();
      // Passwords, the rows of a COPY and Terminate start no call.
      if (!(repeatsSync ? 'pdcfXHS' : 'pdcfXH').includes(first.type)) yield* query(first);
      repeatsSync &&= 'dcfH'.includes(first.type);
      tap?.requests.pass();
    }
  }

  function* query(first: Message): Grammar {
    const call = session.begin();
    const writing: boolean[] = [];
    pending.push({ call, writing });
    let [sql, values] = ['', ''];
    for (let { type, body } = first; ; { type, body } = yield* message()) {
      const [one = '', two = ''] = 'QPBEC'.includes(type) ? body.split('\0', 2) : [];
      lastType = type;
      trace?.request(type, one, two);
      if (type === 'Q') sql = values = clipped(one);
      if (type === 'P' && (statements.has(one) || statements.size < MAX_STATEMENTS)) statements.set(one, clipped(two));
      if (type === 'B') {
        // The names of portal and statement differ from connection to connection.
        sql = statements.get(two) ?? '';
        values = clipped(values + body.slice(one.length + two.length));
      }
      if ('QB'.includes(type)) writing.push(...verdictsOn(sql));
      if ('QSF'.includes(type)) break;
    }
    session.log.identify(call, sql.replace(/'[^']*'/g, ''), values);
  }

  function verdictsOn(sql: string): boolean[] {
    // The write of a long text may lie in the part that was not kept.
    const isClipped = sql.length > MAX_TEXT - MAX_NAME;
    return statementsOf(sql).map((statement, index, all) => {
      const [, name, body = ''] = /^PREPARE (\S+) .*?\bAS (.*)/.exec(statement) ?? [];
      if (name !== undefined && (prepared.has(name) || prepared.size < MAX_STATEMENTS))
        prepared.set(name, writes(body, prepared));
      return writes(statement, prepared) || (isClipped && index === all.length - 1 && statement.startsWith('WITH '));
    });
  }

  function* responses(): Grammar {
    for (const ends: StatementEnd[] = []; ; ) {
      const { type, body } = yield* message();
      if (trace?.response(type, body) === false) continue;
      if (type === 'G') repeatsSync = lastType === 'S';
      // PortalSuspended ends a statement of which the caller wants only some rows.
      if ('Cs'.includes(type)) ends.push({ tag: body || 'SELECT', writes: pending[0]?.writing.shift() });
      if (type === 'E') ends.push({ tag: null });
      if (type !== 'Z') continue;
      const purpose = postgresPurpose(ends.splice(0), body);
      const call = pending.shift()?.call;
      if (call) completed.push({ call, purpose: call.isSetup ? 'setup' : purpose });
    }
  }

  const plain = session.decoder(requests(), responses(), completed, MAX_SQL);
  return {
    fromCaller: (bytes) => (encrypted ?? plain).fromCaller(bytes),
    fromDependency(bytes) {
      if (encrypted || !isNegotiating) return (encrypted ?? plain).fromDependency(bytes);
      if (bytes.toString('latin1') !== 'N') {
        tap?.stop();
        tap?.sendRequests();
        encrypted = opaque(session);
        session.log.totals.protocol = 'tls';
        session.end(startup, 'ok');
      }
      session.respond(bytes, []);
    },
  };
}

interface Message {
  readonly type: string;
  readonly body: string;
}

function* message(): Grammar<Message> {
  const header = yield 5;
  return { type: header[0]!, body: yield int32(header.slice(1)) - 4 };
}
