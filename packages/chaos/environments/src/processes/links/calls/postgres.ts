import type { LoggedCall } from './call-log.ts';
import { clipped, framer, type Grammar } from './framer.ts';
import { opaque } from './opaque.ts';
import type { Completed, Decoder, Session } from './session.ts';

/** SSLRequest and GSSENCRequest, to which the server replies with one byte. */
const encryptionRequests = [80877103, 80877104];
const writeTags = /^(INSERT|UPDATE|DELETE|MERGE|COPY|CALL|COMMIT)/;
const MAX_STATEMENTS = 1_000;

const int32 = (text: string): number => Buffer.from(text.padEnd(4), 'latin1').readUInt32BE();

/** The frontend/backend protocol 3: a call ends with ReadyForQuery, and is a write where it has committed one. */
export function postgres(session: Session): Decoder {
  const startup = session.begin(true);
  const pending: LoggedCall[] = [startup];
  const completed: Completed[] = [];
  const statements = new Map<string, string>();
  let isNegotiating = false;
  let encrypted: Decoder | undefined;

  function* requests(): Grammar {
    do {
      isNegotiating = encryptionRequests.includes(int32(yield int32(yield 4) - 4));
    } while (isNegotiating);
    for (;;) {
      const first = yield* message();
      // Passwords, the rows of a COPY and Terminate start no call.
      if (!'pdcfX'.includes(first.type)) yield* query(first);
    }
  }

  function* query(first: Message): Grammar {
    const call = session.begin();
    pending.push(call);
    let [sql, values] = ['', ''];
    for (let { type, body } = first; ; { type, body } = yield* message()) {
      const [one = '', two = ''] = body.split('\0', 2);
      if (type === 'Q') sql = values = one;
      if (type === 'P' && (statements.has(one) || statements.size < MAX_STATEMENTS)) statements.set(one, two);
      if (type === 'B') {
        // The names of portal and statement differ from connection to connection.
        sql = statements.get(two) ?? '';
        values = clipped(values + body.slice(one.length + two.length));
      }
      if ('QSF'.includes(type)) break;
    }
    session.log.identify(call, sql.replace(/'[^']*'/g, ''), values);
  }

  function* responses(): Grammar {
    for (let hasWritten = false; ; ) {
      const { type, body } = yield* message();
      hasWritten ||= type === 'C' && writeTags.test(body);
      if (type !== 'Z') continue;
      const call = pending.shift();
      const isCommitted = hasWritten && body === 'I';
      if (call) completed.push({ call, purpose: call.isSetup ? 'setup' : isCommitted ? 'write' : 'read' });
      hasWritten = false;
    }
  }

  const [parseRequests, parseResponses] = [framer(requests()), framer(responses())];
  return {
    fromCaller(bytes) {
      if (encrypted) return encrypted.fromCaller(bytes);
      parseRequests(bytes);
      session.wire.toDependency(bytes);
    },
    fromDependency(bytes) {
      if (encrypted) return encrypted.fromDependency(bytes);
      if (!isNegotiating) {
        parseResponses(bytes);
      } else if (bytes.toString('latin1') !== 'N') {
        encrypted = opaque(session);
        session.log.totals.protocol = 'tls';
        session.end(startup, 'ok');
      }
      session.respond(bytes, completed.splice(0));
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
