// This folder finds the source line of a failed call. While the tool looks for one, each write to a socket keeps its stack. When the
// store answers an UPDATE with an error, that stack goes to a file. So a finding names `cards.js:42`, even if the error is caught.
import { Server, Socket } from 'node:net';
import type { Settings } from '../../contract.ts';
import { quietly } from '../../quietly.ts';
import { around } from '../hooks/wrap.ts';
import { spareChildren } from './children.ts';
import { StacksFile } from './stacks-file.ts';
import { errorsIn } from './store-errors.ts';

type InnerSocket = Socket & { readonly server?: unknown; readonly _isStdio?: boolean; readonly _handle?: object };

let installed: StacksFile | undefined;

/** Writes down the stack of each call that a store answers with an error. It hooks sockets, which Jest's sandboxes share. */
export function installLines(settings: Settings): void {
  const file = new StacksFile(settings);
  installed = file;
  if (settings.tests === undefined) quietly(spareChildren);
  quietly(() => {
    around(Server.prototype, 'emit', (_, [event], proceed) => {
      if (event === 'request') file.refresh();
      return proceed();
    });
    around(Socket.prototype, 'write', (socket, _, proceed) => {
      quietly(() => noteWrite(file, socket));
      return proceed();
    });
    around(Socket.prototype, 'emit', (socket, [event, chunk], proceed) => {
      if (event !== 'data' || file.origins === undefined) return proceed();
      const append = quietly(() => noteResponse(file, socket, chunk));
      try {
        return proceed();
      } finally {
        if (append !== undefined) quietly(append);
      }
    });
  });
}

/** For a request that reaches the application past `http.Server`. */
export function beforeRequest(): void {
  installed?.refresh();
}

function noteWrite(file: StacksFile, socket: InnerSocket): void {
  if (socket.server || socket._isStdio || !socket._handle) return;
  file.watch();
  file.refresh();
  // The handle runs the callbacks of the response, which may go on with this call, as after a login or a PREPARE.
  file.origins?.note([socket, socket._handle]);
}

/** Drivers queue and pipeline calls, so the promise that an error rejects tells its call better than the last write does. */
function noteResponse(file: StacksFile, socket: Socket, chunk: unknown): (() => void) | undefined {
  const written = file.origins?.of(socket);
  const errors = written !== undefined && Buffer.isBuffer(chunk) ? errorsIn(chunk) : [];
  if (errors.length === 0) return undefined;
  const rejections = file.origins!.watchRejections();
  return () => {
    const rejected = rejections();
    for (const [place, error] of errors.entries()) file.append(error, rejected[place] ?? written);
  };
}
