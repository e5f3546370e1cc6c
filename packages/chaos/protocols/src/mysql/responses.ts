import type { StatementResult } from '../sql/session.ts';
import type { Grammar } from '../wire/framer.ts';
import type { TappedConnection, Trace } from '../wire/tapped-connection.ts';
import { type Capabilities, Fields, MAX_PAYLOAD, type Packet, packet } from './packets.ts';

export const statusFlags = {
  inTransaction: 0x1,
  autocommit: 0x2,
  moreResults: 0x8,
  hasCursor: 0x40,
  noBackslashEscapes: 0x200,
};
const MAX_RESULTS = 100_000;

/** The form of a response, which only its command tells. */
export type Form = 'login' | 'results' | 'rows' | 'prepared' | 'text';

export interface Response {
  readonly results: StatementResult[];
  /** The last flags that it had. An error has none. */
  status?: number;
  errorCode?: number;
  errorMessage?: string;
  prepared?: { readonly id: number; readonly parameters: number };
}

const isError = ({ body }: Packet) => body[0] === '\xff';
/** A row may start with the same byte, but only before a value of 16 MB. */
const isEof = ({ body, length }: Packet) => body[0] === '\xfe' && length < MAX_PAYLOAD;

/** MariaDB reports progress as an error with the code 65535, anywhere in a response. */
export function* serverPacket(): Grammar<Packet> {
  for (;;) {
    const next = yield* packet();
    if (!next.body.startsWith('\xff\xff\xff')) return next;
  }
}

/**
 * @param onPrompt called where the server waits for the caller, in the middle of the response
 * @param onStatus called after each packet with status flags, with their distance from its end
 */
export function* responseTo(
  form: Form,
  first: Packet,
  { deprecatesEof }: Capabilities,
  onPrompt: () => void,
  onStatus?: (bytesFromEnd: number) => void,
): Grammar<Response> {
  const response: Response = { results: [] };

  /** Takes an OK, EOF or ERR packet, and tells whether another result follows. */
  function end(last: Packet, found?: number | null): boolean {
    const fields = new Fields(last.body, 1);
    if (isError(last)) {
      response.errorCode = fields.int(2);
      // A marker and the SQLSTATE come first.
      response.errorMessage = last.body.slice(fields.at + 6);
      return false;
    }
    // EOF has a count of warnings before its flags, and OK has the affected rows and the last id.
    const [affected = 0] = last.length === 5 ? [0, fields.int(2)] : [fields.count(), fields.count()];
    onStatus?.(last.length - fields.at);
    response.status = fields.int(2);
    const hasCommitted = !(response.status & statusFlags.inTransaction);
    const rows = found === undefined ? affected : found === 0 && response.status & statusFlags.hasCursor ? null : found;
    if (response.results.length < MAX_RESULTS) response.results.push({ rows, hasCommitted });
    return (response.status & statusFlags.moreResults) !== 0;
  }

  function* rows(start: Packet): Grammar<boolean> {
    let [next, count] = [start, 0];
    for (; !isError(next) && !isEof(next); count += 1) next = yield* serverPacket();
    return end(next, count);
  }

  function* result(start: Packet): Grammar<boolean> {
    if (start.body[0] === '\0' || isError(start) || isEof(start)) return end(start);
    if (start.body[0] === '\xfb') {
      onPrompt();
      return true;
    }
    const fields = new Fields(start.body);
    const columns = fields.count();
    // A zero behind the count says that the caller has the definitions of the columns already.
    if (start.body[fields.at] !== '\0') yield* skip(columns);
    if (!deprecatesEof) {
      const eof = yield* serverPacket();
      if (isError(eof) || new Fields(eof.body, 3).int(2) & statusFlags.hasCursor) return end(eof, null);
      onStatus?.(2);
    }
    return yield* rows(yield* serverPacket());
  }

  let next = first;
  if (isError(first)) end(first);
  else if (form === 'rows') yield* rows(first);
  else if (form === 'results') while (yield* result(next)) next = yield* serverPacket();
  else if (form === 'login') {
    for (; next.body[0] !== '\0' && !isError(next); next = yield* packet()) onPrompt();
    end(next);
  } else if (form === 'prepared') {
    const fields = new Fields(first.body, 1);
    const [id, columns, parameters] = [fields.int(4), fields.int(2), fields.int(2)];
    response.prepared = { id, parameters };
    for (const count of [parameters, columns]) {
      if (count > 0 && first.body[12] !== '\0') yield* skip(deprecatesEof ? count : count + 1);
    }
  }
  return response;
}

/** Continues after the OK of the proxy's BEGIN. The caller gets the statement's response as under autocommit, or the commit's error. */
export function* splitResponse(tap: TappedConnection, trace: Trace, capabilities: Capabilities): Grammar<Response> {
  const hideTransaction = (bytesFromEnd: number): void =>
    tap.responses.rewrite((draft) => {
      draft[draft.length - bytesFromEnd]! &= ~statusFlags.inTransaction;
      return draft;
    });
  tap.responses.drop();
  const response = yield* responseTo('results', yield* serverPacket(), capabilities, () => {}, hideTransaction);
  const bytes = tap.responses.drop();
  tap.hasRun(trace, response.errorCode !== undefined);
  const commit = yield* responseTo('results', yield* serverPacket(), capabilities, () => {});
  if (commit.errorCode !== undefined) return commit;
  tap.responses.rewrite(() => bytes);
  return { ...response, status: commit.status! };
}

function* skip(packets: number): Grammar {
  for (let left = packets; left > 0; left -= 1) yield* packet();
}
