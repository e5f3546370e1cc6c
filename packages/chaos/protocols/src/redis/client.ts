import { once } from 'node:events';
import { connect } from 'node:net';
import { framer, type Grammar } from '../wire/framer.ts';

/** A value of RESP 2. Strings are Latin-1, so they keep every byte. */
export type Reply = string | number | null | Error | readonly Reply[];
export type Command = readonly string[];

function* reply(): Grammar<Reply> {
  const line = yield 'line';
  const [type, rest] = [line[0], line.slice(1)];
  if (type === '+') return rest;
  if (type === ':') return Number(rest);
  if (type === '-') return new Error(rest.slice(0, 200));
  if (rest === '-1') return null;
  if (type === '$') return (yield Number(rest) + 2).slice(0, -2);
  if (type !== '*') throw new SyntaxError(`no reply of Redis begins with "${line.slice(0, 40)}"`);
  const items: Reply[] = [];
  while (items.length < Number(rest)) items.push(yield* reply());
  return items;
}

export const encode = (words: Command): string =>
  `*${words.length}\r\n${words.map((word) => `$${word.length}\r\n${word}\r\n`).join('')}`;

export type RedisClient = Awaited<ReturnType<typeof connectToRedis>>;

/** A connection that sends pipelines. It never connects again, and so never repeats a command. */
export async function connectToRedis(host: string, port: number, timeoutMs?: number) {
  // An attempt that the caller has given up on must not keep the process alive.
  const socket = connect({ host, port, noDelay: true }).unref();
  const pending: { readonly count: number; readonly replies: Reply[]; end(): void }[] = [];
  function* replies(): Grammar {
    for (;;) {
      const next = yield* reply();
      const [first] = pending;
      // A server at its limit of clients sends an error unasked.
      if (first === undefined) socket.destroy();
      else if (first.replies.push(next) === first.count) pending.shift()!.end();
    }
  }
  const receive = framer(replies(), { maxText: Number.POSITIVE_INFINITY });
  socket
    .on('data', (bytes: Buffer) => {
      try {
        receive(bytes);
      } catch (thrown) {
        socket.destroy(thrown as Error);
      }
    })
    .on('end', () => socket.destroy())
    .on('error', () => undefined)
    .on('close', () => {
      for (const { end } of pending.splice(0)) end();
    });
  await once(socket, 'connect');

  return {
    socket,
    async send(commands: readonly Command[]): Promise<readonly Reply[]> {
      const replies: Reply[] = [];
      if (commands.length > 0 && !socket.destroyed) {
        const timer =
          timeoutMs && setTimeout(() => socket.destroy(new Error('the server does not respond')), timeoutMs);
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
