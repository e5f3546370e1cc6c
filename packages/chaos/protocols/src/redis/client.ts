import { once } from 'node:events';
import { connect } from 'node:net';
import { QUERY_TIMEOUT_MS } from '../state/store.ts';
import { framer, type Grammar } from '../wire/framer.ts';

/** A value of RESP 2. Strings are Latin-1, so they keep every byte. */
export type Reply = string | number | null | Error | readonly Reply[];
export type Command = readonly string[];

function* reply(): Grammar<Reply> {
  const line = yield 'line';
  const [type, rest] = [line[0], line.slice(1)];
  if (type === '+') return rest;
  if (type === ':') return Number(rest);
  if (rest === '-1') return null;
  if (type === '$') return (yield Number(rest) + 2).slice(0, -2);
  if (type !== '*') return new Error(rest.slice(0, 200));
  const items: Reply[] = [];
  while (items.length < Number(rest)) items.push(yield* reply());
  return items;
}

export const encode = (words: Command): string =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

/** A connection that sends pipelines. */
export async function connectTo(host: string, port: number) {
  const socket = connect({ host, port, noDelay: true }).unref();
  const pending: { readonly count: number; readonly replies: Reply[]; end(): void }[] = [];
  function* replies(): Grammar {
    for (;;) {
      const next = yield* reply();
      const [first] = pending;
      if (first && first.replies.push(next) === first.count) pending.shift()!.end();
    }
  }
  socket.on('data', framer(replies(), { maxText: Number.POSITIVE_INFINITY }));
  socket
    .on('error', () => undefined)
    .on('close', () => {
      for (const { end } of pending.splice(0)) end();
    });
  await once(socket, 'connect');

  return {
    async send(commands: readonly Command[]): Promise<readonly Reply[]> {
      const replies: Reply[] = [];
      if (commands.length > 0 && !socket.destroyed) {
        const timer = setTimeout(() => socket.destroy(new Error('the server does not respond')), QUERY_TIMEOUT_MS);
        socket.write(commands.map(encode).join(''), 'latin1');
        await new Promise<void>((end) => pending.push({ count: commands.length, replies, end }));
        clearTimeout(timer);
      }
      if (replies.length < commands.length) throw socket.errored ?? new Error('the connection was closed');
      return replies;
    },
    close: async (): Promise<void> => void socket.destroy(),
  };
}
