import { Agent, request } from 'node:http';
import { connect } from 'node:net';
import { type MessagePort, parentPort, workerData } from 'node:worker_threads';
import { HEADERS } from '../../contract.ts';

export interface RelayData {
  readonly port: number;
  readonly token: string;
  /** For blocking messages. A reply of `null`, here or on the worker's own port, says that the run is over. */
  readonly replies: MessagePort;
  readonly hasReply: Int32Array;
}

const HEARTBEAT_MS = 1000;
/** Time for a busy test thread to put its files back. */
const GRACE_MS = 3000;

/**
 * Talks to the tool from a thread of its own, which no mock reaches, and which runs while the test's thread blocks.
 * @public main.ts requires it
 */
export function relay(): void {
  const { port, token, replies, hasReply }: RelayData = workerData;
  const agent = new Agent({ keepAlive: true });
  const headers = { [HEADERS.token]: token, 'content-type': 'application/json' };

  const post = (name: string, message: object) =>
    new Promise<unknown>((resolve) => {
      request({ host: '127.0.0.1', port, path: `/${name}`, method: 'POST', headers, agent }, (response) => {
        let text = '';
        response.setEncoding('utf8').on('data', (part) => (text += part));
        response.on('error', () => resolve(null));
        response.on('end', () => resolve(response.statusCode === 200 ? JSON.parse(text || '{}') : null));
      })
        .on('error', () => resolve(null))
        .end(JSON.stringify({ ...message, pid: process.pid }));
    });

  parentPort!.on('message', async ({ name, message }) => parentPort!.postMessage(await post(name, message)));
  replies.on('message', async ({ name, message }) => {
    replies.postMessage(await post(name, message));
    Atomics.store(hasReply, 0, 1);
    Atomics.notify(hasReply, 0);
  });
  function abandon() {
    parentPort!.postMessage(null);
    setTimeout(() => process.kill(process.pid, 'SIGKILL'), GRACE_MS);
  }
  // No message, since the tool takes each for progress of the tests.
  setInterval(() => {
    const probe = connect(port, '127.0.0.1', () => probe.destroy()).on('error', abandon);
  }, HEARTBEAT_MS);
}
