import type { ChildProcess } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { Server, Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { Worker } from 'node:worker_threads';
import type { Request, Response } from '../child/serve.ts';
import { tried } from '../child/unless.ts';

type InputOf<Method> = Method extends (...input: infer Input) => unknown ? Input : never;
type ResultOf<Method> = Method extends (...input: never[]) => infer Result ? Awaited<Result> : never;

/** Calls the methods that a child process or a thread serves. */
export interface Channel<Served> {
  /** Over IPC, the last argument may be a listening server or a socket. Rejects when the method throws, and once the child has ended. */
  call<Name extends keyof Served & string>(
    method: Name,
    ...input: InputOf<Served[Name]>
  ): Promise<ResultOf<Served[Name]>>;
  /** The child's own events, and `end`. */
  readonly events: EventEmitter;
  /** Resolves with the reason once the child has ended. */
  readonly ended: Promise<string>;
  /** Lets the child end by itself, and waits for that. Idempotent. */
  close(): Promise<void>;
  /** @param reason stands for the child's own, in `ended` and in all calls */
  kill(reason?: string): Promise<void>;
}

interface ChannelOptions {
  /** Makes the error of a call, from the method's message or the reason of the child's end. */
  failure?(reason: string): Error;
  /** Finds the reason in the end of the child's error output, where that is a pipe. Default: all of it, in one line. */
  reasonIn?(errors: string): string | undefined;
}

type Message = Partial<Response> & { readonly event?: string };

interface Transport {
  send(request: Request): void;
  readonly ended: Promise<string>;
  close(): void;
  kill(): void;
}

const MOST_ERROR_CHARACTERS = 2_000;

/** Speaks over IPC where the process has it, and otherwise in lines of JSON over its standard input and output. */
export function channelTo<Served>(child: ChildProcess | Worker, options: ChannelOptions = {}): Channel<Served> {
  const { failure = (reason) => new Error(reason), reasonIn = inOneLine } = options;
  const events = new EventEmitter().setMaxListeners(0);
  const pending = new Map<number | undefined, (response: Message) => void>();
  let requests = 0;
  let endReason: string | undefined;

  function receive(message: Message): void {
    if (message.event !== undefined) events.emit(message.event, message.value);
    pending.get(message.id)?.(message);
    pending.delete(message.id);
  }

  const transport = child instanceof Worker ? toThread(child, receive) : toProcess(child, receive, reasonIn);
  const ended = transport.ended.then((reason) => {
    endReason ??= reason;
    for (const settle of pending.values()) settle({ error: endReason });
    pending.clear();
    events.emit('end');
    return endReason;
  });

  return {
    events,
    ended,
    call: (method, ...input) =>
      new Promise((resolve, reject) => {
        if (endReason !== undefined) throw failure(endReason);
        const id = ++requests;
        transport.send({ id, method, input });
        pending.set(id, ({ value, error }) => (error === undefined ? resolve(value as never) : reject(failure(error))));
      }),
    async close() {
      transport.close();
      await ended;
    },
    async kill(reason) {
      endReason ??= reason;
      transport.kill();
      await ended;
    },
  };
}

function toThread(worker: Worker, receive: (message: Message) => void): Transport {
  const end = (): void => void worker.terminate();
  let reason = 'its thread has ended';
  worker.on('message', receive).on('error', ({ message }: Error) => {
    reason = message;
  });
  return {
    send: (request) => worker.postMessage(request),
    ended: new Promise((resolve) => worker.once('exit', () => resolve(reason))),
    close: end,
    kill: end,
  };
}

function toProcess(
  child: ChildProcess,
  receive: (message: Message) => void,
  reasonIn: NonNullable<ChannelOptions['reasonIn']>,
): Transport {
  const hasIpc = child.send !== undefined;
  const outputs = [child.stdout, child.stderr].filter((stream) => stream !== null);
  let errors = '';
  child.stderr?.setEncoding('utf8').on('data', (text) => {
    errors = `${errors}${text}`.slice(-MOST_ERROR_CHARACTERS);
  });
  // A request that cannot be sent fails with the child's end.
  child.stdin?.on('error', () => undefined);
  if (hasIpc) child.on('message', (message: Message, value) => receive(value ? { ...message, value } : message));
  else createInterface({ input: child.stdout! }).on('line', (line) => receive(messageIn(line)));

  // Node.js emits no `close` after `disconnect()`, so the exit and the outputs are awaited one by one.
  const drained = Promise.all(outputs.map((stream) => new Promise((closed) => stream.once('close', closed))));
  const ended = new Promise<string>((resolve) => {
    child.on('error', ({ message }) => child.pid === undefined && resolve(message));
    child.once('exit', async (code, signal) => {
      await drained;
      resolve(reasonIn(errors) ?? `its process has ended with ${signal ?? `exit code ${code}`}`);
    });
  });

  return {
    ended,
    send(request) {
      const handle = request.input.at(-1);
      if (!hasIpc) child.stdin!.write(`${JSON.stringify(request)}\n`);
      else if (handle instanceof Server || handle instanceof Socket)
        child.send({ ...request, input: request.input.slice(0, -1) }, handle, () => {});
      else child.send(request, () => {});
    },
    close() {
      if (child.connected) child.disconnect();
      child.stdin?.end();
    },
    kill() {
      child.kill('SIGKILL');
      // A descendant, such as the ssh of a remote engine, may hold the pipes open.
      for (const stream of outputs) stream.destroy();
    },
  };
}

const inOneLine = (errors: string): string | undefined => errors.trim().replace(/\s+/g, ' ') || undefined;

/** A lost connection may leave half a line. */
const messageIn = (line: string): Message => ({ ...tried(() => JSON.parse(line)) });
