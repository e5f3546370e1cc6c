import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, onTestFinished, test } from 'vitest';
import { main } from '../../packages/chaos/command/src/command.ts';

/** Stores and logs its credentials, quotes them in its first responses after a restart, and loses its data. */
const store = `
import { existsSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { text } from 'node:stream/consumers';
const [port, data] = process.argv.slice(2);
let refusals = existsSync(data + '/started') ? 3 : 0;
writeFileSync(data + '/started', process.env.DB_PASSWORD);
console.error('password', process.env.DB_PASSWORD);
const values = new Map();
createServer(async (request, response) => {
  const { method, url, headers } = request;
  const body = await text(request).catch(() => '');
  console.log(url, headers.authorization);
  if (headers.authorization !== 'Bearer made-up-1' || (method === 'PUT' && refusals-- > 0)) {
    return response.writeHead(401).end(headers.authorization + ' ' + process.env.DB_PASSWORD);
  }
  if (method === 'PUT') values.set(url, body);
  response.writeHead(values.has(url) ? 200 : 404).end(values.get(url));
}).listen(Number(port), '127.0.0.1');
`;

test('a store that quotes its credentials fails, and no result has them', {
  timeout: 120_000,
}, async () => {
  const directory = mkdtempSync(join(tmpdir(), 'qflow-secrets-'));
  const outputs: Record<string, string> = { console: '' };
  const collector = createServer(async (request, response) => {
    outputs[request.url ?? ''] = await text(request);
    response.end();
  });
  onTestFinished(() => {
    collector.close();
    rmSync(directory, { recursive: true });
  });
  await new Promise<void>((resolve) => collector.listen(0, '127.0.0.1', resolve));
  const url = `http://127.0.0.1:${(collector.address() as AddressInfo).port}`;
  const configuration = {
    target: {
      nodes: 1,
      start: [process.execPath, 'store.mjs', '{port}', '{data}'],
      headers: { authorization: `Bearer \${LOGIN}` },
      env: { DB_PASSWORD: 'made-up-2' },
      read: 'GET /{key}?k=made-up-3',
      write: 'PUT /{key}?k=made-up-3 {value}',
    },
    alerts: [{ webhook: { url: `${url}/alert` } }],
    report: ['html', 'junit', 'markdown', 'csv'],
    out: 'out',
  };
  mkdirSync(join(directory, 'my store'));
  writeFileSync(join(directory, 'my store/store.mjs'), store);
  writeFileSync(join(directory, 'my store/chaos.json'), JSON.stringify(configuration));
  const print = (line: string) => {
    outputs.console += line;
  };

  const code = await main(
    ['run', 'nodes/acknowledged-writes', '--duration=6', '--seed=1', '--config=my store/chaos.json'],
    {
      environment: { ...process.env, LOGIN: 'made-up-1', OTEL_EXPORTER_OTLP_ENDPOINT: url },
      workingDirectory: directory,
      colors: false,
      out: print,
      error: print,
      columns: () => undefined,
      onSignal: () => () => undefined,
    },
  );

  for (const name of readdirSync(join(directory, 'out'), { recursive: true, encoding: 'utf8' })) {
    const path = join(directory, 'out', name);
    if (statSync(path).isFile()) outputs[name] = readFileSync(path, 'utf8');
  }
  const holding = (part: string) => Object.keys(outputs).filter((name) => outputs[name]?.includes(part));
  expect(code, outputs.console).toBe(1);
  expect(holding('made-up')).toEqual([]);
  const quoting = ['history.jsonl', 'deployment/logs/n1.out', 'deployment/logs/n1.err'];
  expect(holding('***')).toEqual(expect.arrayContaining(quoting.map((name) => `nodes/acknowledged-writes/${name}`)));
  expect(Object.keys(outputs)).toEqual(expect.arrayContaining(['/alert', '/v1/traces', 'junit.xml']));
  expect(outputs.console).toContain("--config 'my store/chaos.json'");
});
