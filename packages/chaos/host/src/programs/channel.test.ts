import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { Worker } from 'node:worker_threads';
import { describe, expect, onTestFinished, test } from 'vitest';
import { channelTo } from './channel.ts';

interface Methods {
  add(one: number, other: number): number;
  hold(): Promise<string>;
  release(value: string): void;
  refuse(): void;
  crash(): Promise<void>;
  portOf(offset: number, server: Server): number;
}

const program = `import { writeSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { isMainThread } from 'node:worker_threads';
import { respond, serve } from '${new URL('../../dist/child/index.js', import.meta.url)}';
let release;
const methods = {
  add: (one, other) => one + other,
  hold: () => new Promise((resolve) => { release = resolve; }),
  release: (value) => release(value),
  refuse() { throw new Error('no such rule'); },
  crash: () => new Promise(() => setImmediate(() => { throw new Error('out of luck'); })),
  portOf: (offset, server) => offset + server.address().port,
};
if (isMainThread) process.on('uncaughtException', ({ message }) => { writeSync(2, message); process.exit(1); });
if (!isMainThread || process.send) serve(methods);
else createInterface({ input: process.stdin }).on('line', async (line) => {
  console.log('{"id": half a line');
  console.log(JSON.stringify(await respond(methods, JSON.parse(line))));
});`;

const words = ['--input-type=module', '--eval', program];
const children = {
  IPC: () => spawn(process.execPath, words, { stdio: ['ignore', 'ignore', 'pipe', 'ipc'] }),
  lines: () => spawn(process.execPath, words),
  'a thread': () => new Worker(new URL(`data:text/javascript,${encodeURIComponent(program)}`), { execArgv: [] }),
};

function open(kind: keyof typeof children) {
  const channel = channelTo<Methods>(children[kind](), { failure: (reason) => new Error(`failed: ${reason}`) });
  onTestFinished(() => channel.kill());
  return channel;
}

describe.each(['IPC', 'lines', 'a thread'] as const)('over %s', (kind) => {
  test('each call gets its own response, in any order, until the channel is closed', async () => {
    const { call, close } = open(kind);
    const held = call('hold');

    expect(await call('add', 1, 2)).toBe(3);
    await expect(call('refuse')).rejects.toThrow('failed: no such rule');
    await call('release', 'late');
    expect(await held).toBe('late');
    await close();
    await close();
    await expect(call('add', 1, 2)).rejects.toThrow(/failed: its (process|thread) has ended/);
  });

  test('the death of the child fails open and later calls with its reason', async () => {
    const { call, ended } = open(kind);

    await expect(Promise.any([call('hold'), call('crash')])).rejects.toMatchObject({
      errors: [{ message: 'failed: out of luck' }, { message: 'failed: out of luck' }],
    });
    expect(await ended).toBe('out of luck');
    await expect(call('add', 1, 2)).rejects.toThrow('failed: out of luck');
  });

  test('a kill fails open calls with the reason that it was given', async () => {
    const { call, kill } = open(kind);
    const held = call('hold').catch(({ message }: Error) => message);
    await kill('it is silent');

    expect(await held).toBe('failed: it is silent');
  });
});

test('a listening server travels over IPC as the last argument', async () => {
  const server = createServer().listen(0, '127.0.0.1');
  onTestFinished(() => void server.close());
  await once(server, 'listening');

  expect(await open('IPC').call('portOf', 1, server)).toBe((server.address() as AddressInfo).port + 1);
});
