import { readFileSync } from 'node:fs';
import { createServer, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { gunzipSync } from 'node:zlib';
import { resultSchema } from '@qflow/core';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { exportTelemetry } from './export.ts';

const fixture = new URL('../../../report/fixtures/result.json', import.meta.url);
const result = resultSchema.parse(JSON.parse(readFileSync(fixture, 'utf8')));

interface Received {
  readonly path: string | undefined;
  readonly headers: IncomingMessage['headers'];
  readonly body: string;
}

/** Stands in for a collector: keeps what it gets, and answers as it is told. */
let received: Received[];
let status: number;
/** Responses that come before those of `status`. */
let scripted: (readonly [status: number, headers: object, body: string])[];
let server: ReturnType<typeof createServer>;
let endpoint: string;
beforeEach(async () => {
  received = [];
  status = 200;
  scripted = [];
  server = createServer(async (request, response) => {
    const bytes = await buffer(request);
    const body = String(request.headers['content-encoding'] === 'gzip' ? gunzipSync(bytes) : bytes);
    received.push({ path: request.url, headers: request.headers, body });
    const [code, headers, text] = scripted.shift() ?? [status, {}, status === 200 ? '{}' : 'no such tenant'];
    response.writeHead(code, { ...headers }).end(text);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  endpoint = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
});
afterEach(() => new Promise((resolve) => server.close(resolve)));

async function sent(variables: Record<string, string>): Promise<readonly string[]> {
  const notes: string[] = [];
  await exportTelemetry(result, variables, (line) => notes.push(line));
  return notes;
}
const spansIn = (body: string) => JSON.parse(body).resourceSpans[0].scopeSpans[0].spans;

test('sends nothing where nobody configured it', async () => {
  expect(await sent({})).toEqual([]);
  expect(await sent({ OTEL_EXPORTER_OTLP_ENDPOINT: endpoint, OTEL_SDK_DISABLED: 'TRUE' })).toEqual([]);
  expect(received).toEqual([]);
});

test('sends spans of the run, its experiments, phases and faults, and a gauge for each figure', async () => {
  const variables = {
    OTEL_EXPORTER_OTLP_ENDPOINT: `${endpoint}/`,
    OTEL_EXPORTER_OTLP_HEADERS: 'authorization=Bearer%20x,x-tenant=chaos',
    OTEL_SERVICE_NAME: 'checkout',
  };
  expect(await sent(variables)).toEqual([]);

  const [metrics, traces] = received.toSorted((one, other) => (one.path! < other.path! ? -1 : 1));
  expect(traces).toMatchObject({ path: '/v1/traces', headers: { authorization: 'Bearer x', 'x-tenant': 'chaos' } });
  expect(traces!.body).toContain('{"key":"service.name","value":{"stringValue":"checkout"}}');
  const spans = spansIn(traces!.body);
  const [run, first, phase] = spans;
  expect(run).toMatchObject({ name: 'chaos run', status: { code: 2 } });
  expect(first).toMatchObject({ name: 'nodes/leader-failure', parentSpanId: run.spanId, status: { code: 1 } });
  expect(phase).toMatchObject({ name: 'phase deploy', parentSpanId: first.spanId });
  expect(spans.filter(({ name }: { name: string }) => name === 'fault crash')).toHaveLength(4);
  for (const span of spans) {
    expect(span.traceId).toMatch(/^[0-9a-f]{32}$/);
    expect(BigInt(span.endTimeUnixNano) >= BigInt(span.startTimeUnixNano)).toBe(true);
  }
  expect(new Set(spans.map(({ spanId }: { spanId: string }) => spanId)).size).toBe(spans.length);

  expect(metrics!.path).toBe('/v1/metrics');
  const names = JSON.parse(metrics!.body).resourceMetrics[0].scopeMetrics[0].metrics.map(
    ({ name }: { name: string }) => name,
  );
  expect(names).toEqual(expect.arrayContaining(['chaos.experiments', 'chaos.resilience', 'chaos.availability']));
});

test('says in a line what did not arrive and why, without address, headers or answer', async () => {
  status = 401;
  const notes = await sent({ OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: `${endpoint}/secret` });

  expect(notes).toEqual([`Warning: traces were not sent to ${new URL(endpoint).host}: it answered 401`]);
  expect(await sent({ OTEL_EXPORTER_OTLP_METRICS_ENDPOINT: 'nowhere' })).toEqual([
    'Warning: metrics were not sent to an address that is none: ERR_INVALID_URL',
  ]);
});

test.each([
  ['shop', { OTEL_RESOURCE_ATTRIBUTES: 'team=a, service.name=shop', OTEL_SERVICE_NAME: '' }],
  ['cart', { OTEL_RESOURCE_ATTRIBUTES: 'service.name=shop', OTEL_SERVICE_NAME: 'cart' }],
  ['qflow-chaos', {}],
])('the service is %s with %o', async (name, variables) => {
  await sent({ OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: endpoint, ...variables });

  expect(received[0]?.body).toContain(`"service.name","value":{"stringValue":"${name}"}`);
});

test("a signal's own options win, and the query of the endpoint stays", async () => {
  await sent({
    OTEL_EXPORTER_OTLP_ENDPOINT: `${endpoint}/otlp/?tenant=a`,
    OTEL_METRICS_EXPORTER: 'None',
    OTEL_EXPORTER_OTLP_COMPRESSION: 'none',
    OTEL_EXPORTER_OTLP_TRACES_COMPRESSION: 'gzip',
  });

  expect(received).toMatchObject([{ path: '/otlp/v1/traces?tenant=a', headers: { 'content-encoding': 'gzip' } }]);
  expect(spansIn(received[0]!.body)[0].name).toBe('chaos run');
});

test('a failure under another protocol says which one is sent', async () => {
  status = 415;
  const [note] = await sent({ OTEL_EXPORTER_OTLP_ENDPOINT: endpoint, OTEL_EXPORTER_OTLP_PROTOCOL: 'grpc' });

  expect(note).toContain('it answered 415; the tool sends http/json, not grpc');
});

const onlyTraces = () => sent({ OTEL_EXPORTER_OTLP_TRACES_ENDPOINT: endpoint });

test('sends again after 429 and 503, unless the wait would outlast the timeout', async () => {
  scripted.push([429, { 'retry-after': '0' }, ''], [503, {}, '']);
  expect([await onlyTraces(), received.length]).toEqual([[], 3]);

  scripted.push([503, { 'retry-after': '3600' }, '']);
  expect([await onlyTraces(), received.length]).toEqual([[expect.stringContaining('it answered 503')], 4]);
});

test.each([
  [
    { rejectedSpans: '3', errorMessage: 'tenant s3cret' },
    [expect.stringMatching(/\d rejected 3 spans of the traces; its log/)],
  ],
  [{ errorMessage: 'deprecated' }, [expect.stringContaining('warned about some of the traces')]],
  [{}, []],
])('the partial success %j is told, and not sent again', async (partialSuccess, notes) => {
  scripted.push([200, {}, JSON.stringify({ partialSuccess })]);

  expect([await onlyTraces(), received.length]).toEqual([notes, 1]);
});
