import { connect, type Socket } from 'node:net';
import { type Reply, repliesIn } from './replies.ts';

/** What came of commands that were sent at most once. */
export type Sent =
  | { readonly came: 'answer'; readonly replies: readonly Reply[] }
  /** Nobody took the connection: the commands surely did nothing. */
  | { readonly came: 'refusal'; readonly why: string }
  /** They may have arrived, and may still be carried out. */
  | { readonly came: 'silence'; readonly why: string };

/** The connections of one client: those that are idle are used again. */
export interface Connections {
  /** Sends commands, all at once, and waits for all replies. Never rejects. */
  send(endpoint: string, commands: readonly (readonly string[])[], withinMs: number): Promise<Sent>;
  close(): void;
}

export function connections(): Connections {
  const idle = new Map<string, Socket[]>();
  const forget = (endpoint: string, socket: Socket): void => {
    idle.set(endpoint, idle.get(endpoint)?.filter((one) => one !== socket) ?? []);
    socket.destroy();
  };

  function takeIdle(endpoint: string): Socket | undefined {
    const socket = idle.get(endpoint)?.pop();
    return socket && leave(socket);
  }

  /** Whatever happens to it while nobody asks anything, it is used no more. */
  function keep(endpoint: string, socket: Socket): void {
    for (const event of heard.slice(1)) {
      socket.on(event, () => forget(endpoint, socket));
    }
    idle.set(endpoint, [...(idle.get(endpoint) ?? []), socket]);
  }

  return {
    send(endpoint, commands, withinMs) {
      const { hostname, port } = new URL(endpoint);
      const known = takeIdle(endpoint);
      const socket = known ?? connect({ host: hostname, port: Number(port), noDelay: true });
      let isConnected = known !== undefined;
      let said = Buffer.alloc(0);
      return new Promise((resolve) => {
        const over = (sent: Sent): void => {
          clearTimeout(limit);
          leave(socket);
          if (sent.came === 'answer') keep(endpoint, socket);
          else socket.on('error', () => undefined).destroy();
          resolve(sent);
        };
        const broken = (why: string): void => over({ came: isConnected ? 'silence' : 'refusal', why });
        // A connection that was never made may be, as long as somebody waits for it; nobody does after this.
        const limit = setTimeout(() => broken(`no answer within ${withinMs} ms`), withinMs);
        const write = (): void => void socket.write(commands.map(encoded).join(''));
        socket.on('connect', () => {
          isConnected = true;
          write();
        });
        socket.on('error', (error: NodeJS.ErrnoException) => broken(error.code ?? error.message));
        socket.on('close', () => broken('the connection was closed'));
        socket.on('data', (part) => {
          said = Buffer.concat([said, part]);
          try {
            const replies = repliesIn(said, commands.length);
            if (replies !== undefined) over({ came: 'answer', replies });
          } catch (thrown) {
            broken((thrown as Error).message);
          }
        });
        if (known !== undefined) write();
      });
    },
    close() {
      for (const [endpoint, sockets] of idle) {
        for (const socket of sockets) forget(endpoint, socket);
      }
    },
  };
}

const heard = ['connect', 'error', 'close', 'data'];

/** Hears no more of it; what Node.js itself listens to stays. */
function leave(socket: Socket): Socket {
  for (const event of heard) {
    socket.removeAllListeners(event);
  }
  return socket;
}

const encoded = (words: readonly string[]): string =>
  `*${words.length}\r\n${words.map((word) => `$${Buffer.byteLength(word)}\r\n${word}\r\n`).join('')}`;
