import { once } from 'node:events';
import { statSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { json } from 'node:stream/consumers';
import { HEADERS, QUEUES, RESET_PATH, TEST_CODE } from '@qflow/adapters';
import { expect, onTestFinished, test } from 'vitest';
import { covered, type Setup } from './covered.ts';

type SetupOf = () => Setup | Promise<Setup>;

const TOKEN = 'token';
const INSTALL = { timeout: 600_000 };

async function send(port: number, path: string): Promise<void> {
  const response = await fetch(`http://127.0.0.1:${port}${path}`, {
    method: 'POST',
    headers: { [HEADERS.token]: TOKEN, connection: 'close' },
  });
  expect(response.status, await response.text()).toBe(200);
}

/** Compilers add functions of their own, whose lines belong to no function of the source. */
const named = (told: readonly string[]) => told.filter((name) => !name.startsWith('line '));

async function checkRequests({ log, take }: ReturnType<typeof covered>, port: number): Promise<void> {
  const toldBy = (path: string) => send(port, path).then(take).then(named);
  expect(await toldBy('/plain')).toEqual(['plain']);
  expect(await toldBy('/plain')).toEqual(['plain']);
  expect(await toldBy('/nothing')).toEqual([]);
  expect(await toldBy('/kinds')).toEqual(['generator', 'method', 'short', 'waiting']);

  await send(port, '/later');
  await expect.poll(() => named(take())).toEqual(['later']);

  const { size } = statSync(log.path);
  for (let round = 0; round < 8; round++) expect(await toldBy('/hot')).toEqual(['hot']);
  expect(statSync(log.path).size - size).toBeLessThan(10_000);

  await send(port, '/plain');
  log.pause();
  await send(port, '/kinds');
  log.resume();
  expect(await toldBy('/hot')).toEqual(['hot', 'plain']);
}

export function serverCompliance(name: string, setupOf: SetupOf): void {
  test(
    `${name}: a server tells the functions of its start and of each request, and none of a pause`,
    INSTALL,
    async () => {
      const application = covered(await setupOf());
      const { changed, loaded, log, start, take } = application;
      const first = start();
      const port = await first.port();

      expect(named(take())).toEqual(['start']);
      expect([...loaded]).toEqual(expect.arrayContaining([changed, expect.stringMatching(/\/app\.\w+$/)]));
      await checkRequests(application, port);

      log.pause();
      await first.kill();
      const nextPort = await start().port();
      await send(nextPort, '/hot');
      log.resume();
      await checkRequests(application, nextPort);
    },
  );
}

/** A stand-in for the tool pauses each request of the tests. @param count of the tests */
export function runnerCompliance(name: string, setupOf: SetupOf, count = 1): void {
  test(
    `${name}: tests tell their functions before each message, and those of each request in a pause`,
    INSTALL,
    async () => {
      const application = covered(await setupOf());
      const told: string[] = [];
      const tool = createServer(async (request, response) => {
        const { port, resetPort } = (await json(request)) as { port: number; resetPort: number };
        if (request.url !== '/clock') told.push([request.url, ...named(application.take())].join(' '));
        if (request.url === '/pause') {
          await checkRequests(application, port)
            .then(() => send(resetPort, RESET_PATH))
            .then(() => checkRequests(application, port))
            .catch((error) => told.push(error.stack));
        }
        response.end(JSON.stringify({ pauses: true, pausedMs: 0 }));
      });
      await once(tool.listen(0, '127.0.0.1'), 'listening');
      onTestFinished(() => void tool.close());
      const { port } = tool.address() as AddressInfo;
      const tests = {
        port,
        token: TOKEN,
        startedAtMs: Date.now(),
        stores: [],
        servicePorts: [],
        only: [],
        namedFunctions: [],
        testCode: TEST_CODE.source,
        queues: QUEUES,
      };

      const { status, said } = await application.start(tests).ended;

      expect(told, said).toEqual(
        Array(count).fill(['/begin start', '/request', '/pause', '/response plain', '/end']).flat(),
      );
      expect(status, said).toBe(0);
      expect(application.loaded).toContain(application.changed);
    },
  );
}
