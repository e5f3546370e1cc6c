import { clipped, type Grammar } from '../wire/framer.ts';
import type { Completed, Decoder, Session } from '../wire/session.ts';
import { isSubscription, purposeOfCommand } from './commands.ts';
import { type OnReply, redisTrace } from './trace.ts';

/** After these, replies no longer pair up with commands. */
const unpaired = /^(MONITOR|P?SYNC|CLIENT REPLY (OFF|SKIP))\b/i;
/** The most words of a command that the tap reads, and the most characters of each. */
const MAX_WORDS = 1_000;
const MAX_WORD = 256;

interface Command extends Completed {
  readonly name: string;
  readonly onReply: OnReply | undefined;
  /** A subscription gets one confirmation for each channel, and no reply. */
  confirmationsLeft: number;
}

/** RESP 2 and 3: each command is a call, also in a pipeline. */
export function decoder(session: Session): Decoder {
  const trace = session.tap && redisTrace(session);
  const pending: Command[] = [];
  /** RESP 2 sends messages as plain arrays while either count is above zero. */
  const subscriptions = { plain: 0, sharded: 0 };

  function* commands(): Grammar {
    for (let hasQueuedWrite = false; ;) {
      const words: string[] = [];
      const { first, text } = yield* value(trace && words);
      // The server does not reply to an empty command.
      if (first === '' || first === '*0') {
        session.tap?.requests.pass();
        continue;
      }
      if (unpaired.test(text)) return;
      const [name = '', key = ''] = text.toUpperCase().split(' ', 2);
      const purpose: Completed['purpose'] = name === 'EXEC' && !hasQueuedWrite ? 'read' : purposeOfCommand(name, key);
      hasQueuedWrite = name !== 'MULTI' && (hasQueuedWrite || purpose === 'write');
      const call = session.begin(purpose === 'setup');
      session.identify(call, `${name} ${key}`, text);
      const onReply = trace?.(call, first.startsWith('*') ? words : first.split(' ', 1));
      pending.push({ call, purpose, name, onReply, confirmationsLeft: Number(first.slice(1)) - 1 });
    }
  }

  function* replies(): Grammar {
    for (;;) {
      const reply = yield* value();
      const command = endsCommand(reply) ? pending.shift() : undefined;
      if (command)
        session.settle(
          command.call,
          () => command.onReply!(reply.first, reply.isBlank),
          reply.first === '+QUEUED' ? 'setup' : command.purpose,
        );
      // An attribute belongs to the reply that follows it.
      if (!reply.first.startsWith('|')) session.tap?.responses.pass();
      if (command?.name === 'RESET') Object.assign(subscriptions, { plain: 0, sharded: 0 });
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

  return session.decoder(commands(), replies());
}

/** One value of any depth: its first and last line, and its strings in a row. */
interface Value {
  readonly first: string;
  readonly last: string;
  readonly text: string;
  /** It has only nils, zeros and empty lists. The cursors "0" and "0-0" count as zeros in a list. */
  readonly isBlank: boolean;
}

/** @param words takes its strings one by one */
export function* value(words?: string[]): Grammar<Value> {
  let [first, last, text] = ['', '', ''];
  let isBlank = true;
  for (let left = 1; left > 0; left -= 1) {
    last = yield 'line';
    const size = Number(last.slice(1));
    // An attribute within a value precedes an element, and is none itself.
    if (first !== '' && last.startsWith('|')) left += 1;
    first ||= last;
    if (/^[*~>]\d/.test(last)) left += size;
    else if (/^[%|]\d/.test(last)) left += 2 * size;
    else if (/^[$=!]\d/.test(last)) {
      const word = yield size + 2;
      isBlank &&= text === '' && /^\*[23]$/.test(first) && /^0(-0)?\r\n$/.test(word);
      text = clipped(`${text}${word.trimEnd()} `);
      if (words && words.length < MAX_WORDS) words.push(word.slice(0, Math.min(size, MAX_WORD)));
    } else isBlank &&= /^([$*]-1|_|:0|#f)$/.test(last);
  }
  return { first, last, text, isBlank };
}
