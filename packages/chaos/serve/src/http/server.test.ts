import { once } from 'node:events';
import { copyFileSync, writeFileSync } from 'node:fs';
import { type IncomingMessage, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { ChaosVerdict } from '@qflow/core';
import type { RunRecord } from '@qflow/report';
import { expect, onTestFinished, test } from 'vitest';
import { eachMinute, fakeHost } from '../testing/fake-host.ts';
import { MAX_LISTENERS } from './events-route.ts';
import { httpServer } from './server.ts';

async function served() {
  const fake = fakeHost({ schedules: [eachMinute('often')] });
  const service = await fake.open();
  const server = httpServer(service, { token: 'right', allowedHosts: ['chaos.example'] });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const { port } = server.address() as AddressInfo;

  async function send(line: string, body: unknown = '', more: object = {}): Promise<IncomingMessage> {
    const [method, path] = line.replace(/ (?!\/)/, ' /api/v1/').split(' ');
    const sent = request({
      host: '127.0.0.1',
      port,
      method,
      path,
      headers: { authorization: 'Bearer right', ...more },
    });
    return (await once(sent.end(typeof body === 'string' ? body : JSON.stringify(body)), 'response'))[0];
  }
  async function call(...words: Parameters<typeof send>) {
    const response = await send(...words);
    const content = await text(response);
    const isJson = response.headers['content-type'] === 'application/json';
    return { status: response.statusCode, body: isJson ? JSON.parse(content) : content };
  }
  const start = (headers = {}) => call('POST runs', { experiments: ['a'] }, headers);
  return { ...fake, service, send, call, start };
}

test('a client starts a suite, waits for its verdict, and reads its report and metrics', async () => {
  const { call, start, runs, finish } = await served();
  const waiting = start({ prefer: 'wait=100', 'x-actor': 'ada' });
  await expect.poll(() => runs).toMatchObject([{ experiments: ['a/one', 'a/two'], by: 'ada (127.0.0.1)' }]);
  const { id } = runs[0]!;
  expect((await call(`GET runs/${id}`)).body).toMatchObject({ status: 'running', verdict: null });
  await finish('fail', 1);

  expect((await waiting).body).toMatchObject({ id, status: 'finished', verdict: 'fail', results: [{ id: 'a/one' }] });
  expect((await call(`GET runs/${id}/report`)).body).toBe(`report of ${id}`);
  const { body: metrics } = await call('GET /metrics');
  expect(metrics).toContain('qflow_chaos_runs_total{verdict="fail"} 1\n');
  expect(metrics).toContain('qflow_chaos_experiment_mttr_seconds{experiment="a/one"} 1.5\n');
});

test('every path but the empty page needs the token', async () => {
  const { call } = await served();
  const { paths } = (await call('GET /openapi.json')).body;

  for (const path of [...Object.keys(paths), '/openapi.json', '/page/now', '/page/history']) {
    for (const method of Object.keys(paths[path] ?? { get: true })) {
      for (const authorization of ['', 'Bearer righ']) {
        expect((await call(`${method} ${path}`, '', { authorization })).status, path).toBe(401);
      }
    }
  }
  expect(await call('GET /', '', { authorization: '' })).toEqual({
    status: 200,
    body: expect.not.stringContaining('a/one'),
  });
});

test.each([
  [{ host: 'localhost:9', origin: 'http://localhost:9' }, 202],
  [{ host: 'chaos.example', origin: 'https://chaos.example' }, 202],
  [{ host: '[::1]:9' }, 202],
  [{ host: 'other.example' }, 403],
  [{ host: '127.0.0.1.other.example' }, 403],
  [{ host: 'localhost:9', origin: 'http://localhost:10' }, 403],
  [{ origin: 'null' }, 403],
])('the headers %o get %i', async (headers, status) => {
  const { start, runs } = await served();

  expect([(await start(headers)).status, runs.length]).toEqual([status, status === 202 ? 1 : 0]);
});

test.each([
  ['POST runs', { experiments: ['a/onw'] }, 400, 'did you mean "a/one"'],
  ['POST runs', { experiments: ['--config=other.yaml'] }, 400, 'has no experiment'],
  ['POST runs', { experiments: [''] }, 400, 'has no experiment'],
  ['POST runs', { experiments: ['a/one'], target: 'other.mjs' }, 400, 'unknown field "target"'],
  ['POST runs', { experiments: [] }, 400, 'at least one'],
  ['POST runs', '', 400, 'must be a list'],
  ['POST runs', '{', 400, 'not JSON'],
  ['GET runs?limit=0', '', 400, 'query.limit'],
  ['GET runs/../report', '', 404, 'no such run'],
  ['POST schedules/%/pause', '', 404, 'no such schedule'],
  ['GET halt', '', 405, 'takes POST'],
])('%s with %j gets %i, and starts nothing', async (line, body, status, error) => {
  const { call, runs } = await served();

  expect(await call(line, body)).toEqual({ status, body: { error: expect.stringContaining(error) } });
  expect(runs).toEqual([]);
});

test('bodies, the queue and streams are bounded, and a stop gets through', async () => {
  const { call, send, start, runs } = await served();
  const stream = () => send('GET events', '', { accept: 'text/event-stream' });
  for (let count = 0; count <= 10; count++) expect((await start()).status).toBe(202);
  for (let count = 0; count < MAX_LISTENERS; count++) await stream();

  expect([(await start()).status, (await stream()).statusCode]).toEqual([429, 429]);
  expect((await call('POST runs', ' '.repeat(20_000), { 'transfer-encoding': 'chunked' })).status).toBe(413);
  expect((await call('POST abort')).body.queued).toEqual([]);
  expect(runs).toMatchObject([{ isAborted: true }]);
});

test('a halt stops the run, and refuses new ones until the resume', async () => {
  const { call, start, runs } = await served();
  await start();

  expect((await call('POST halt', { reason: 'incident' })).body.halted).toMatchObject({
    by: 'api (127.0.0.1)',
    reason: 'incident',
  });
  expect([runs[0]?.isAborted, (await start()).status]).toEqual([true, 409]);
  await call('POST resume');
  expect((await start()).status).toBe(202);
});

test('a stream delivers the events that its client missed, then new ones', async () => {
  const { call, send } = await served();
  const [{ id }] = (await call('GET events')).body.events;
  expect((await call('POST schedules/often/pause')).body.nextAt).toBeNull();
  const chunks: Buffer[] = [];
  (await send('GET events', '', { accept: 'text/event-stream', 'last-event-id': id })).on('data', (chunk) =>
    chunks.push(chunk),
  );
  expect((await call('POST schedules/often/resume')).body.paused).toBeNull();

  await expect
    .poll(() => chunks.join('').match(/(?<="event":")[\w-]+/g))
    .toEqual(['schedule-paused', 'schedule-resumed']);
});

test('the page shows runs of the command line, and escapes text from outside', async () => {
  const { call, writeResult } = await served();
  writeResult('manual', 'fail', 1);
  await call('POST halt', { reason: '<b>why</b>' });
  const parts = { ...(await call('GET /page/now')).body.parts, ...(await call('GET /page/history')).body.parts };

  for (const name of ['runs', 'notices', 'log']) expect(parts[name]).toContain('&lt;b&gt;why');
  expect(JSON.stringify(parts)).not.toContain('<b>why');
});

const storedResult = new URL('../../../report/fixtures/result.json', import.meta.url);

test("a result of an earlier release is served in today's form, and a damaged one is refused", async () => {
  const { call, writeResult, results } = await served();
  writeResult('old', 'fail', 1);

  copyFileSync(storedResult, join(results, 'old/result.json'));
  expect((await call('GET runs/old/result')).body.summary).toMatchObject({ mttr: 412, availability: 85.7 });

  writeFileSync(join(results, 'old/result.json'), '{');
  expect(await call('GET runs/old/result')).toMatchObject({
    status: 409,
    body: { error: expect.stringContaining('damaged') },
  });
});

type PastRun = readonly [experiment: string, verdict: ChaosVerdict, changes?: Partial<RunRecord>];

/** The dashboard after these runs, whose ids are `run-0`, `run-1` and so on. */
async function dashboardAfter(...runs: readonly PastRun[]): Promise<string> {
  const { call, writeResult, results } = await served();
  for (const [at, [id, verdict, changes]] of runs.entries()) {
    const experiments = [{ id, verdict, reason: 'because', seed: 1, figures: {} }];
    const startedAt = new Date(Date.UTC(2027, 0, 1, at)).toISOString();
    writeResult(`run-${at}`, verdict, verdict === 'aborted' ? 4 : 0, { experiments, startedAt, ...changes });
    copyFileSync(storedResult, join(results, `run-${at}/result.json`));
  }
  return (await call('GET /page/history')).body.parts.dashboard;
}

test('after a halt, the dashboard still shows the run that failed', async () => {
  const dashboard = await dashboardAfter(['a/one', 'fail'], ['a/one', 'aborted', { isHalted: true }]);

  expect(dashboard).toContain('Latest complete run <a href="#run=run-0">');
});

test.for<PastRun>([
  ['a/one', 'aborted'],
  ['a/one', 'inconclusive'],
  ['a/one', 'pass', { environment: 'simulation' }],
  ['a/two', 'pass'],
])('a failure stays on the dashboard after a run with %s: %s', async (later) => {
  const dashboard = await dashboardAfter(['a/one', 'fail'], later);

  expect(dashboard).toMatch(/Known problems.*"#run=run-0#a-one">a\/one<\/a>: failed on 2027-01-01 00:00 UTC/);
  expect(dashboard).toContain('aria-label="a/one: fail"');
});

test('a pass takes a failure off the dashboard', async () => {
  expect(await dashboardAfter(['a/one', 'fail'], ['a/one', 'pass'], ['a/two', 'pass'])).not.toMatch(
    /Known problems|a\/one: fail/,
  );
});

test('the dashboard names an experiment that got worse, although the last run lacks it', async () => {
  const fiveTimes = (verdict: ChaosVerdict) => Array<PastRun>(5).fill(['a/one', verdict]);

  const dashboard = await dashboardAfter(...fiveTimes('pass'), ...fiveTimes('fail'), ['a/two', 'pass']);

  expect(dashboard).toMatch(/a\/one<\/a>: .*got worse/);
});
