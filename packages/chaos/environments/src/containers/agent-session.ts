import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { EventEmitter } from 'node:events';
import { readFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { LEASE_MS, type Methods } from './agent/serve.ts';

/** The first line of input is the agent's code, so that an image holds only programs and fits every version. */
export const agentCommand: readonly string[] = [
  'node',
  '--eval',
  `const lines = require('readline').createInterface({ input: process.stdin })[Symbol.asyncIterator]();
  const late = setTimeout(process.exit, 60000, 1).unref();
  lines.next().then(async ({ value }) => { clearTimeout(late); (await import(value)).default(lines); });`,
];

export interface Agent<Served extends Methods> {
  call<Name extends keyof Served>(
    method: Name,
    ...input: Parameters<Served[Name]>
  ): Promise<Awaited<ReturnType<Served[Name]>>>;
  readonly events: EventEmitter;
  /** Resolves with the reason once the agent has exited or is out of reach. */
  readonly ended: Promise<string>;
  /** The agent removes its faults and exits. */
  close(): Promise<void>;
}

/** Generous, because the first response waits for the container's start. */
const SILENCE_MS = 30_000;

/** Speaks to `agentCommand` through the program that runs it, such as `docker run -i`. `entry` is the path of the agent's bundle. */
export function agentSession<Served extends Methods>(
  child: ChildProcessWithoutNullStreams,
  entry: string,
): Agent<Served> {
  const events = new EventEmitter().setMaxListeners(0);
  const pending = new Map<number, (response: { value?: unknown; error?: string }) => void>();
  let [requests, errors, silentMs] = [0, '', 0];
  let endReason: string | undefined;

  child.stdin.on('error', () => undefined).write(`${moduleUrl(entry)}\n`);
  child.stderr.on('data', (text) => {
    errors = `${errors}${text}`.slice(-2_000);
  });
  createInterface({ input: child.stdout }).on('line', (line) => {
    silentMs = 0;
    const message = messageIn(line);
    if (message.event !== undefined) events.emit(message.event, message.value);
    pending.get(message.id)?.(message);
    pending.delete(message.id);
  });

  let heartbeat: NodeJS.Timeout;
  const ended = new Promise<string>((resolve) => {
    child.on('error', ({ message }) => resolve(message));
    child.on('close', (code) => resolve(causeIn(errors) ?? `it exited with code ${code}`));
    heartbeat = setInterval(() => {
      child.stdin.write('\n');
      silentMs += LEASE_MS / 8;
      if (silentMs > SILENCE_MS) resolve(`it did not respond for ${SILENCE_MS / 1_000} s`);
    }, LEASE_MS / 8);
  }).then((error) => {
    endReason = error;
    clearInterval(heartbeat);
    child.kill('SIGKILL');
    for (const respond of pending.values()) respond({ error });
    events.emit('end');
    return error;
  });

  return {
    events,
    ended,
    call: (method, ...[input]) =>
      new Promise((resolve, reject) => {
        if (endReason !== undefined) throw new Error(endReason);
        const id = ++requests;
        pending.set(id, ({ value, error }) =>
          error === undefined ? resolve(value as never) : reject(new Error(error)),
        );
        child.stdin.write(`${JSON.stringify({ id, method, input })}\n`);
      }),
    async close() {
      child.stdin.end();
      await ended;
    },
  };
}

/** The last line of a program's error output that is no hint at its help. */
export const causeIn = (errors: string): string | undefined =>
  errors
    .split('\n')
    .map((line) => line.trim())
    .findLast((line) => line !== '' && !/--help|context canceled/.test(line));

/** A lost connection may leave half a line. */
function messageIn(line: string) {
  try {
    return { ...JSON.parse(line) };
  } catch {
    return {};
  }
}

/** The module as a URL: the container needs no writable file. */
const moduleUrl = (file: string): string => `data:text/javascript;base64,${readFileSync(file).toString('base64')}`;
