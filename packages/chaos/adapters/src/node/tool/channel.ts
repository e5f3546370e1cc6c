// Talks to the tool: `tell('begin', { test, file })` sends that message of the contract, and blocks until the reply. A thread of its
// own makes the HTTP call, since tests mock timers and sockets.
import { isMainThread, MessageChannel, receiveMessageOnPort, Worker } from 'node:worker_threads';
import type { Message, MessageName, Reply } from '../../messages.ts';
import { putFilesBack } from '../guard/journal.ts';
import { exit, kill, monotonicMs } from '../hooks/originals.ts';
import { blocking } from './blocking.ts';
import type { RelayData } from './relay.ts';
import { settings } from './settings.ts';
import { RELAY_VARIABLE } from './variables.ts';

// Coverage hooks this function later.
const { wait } = Atomics;

let relay: ReturnType<typeof startRelay> | undefined;
let resume = () => {};
let waitedMs = 0;

function startRelay() {
  const { port1: replies, port2 } = new MessageChannel();
  const hasReply = new Int32Array(new SharedArrayBuffer(4));
  const workerData: RelayData = { port: settings.tests.port, token: settings.tests.token, replies: port2, hasReply };
  const env = { [RELAY_VARIABLE]: '1' };
  const worker = new Worker(__filename, { workerData, transferList: [port2], env, execArgv: [] });
  worker.on('message', (reply) => (reply === null ? leave() : resume())).unref();
  return { worker, replies, hasReply };
}

/** From now on this process ends when the tool does. */
export function followTool() {
  relay ??= startRelay();
  return relay;
}

/** Blocks until the reply. */
export function tell<Name extends MessageName>(name: Name, message: Message<Name>): Reply<Name> {
  const fromMs = monotonicMs();
  const { replies, hasReply } = followTool();
  Atomics.store(hasReply, 0, 0);
  blocking.hasTold = true;
  blocking.around(() => {
    replies.postMessage({ name, message });
    while (Atomics.load(hasReply, 0) === 0) wait(hasReply, 0, 0);
  });
  waitedMs += monotonicMs() - fromMs;
  return receiveMessageOnPort(replies)?.message ?? leave();
}

/** The time that `tell` has taken so far. */
export const blockedMs = (): number => waitedMs;

export const runCases = (message: Message<'pause'>): Promise<void> =>
  new Promise((resolve) => {
    resume = resolve;
    followTool().worker.postMessage({ name: 'pause', message });
  });

/** Ends the process without its exit handlers, which could still reach a store. */
export function leave(): never {
  try {
    putFilesBack();
  } finally {
    if (!isMainThread) kill(process.pid, 'SIGKILL');
  }
  return exit(1);
}
