import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type CaseRun, type Cluster, endpointsIn, rehearsal, valuesOfEvents } from '@qflow/core';
import { hostCommands } from '@qflow/host';
import { applicationOf, httpSystem } from '@qflow/systems';
import { expect, onTestFinished, test } from 'vitest';
import { documentedRouteOf, matchesEndpoint } from '../../../instruments/http/routes.ts';
import { serving } from '../../../testing/serving.ts';
import { TrafficRecorder, WARNING_EVENT } from './record.ts';

const paths = {
  '/cards/{id}': { post: {}, delete: {}, get: {} },
  '/cards/import': { post: {} },
  '/reset': { post: {} },
};
const script = (text: string) => [
  process.execPath,
  '--input-type=module',
  '-e',
  `const post = (path) => fetch(process.argv[1] + path, { method: 'POST' }); ${text}`,
  '{url}',
];

async function recorded(traffic: Parameters<typeof httpSystem>[0]['traffic'], bounds = {}, tell?: CaseRun['tell']) {
  const { url } = await serving((_, response) => response.end(JSON.stringify({ servers: [{ url: '/v1' }], paths })));
  const { application } = applicationOf(httpSystem({ start: 'server {port}', traffic }).target)!;
  const directory = mkdtempSync(join(tmpdir(), 'recording-'));
  const commands = hostCommands({ runId: 'recording', directory, state: directory });
  const cluster = {
    nodes: [{ name: 'server', index: 0 }],
    clock: { nowNs: () => 0 },
    locate: () => ({ url }),
    commands,
  };
  const run = { ...rehearsal(cluster as unknown as Cluster, 0, new AbortController().signal), tell } as CaseRun;
  const recorder = new TrafficRecorder(run, application, bounds);
  onTestFinished(async () => {
    await Promise.all([recorder.close(), commands.close()]);
    rmSync(directory, { recursive: true });
  });
  const seen: string[] = [];
  await recorder.record(
    async (request, forward) => {
      seen.push(documentedRouteOf(application, request) ?? request.url);
      await forward();
    },
    async () => false,
  );
  const history = run.history.soFar();
  return {
    seen,
    warnings: valuesOfEvents(history, WARNING_EVENT),
    unreached: endpointsIn(history).map(({ name }) => name),
  };
}

test('a command that fails gives its traffic with a warning, and the next one runs', async () => {
  const { seen, warnings } = await recorded([script(`await post('/a'); process.exit(7)`), script(`await post('/b')`)]);

  expect(seen).toEqual(['/a', '/b']);
  expect(warnings).toEqual([expect.stringContaining('exited with code 7')]);
});

test('the bound ends an endless command, with a warning', async () => {
  const { seen, warnings } = await recorded(script(`for (;;) await post('/a')`), { requests: 3 });

  expect(seen).toHaveLength(3);
  expect(warnings).toEqual([expect.stringContaining('its bound of 3 requests')]);
});

test.each([
  ['sends nothing', { run: 'echo 3 tests passed' }, /sent no request.*3 tests passed.*inside their own process/],
  ['cannot start', { run: './missing' }, /could not start .*Check "traffic.run"/],
  ['hangs', { run: 'sleep 600', idleTimeout: '1s' }, /sent no request for 1 s.*traffic.idleTimeout/],
])('a command that %s gets a line with the cause', (_, traffic, line) =>
  expect(recorded(traffic)).rejects.toThrow(line),
);

test('without a terminal, a request ends a manual recording', async () => {
  const { seen } = await recorded('manual', {}, async (line) => {
    const done = line.split(' ').at(-1)!;
    for (const url of [new URL('/a', done), done]) await fetch(url, { method: 'POST' });
  });

  expect(seen).toEqual(['/a']);
});

test('an OpenAPI document may begin with a byte order mark', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'openapi-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const openapi = join(folder, 'openapi.json');
  writeFileSync(openapi, `\ufeff${JSON.stringify({ paths })}`);

  const { seen } = await recorded({ run: script(`await post('/cards/ann')`), openapi });

  expect(seen).toEqual(['POST /cards/{id}']);
});

test('an OpenAPI document names the requests, and the writes that never came', async () => {
  const run = script(`await post('/v1/cards/ann?n=1'); await post('/v1/cards/import')`);

  expect(await recorded({ run, openapi: '{url}/openapi.json', skip: ['* /v1/reset'] })).toEqual({
    seen: ['POST /v1/cards/{id}', 'POST /v1/cards/import'],
    unreached: ['DELETE /v1/cards/{id}'],
    warnings: [],
  });
});

test.each([
  ['POST /orders*', 'POST /orders/*/pay', true],
  ['POST /orders', 'POST /orders/*/pay', false],
  ['POST /orders/{id}', 'POST /orders/*/pay', false],
  ['POST /orders/{id}', 'POST /orders/{order}', true],
  ['POST /orders/*', 'POST /orders/{order}', true],
  ['POST /graphql', 'POST /graphql createOrder', true],
  ['POST /rpc [teams]', 'POST /rpc [notes]', false],
])('the pattern "%s" matches "%s": %s', (pattern, name, isMatch) => {
  expect(matchesEndpoint([pattern], name)).toBe(isMatch);
});
