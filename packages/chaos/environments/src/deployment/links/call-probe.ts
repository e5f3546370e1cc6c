import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import type { CallProbe } from '@qflow/core';
import { CallLog } from '@qflow/protocols';
import { openGate } from './gate.ts';
import type { Link } from './link.ts';

const TIMEOUT_MS = 4_000;

/** Sends one write under the rules of a link, between the HTTP client and server of Node.js. */
export async function probeCall(link: Link): Promise<CallProbe> {
  const seen = { isRefused: false, reachedServer: false, status: null as number | null, isComplete: false };
  const server = createServer((_, response) => {
    seen.reachedServer = true;
    response.end('probe');
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const { address: host, port } = server.address() as AddressInfo;
  const gate = await openGate({ directions: link, upstream: () => ({ host, port }), log: new CallLog() });
  // The link's own port leads to the dependency, so it is tried only while it is closed.
  const { address } = link.isListening() ? gate : link;

  await new Promise<void>((resolve) => {
    request({ ...address, method: 'POST', agent: false, timeout: TIMEOUT_MS })
      .on('timeout', resolve)
      .on('response', (response) => {
        seen.status = response.statusCode ?? null;
        response.resume().on('close', () => {
          seen.isComplete = response.complete;
          resolve();
        });
      })
      .on('error', ({ code }: NodeJS.ErrnoException) => {
        seen.isRefused = code === 'ECONNREFUSED';
        resolve();
      })
      .end();
  });
  await gate.close();
  server.close();
  return seen;
}
