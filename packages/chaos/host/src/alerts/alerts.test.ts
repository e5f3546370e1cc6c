import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Alert } from '@qflow/core';
import { expect, test } from 'vitest';
import { commandAlert } from './command.ts';
import { webhook } from './webhook.ts';

const alert: Alert = {
  event: 'abort',
  run: 'r1',
  experiment: 'nodes/a',
  at: '2026-01-01T00:00:00.000Z',
  reason: 'the floor is 0.5',
};
const on = ['abort'] as const;
const quick = { pauseMs: 1, withinMs: 30_000 };
const token = 'a-very-secret-token';

interface Heard {
  readonly requests: { readonly body: unknown; readonly headers: IncomingMessage['headers'] }[];
  readonly url: string;
}

async function listening(
  answer: (nth: number, response: ServerResponse) => void,
  work: (heard: Heard) => Promise<void>,
): Promise<void> {
  const requests: Heard['requests'] = [];
  const server = createServer(async (request, response) => {
    requests.push({ body: JSON.parse(await text(request)), headers: request.headers });
    answer(requests.length, response);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  try {
    await work({ requests, url: `http://127.0.0.1:${port}/hook/${token}?key=${token}` });
  } finally {
    server.closeAllConnections();
    server.close();
  }
}

test('a webhook is posted the alert as JSON, with the headers that it needs', () =>
  listening(
    (_, response) => response.end('thanks'),
    async ({ requests, url }) => {
      await webhook({ url, headers: { authorization: `Bearer ${token}` }, on, ...quick }).send(alert);
      expect(requests).toMatchObject([{ body: alert, headers: { authorization: `Bearer ${token}` } }]);
    },
  ));

test('an alert has a text for Slack, in which a response of the system mentions nobody', () =>
  listening(
    (_, response) => response.end('ok'),
    async ({ requests, url }) => {
      await webhook({ url, on, ...quick }).send({ ...alert, reason: '<!channel>' });
      expect(requests[0]?.body).toMatchObject({ text: 'Qflow Chaos: abort in nodes/a (run r1): &lt;!channel&gt;' });
    },
  ));

test('a webhook that fails is tried again', () =>
  listening(
    (nth, response) => response.writeHead(nth < 3 ? 503 : 204).end(),
    async ({ requests, url }) => {
      await webhook({ url, on, ...quick }).send(alert);
      expect(requests).toHaveLength(3);
    },
  ));

test.each<[string, (nth: number, response: ServerResponse) => void, RegExp, number]>([
  ['fails always', (_, response) => response.writeHead(500).end(token), /it answered 500 \(4 attempts\)/, 4],
  ['refuses', (_, response) => response.writeHead(401).end(token), /it answered 401 \(1 attempt\)/, 1],
  ['leads elsewhere', (_, response) => response.writeHead(302, { location: '/' }).end(), /cannot be reached/, 4],
  ['breaks off', (_, response) => response.destroy(), /cannot be reached/, 4],
])('a webhook that %s is given up, and no secret is said', (_, answer, words, requests) =>
  listening(answer, async (heard) => {
    const channel = webhook({ url: heard.url, headers: { authorization: token }, on, ...quick });
    const failure = await channel.send(alert).catch((error: Error) => error);
    expect(String(failure)).toMatch(words);
    expect(`${channel.name} ${(failure as Error).stack}`).not.toContain(token);
    expect(heard.requests).toHaveLength(requests);
  }),
);

test('a webhook that never answers is given up in time', () =>
  listening(
    () => undefined,
    async ({ url }) => {
      const sent = webhook({ url, on, attempts: 2, pauseMs: 1, withinMs: 50 }).send(alert);
      await expect(sent).rejects.toThrow('it did not answer in time (2 attempts)');
    },
  ));

test.each([`ftp://x/${token}`, token, `https://user:${token}@host/`])('no webhook without a sound address', (url) => {
  let said = '';
  try {
    webhook({ url, on });
  } catch (error) {
    said = (error as Error).message;
  }
  expect(said).toContain('the address of a webhook');
  expect(said).not.toContain(token);
});

test('a command hears the alert on its standard input, and no shell reads its arguments', async () => {
  const place = mkdtempSync(join(tmpdir(), 'alerts-'));
  try {
    const file = join(place, 'heard $(touch x); .json');
    const program = 'require("fs").writeFileSync(process.argv[1], require("fs").readFileSync(0))';
    await commandAlert({ command: [process.execPath, '-e', program, file], on }).send(alert);
    expect(JSON.parse(readFileSync(file, 'utf8'))).toEqual(alert);
  } finally {
    rmSync(place, { recursive: true });
  }
});

test.each([
  ['fails', ['/bin/false', token], 30_000, /it ended with exit code 1 \(2 attempts\)/],
  ['does not end', ['/bin/sleep', '600'], 100, /it did not end in time/],
  ['is not there', [`/nowhere/program`, token], 30_000, /it cannot be started: ENOENT/],
] as const)('a command that %s is given up, and no secret is said', async (_, command, withinMs, words) => {
  const channel = commandAlert({
    command: [...command] as [string, ...string[]],
    on,
    attempts: 2,
    pauseMs: 1,
    withinMs,
  });
  const failure = await channel.send(alert).catch((error: Error) => error);
  expect(String(failure)).toMatch(words);
  expect(`${channel.name} ${(failure as Error).stack}`).not.toContain(token);
});
