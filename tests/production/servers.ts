import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished } from 'vitest';

export const hasPrometheus = spawnSync('prometheus', ['--version']).status === 0;
export const patiently = { timeout: 60_000, interval: 20 };

export function temporaryFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'qflow-production-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true, maxRetries: 5 }));
  return folder;
}

/** Collects the output of a child, and kills it when the test ends. */
export function owned(child: ChildProcess) {
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream?.on('data', (chunk) => {
      output += chunk;
    });
  const exited = once(child, 'exit').then(([code]) => code as number | null);
  const kill = async (): Promise<void> => {
    child.kill('SIGKILL');
    await exited;
  };
  onTestFinished(kill);
  return { pid: child.pid!, exited, kill, output: () => output };
}

/** Resolves with the server's URL. */
export async function serving(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

/** A real Prometheus that scrapes `metrics` five times a second. Null makes the scrape fail. */
export async function prometheusOf(metrics: () => string | null) {
  const exporter = await serving((_, response) => {
    const text = metrics();
    response.writeHead(text === null ? 500 : 200, { 'content-type': 'text/plain; version=0.0.4' }).end(`${text}\n`);
  });
  const cwd = temporaryFolder();
  const job = { job_name: 'shop', scrape_interval: '200ms', static_configs: [{ targets: [new URL(exporter).host] }] };
  writeFileSync(join(cwd, 'p.yaml'), JSON.stringify({ scrape_configs: [job] }));
  const flags = [
    '--config.file=p.yaml',
    '--storage.tsdb.path=data',
    '--web.listen-address=127.0.0.1:0',
    '--scrape.discovery-reload-interval=100ms',
  ];
  const server = owned(spawn('prometheus', flags, { cwd }));
  const listening = /address=(127\.0\.0\.1:[1-9]\d*)/;
  await expect.poll(server.output, patiently).toMatch(listening);
  const url = `http://${listening.exec(server.output())?.[1]}`;
  await expect.poll(async () => (await fetch(`${url}/api/v1/query?query=up==1`)).text(), patiently).toContain('shop');
  return { url, kill: server.kill };
}
