import { clipped, framer, type Grammar } from './framer.ts';
import type { Completed, Decoder, Session } from './session.ts';

const setup = /^(AUTH|CLIENT|COMMAND|HELLO|INFO|PING|QUIT|SELECT)$/;
/** Any other command may write. */
const reads = /^(H?M?GET|HGETALL|H?EXISTS|P?TTL|[HLX]LEN|[LXZ]RANGE|[SZ]CARD|SMEMBERS|SISMEMBER|ZSCORE|MULTI|WATCH)$/;
/** After these, replies no longer pair up with commands. */
const unpaired = /^([PS]?SUBSCRIBE|MONITOR|P?SYNC|CLIENT REPLY)\b/i;

/** RESP 2 and 3: each command is a call, also in a pipeline. */
export function redis(session: Session): Decoder {
  const pending: Completed[] = [];
  const completed: Completed[] = [];

  function* commands(): Grammar {
    for (;;) {
      const { text } = yield* value();
      if (unpaired.test(text)) return;
      const [name = '', key = ''] = text.toUpperCase().split(' ', 2);
      const purpose = setup.test(name) ? 'setup' : reads.test(name) ? 'read' : 'write';
      const call = session.begin(purpose === 'setup');
      session.log.identify(call, `${name} ${key}`, text);
      pending.push({ call, purpose });
    }
  }

  function* replies(): Grammar {
    for (;;) {
      const { first } = yield* value();
      const isOutOfBand = /^[>|]/.test(first);
      const command = isOutOfBand ? undefined : pending.shift();
      if (command !== undefined) completed.push(first === '+QUEUED' ? { ...command, purpose: 'setup' } : command);
    }
  }

  const [parseCommands, parseReplies] = [framer(commands()), framer(replies())];
  return {
    fromCaller(bytes) {
      parseCommands(bytes);
      session.wire.toDependency(bytes);
    },
    fromDependency(bytes) {
      parseReplies(bytes);
      session.respond(bytes, completed.splice(0));
    },
  };
}

/** One value of any depth: its first line, and its strings in a row. */
function* value(): Grammar<{ readonly first: string; readonly text: string }> {
  let first = '';
  let text = '';
  for (let left = 1; left > 0; left -= 1) {
    const line = yield 'line';
    const size = Number(line.slice(1));
    first ||= line;
    if (/^[*~>]\d/.test(line)) left += size;
    else if (/^[%|]\d/.test(line)) left += 2 * size;
    else if (/^[$=!]\d/.test(line)) text = clipped(`${text}${(yield size + 2).trimEnd()} `);
  }
  return { first, text };
}
