import type { Socket } from 'node:net';
import { Transform } from 'node:stream';
import type { TLSSocket } from 'node:tls';
import { framer, type Grammar } from '../wire/framer.ts';
import { Outbox } from '../wire/outbox.ts';
import { reply, verbOf } from './grammar.ts';

export const IMPLICIT_TLS_PORT = 465;

/** Ends the caller's TLS, from the first byte or from STARTTLS on. The service speaks plain SMTP, whatever it offers. */
export function relay(
  caller: Socket,
  service: Socket,
  port: number,
  secure: (plain: Socket) => Promise<TLSSocket>,
): void {
  let isSecure = false;
  let awaitsCapabilities = false;

  const commands = edited(function* (outbox) {
    // TLS starts before the first mail, whose content may look like commands.
    for (let verb = verbOf(yield 'line'); verb !== 'MAIL'; verb = verbOf(yield 'line')) {
      awaitsCapabilities ||= verb === 'EHLO';
      if (verb === 'STARTTLS' && !isSecure) {
        outbox.drop();
        caller.unpipe(commands);
        replies.unpipe(caller);
        caller.write('220 2.0.0 Ready to start TLS\r\n');
        startTls();
      }
      outbox.pass();
    }
  });

  const replies = edited(function* (outbox) {
    for (; ; outbox.pass()) {
      const { code, texts } = yield* reply();
      if (awaitsCapabilities && code === 250) outbox.rewrite(() => capabilities(texts, !isSecure));
      // A hasty caller sends EHLO before the greeting.
      awaitsCapabilities &&= code === 220;
    }
  });

  function reset(): void {
    for (const socket of [caller, service]) {
      // Node.js cannot reset a socket during its shutdown.
      if (socket.readyState === 'open') socket.resetAndDestroy();
      else socket.destroy();
    }
  }

  function join(socket: Socket): void {
    socket.pipe(commands);
    replies.pipe(socket);
  }

  function startTls(): void {
    isSecure = true;
    secure(caller).then((socket) => join(socket.on('error', reset)), reset);
  }

  caller.on('error', reset).on('close', () => commands.end());
  commands.on('error', reset).pipe(service).on('error', reset).pipe(replies);
  if (port === IMPLICIT_TLS_PORT) startTls();
  else join(caller);
}

function capabilities(texts: readonly string[], offersTls: boolean): Buffer {
  const [name = '', ...offers] = texts;
  const all = [name, ...offers.filter((text) => verbOf(text) !== 'STARTTLS'), ...(offersTls ? ['STARTTLS'] : [])];
  return Buffer.from(all.map((text, at) => `250${at < all.length - 1 ? '-' : ' '}${text}\r\n`).join(''), 'latin1');
}

/** A stream whose messages wait until the grammar lets them pass. Once that has returned, all bytes pass. */
function edited(grammar: (outbox: Outbox) => Grammar): Transform {
  const outbox = new Outbox();
  let isEditing = true;
  const parse = framer(grammar(outbox), { onPiece: outbox.add, onEnd: () => (isEditing = false) });
  return new Transform({
    transform(bytes: Buffer, _, done) {
      parse(bytes);
      const ready = outbox.take(isEditing);
      done(null, ready.length > 0 ? ready : undefined);
    },
    flush: (done) => done(null, outbox.take(false)),
  });
}
