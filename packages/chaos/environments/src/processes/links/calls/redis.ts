import { clipped, framer, type Grammar } from './framer.ts';
import { isSubscription, purposeOfCommand } from './redis-commands.ts';
import type { Completed, Decoder, Session } from './session.ts';

/** After these, replies no longer pair up with commands. */
const unpaired = /^(MONITOR|P?SYNC|CLIENT REPLY (OFF|SKIP))\b/i;

interface Command extends Completed {
  readonly name: string;
  /** A subscription gets one confirmation for each channel, and no reply. */
  confirmationsLeft: number;
}

/** RESP 2 and 3: each command is a call, also in a pipeline. */
export function redis(session: Session): Decoder {
  const pending: Command[] = [];
  const completed: Completed[] = [];
  /** RESP 2 sends messages as plain arrays while either count is above zero. */
  const subscriptions = { plain: 0, sharded: 0 };

  function* commands(): Grammar {
    for (let hasQueuedWrite = false; ; ) {
      const { first, text } = yield* value();
      if (unpaired.test(text)) return;
      const [name = '', key = ''] = text.toUpperCase().split(' ', 2);
      const purpose: Completed['purpose'] = name === 'EXEC' && !hasQueuedWrite ? 'read' : purposeOfCommand(name, key);
      hasQueuedWrite = name !== 'MULTI' && (hasQueuedWrite || purpose === 'write');
      const call = session.begin(purpose === 'setup');
      session.log.identify(call, `${name} ${key}`, text);
      pending.push({ call, purpose, name, confirmationsLeft: Number(first.slice(1)) - 1 });
    }
  }

  function* replies(): Grammar {
    for (;;) {
      const reply = yield* value();
      const command = endsCommand(reply) ? pending.shift() : undefined;
      if (command?.name === 'RESET') Object.assign(subscriptions, { plain: 0, sharded: 0 });
      if (command !== undefined) completed.push(reply.first === '+QUEUED' ? { ...command, purpose: 'setup' } : command);
    }
  }

  function endsCommand({ first, last, text }: Value): boolean {
    if (!/^[*>]/.test(first)) return !first.startsWith('|');
    const [next] = pending;
    const kind = text.split(' ', 1)[0]!.toUpperCase();
    const confirmsNext = isSubscription(kind) && next?.name === kind;
    if (first.startsWith('*')) {
      const isSubscribed = subscriptions.plain + subscriptions.sharded > 0;
      if (!confirmsNext && (!isSubscribed || kind === 'PONG')) return true;
      if (isSubscription(kind)) subscriptions[/^S(S|UN)/.test(kind) ? 'sharded' : 'plain'] = Number(last.slice(1));
    }
    return confirmsNext && --next.confirmationsLeft <= 0;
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

/** One value of any depth: its first and last line, and its strings in a row. */
interface Value {
  readonly first: string;
  readonly last: string;
  readonly text: string;
}

function* value(): Grammar<Value> {
  let [first, last, text] = ['', '', ''];
  for (let left = 1; left > 0; left -= 1) {
    last = yield 'line';
    const size = Number(last.slice(1));
    // An attribute within a value precedes an element, and is none itself.
    if (first !== '' && last.startsWith('|')) left += 1;
    first ||= last;
    if (/^[*~>]\d/.test(last)) left += size;
    else if (/^[%|]\d/.test(last)) left += 2 * size;
    else if (/^[$=!]\d/.test(last)) text = clipped(`${text}${(yield size + 2).trimEnd()} `);
  }
  return { first, last, text };
}
