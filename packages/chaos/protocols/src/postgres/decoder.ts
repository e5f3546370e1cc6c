import { type Grammar, MAX_SQL } from '../wire/framer.ts';
import { opaque } from '../wire/opaque.ts';
import type { Decoder, Session } from '../wire/session.ts';
import { utf8 } from '../wire/shape.ts';
import { Batches } from './batches.ts';
import { PostgresRepairer } from './repairer.ts';

/** SSLRequest and GSSENCRequest, to which the server replies with one byte. */
const encryptionRequests = [80877103, 80877104];
const CANCEL_REQUEST = 80877102;

const int32 = (text: string): number =>
  text.charCodeAt(0) * 2 ** 24 + ((text.charCodeAt(1) << 16) | (text.charCodeAt(2) << 8) | text.charCodeAt(3));

/** A StartupMessage has its version, and then names and values in turn. The database defaults to the user. */
function databaseIn(startup: string): string | undefined {
  const words = utf8(startup.slice(4)).split('\0');
  const option = (name: string) => words.find((_, at) => at % 2 === 1 && words[at - 1] === name);
  return option('database') || option('user');
}

/** The frontend/backend protocol 3: a call ends with ReadyForQuery or with its statement in a pipeline, and is a write where it has committed one. */
export function decoder(session: Session): Decoder {
  const { tap } = session;
  const batches = new Batches(session);
  const startup = session.begin(true);
  let isNegotiating = false;
  /** During COPY FROM the server ignores the Sync behind the Execute, and the caller sends another. */
  let repeatsSync = false;
  let lastType = '';
  let encrypted: Decoder | undefined;
  if (tap) tap.openRepairer = (connection) => new PostgresRepairer(connection, batches.parseOf);

  function* requests(): Grammar {
    do {
      const body = yield int32(yield 4) - 4;
      isNegotiating = encryptionRequests.includes(int32(body));
      if (isNegotiating || int32(body) === CANCEL_REQUEST) tap?.requests.pass();
      else {
        if (tap) tap.database = databaseIn(body);
        batches.startup(startup, body);
      }
    } while (isNegotiating);
    for (;;) {
      const first = yield* request();
      // Passwords, the rows of a COPY and Terminate start no call.
      if (!(repeatsSync ? 'pdcfXHS' : 'pdcfXH').includes(first.type)) yield* query(first);
      repeatsSync &&= 'dcfH'.includes(first.type);
      tap?.requests.pass();
    }
  }

  function* query(first: Message): Grammar {
    let next = first;
    for (lastType = ''; batches.request(next.type, next.body);) next = yield* request();
    lastType = next.type;
  }

  /** Its type comes alone, since that may end the call before it. */
  function* request(): Grammar<Message> {
    const type = yield 1;
    batches.announce(type);
    return { type, body: yield int32(yield 4) - 4 };
  }

  function* responses(): Grammar {
    for (;;) {
      const { type, body } = yield* message();
      if (type === 'G') repeatsSync = lastType === 'S';
      batches.response(type, body);
    }
  }

  const plain = session.decoder(requests(), responses(), MAX_SQL);
  return {
    fromCaller: (bytes) => (encrypted ?? plain).fromCaller(bytes),
    fromDependency(bytes) {
      if (encrypted || !isNegotiating) return (encrypted ?? plain).fromDependency(bytes);
      if (bytes.toString('latin1') !== 'N') {
        tap?.requests.pass();
        tap?.sendRequests();
        encrypted = opaque(session, 'tls');
        session.log.totals.protocol = 'tls';
        session.end(startup, 'ok');
      }
      session.respond(bytes, []);
    },
  };
}

export function* whileStarting(reply: (bytes: Buffer) => void): Grammar {
  while (encryptionRequests.includes(int32(yield int32(yield 4) - 4))) reply(Buffer.from('N'));
  const error = Buffer.from('E\0\0\0\0SFATAL\0VFATAL\0C57P03\0Mthe database system is starting up\0\0');
  error.writeInt32BE(error.length - 1, 1);
  reply(error);
}

interface Message {
  readonly type: string;
  readonly body: string;
}

function* message(): Grammar<Message> {
  const header = yield 5;
  return { type: header[0]!, body: yield int32(header.slice(1)) - 4 };
}
