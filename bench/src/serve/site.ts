import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';

export const inRepository = (path: string): string => fileURLToPath(new URL(`../../../${path}`, import.meta.url));
export const token = 'made-up-token-0123456789';

export async function until(condition: () => unknown, timeoutMs = 100_000): Promise<void> {
  const deadlineMs = performance.now() + timeoutMs;
  while (!(await condition())) {
    if (performance.now() > deadlineMs) throw new Error(`timed out on ${condition}`);
    await sleep(10);
  }
}

export const experiment = (name: string, fault: string, lasts: string) => ({
  name,
  timeline: [{ fault, for: lasts }],
  checks: ['no-lost-elements'],
});

const notes = 'bench/dist/serve/notes.js';
const requests = { name: 'notes', read: 'GET /{key}', write: 'PUT /{key} {value}' };

/** Settings with which each run starts the service itself. The pause passes, and the crash fails. */
export const forgetful = {
  target: { ...requests, nodes: 1, start: [process.execPath, inRepository(notes), '{port}'] },
  experiments: [experiment('notes/short-pause', 'pause', '1s'), experiment('notes/crash', 'crash', '1s')],
};

export type Site = Awaited<ReturnType<typeof openSite>>;

/** For the bench and the tests of `serve`: a folder with a chaos.yaml, and a small HTTP service that runs already. */
export async function openSite(settings: object = {}) {
  const folder = mkdtempSync(join(tmpdir(), 'serve-'));
  const children: ChildProcess[] = [];
  const env = { PATH: process.env.PATH, XDG_STATE_HOME: join(folder, 'state'), QFLOW_CHAOS_TOKEN: token };

  function start(program: string, words: readonly string[]) {
    const child = spawn(process.execPath, [inRepository(program), ...words], { cwd: folder, env });
    const output: string[] = [];
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (text) => output.push(String(text)));
    children.push(child);
    return { child, output: () => output.join(''), exited: once(child, 'close').then(([code]) => code) };
  }
  const command = (...words: string[]) => start('packages/chaos/command/dist/main.js', words);

  const port = await freePort();
  const { child: service } = start(notes, [String(port)]);
  const node = { url: `http://127.0.0.1:${port}`, pid: service.pid };
  await until(() => fetch(node.url).catch(() => false));
  const configuration = {
    target: { ...requests, nodes: [node] },
    faults: { drain: { inject: 'touch drained', verify: 'test -e drained', undo: 'rm -f drained' } },
    experiments: [
      experiment('notes/short-pause', 'pause', '1s'),
      experiment('notes/long-pause', 'pause', '5m'),
      experiment('notes/long-drain', 'drain', '5m'),
    ],
    ...settings,
  };
  writeFileSync(join(folder, 'chaos.yaml'), JSON.stringify(configuration));

  return {
    folder,
    command,
    /** As the kernel and the file system show it, not as the server reports it. */
    hasFault: () =>
      readFileSync(`/proc/${service.pid}/stat`, 'utf8').includes(') T ') || existsSync(join(folder, 'drained')),
    async serve() {
      const server = command('serve', '--port', '0');
      await until(() => server.output().includes('Serving') || server.child.exitCode !== null);
      const [, url] = /Serving .* at (\S+)/.exec(server.output()) ?? [];
      if (url === undefined) throw new Error(server.output());
      return { ...server, url, ...clientOf(url) };
    },
    async close() {
      for (const child of children.reverse()) {
        if (child.kill(child === service ? 'SIGKILL' : 'SIGTERM')) await once(child, 'exit');
      }
      rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
    },
  };
}

function clientOf(url: string) {
  async function call(path: string, options: RequestInit, headers = {}) {
    const response = await fetch(`${url}/api/v1/${path}`, {
      ...options,
      headers: { authorization: `Bearer ${token}`, ...headers },
    });
    return JSON.parse(await response.text());
  }
  return {
    get: (path: string) => call(path, {}),
    post: (path: string, body = {}) => call(path, { method: 'POST', body: JSON.stringify(body) }),
    finished: ({ id }: { id: string }) => call(`runs/${id}`, {}, { prefer: 'wait=100' }),
  };
}

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}
