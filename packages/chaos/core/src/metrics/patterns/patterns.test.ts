import { expect, test } from 'vitest';
import { bulkhead } from './bulkhead.ts';
import { circuitBreaker } from './circuit-breaker.ts';
import { fallback } from './fallback.ts';
import { retries } from './retries.ts';
import { timeout } from './timeout.ts';
import type { Request, TimedCall, Traffic } from './traffic.ts';

/** What a caller does with one write. Times count from the write's start. */
interface Handling {
  readonly calls: readonly (readonly [fromMs: number, toMs: number, outcome: TimedCall['outcome']])[];
  readonly tookMs: number;
  readonly isServed?: true;
}

const healthy: Handling = { calls: [[1, 2, 'ok']], tookMs: 3, isServed: true };
const failing: Handling = { calls: [[1, 2, 'error']], tookMs: 3 };
const rejected: Handling = { calls: [], tookMs: 1 };
const hanging: Handling = { calls: [[1, 4_000, 'ok']], tookMs: 2_000 };
const closing = (afterMs: number): Handling => ({ calls: [[0, afterMs, 'abandoned']], tookMs: afterMs });
const retrying: Handling = { calls: [0, 101, 302].map((atMs) => [atMs, atMs + 1, 'error']), tookMs: 304 };

/** 20 writes a second, and as many reads that need no dependency. The fault lasts from second 2 to second 5. */
function trafficOf(under: Traffic['under'], handle: (nth: number) => Handling): Traffic {
  const calls: TimedCall[] = [];
  const requests: Request[] = [];
  for (let atMs = 0; atMs < 8_000; atMs += 50) {
    const { calls: made, tookMs, isServed = false } = atMs >= 2_000 && atMs < 5_000 ? handle(atMs / 50 - 40) : healthy;
    requests.push({ f: 'write', fromMs: atMs, toMs: atMs + tookMs, isServed });
    requests.push({ f: 'read', fromMs: atMs + 25, toMs: atMs + 26, isServed: true });
    for (const [from, to, outcome] of made) {
      calls.push({ fromMs: atMs + from, toMs: atMs + to, outcome, isSetup: false, kind: 1, request: atMs + 2 });
    }
  }
  calls.sort((one, other) => one.fromMs - other.fromMs);
  const times = { baseline: { fromMs: 0, toMs: 2_000 }, clientTimeoutMs: 2_000, endMs: 8_000 };
  return { ...times, protocol: 'http', under, calls, requests, windows: [{ fromMs: 2_000, toMs: 5_000 }] };
}

const silent = (handle: (nth: number) => Handling) => trafficOf('silent', handle);
const errors = (handle: (nth: number) => Handling) => trafficOf('error', handle);
const ofWorker = (traffic: Traffic): Traffic => ({ ...traffic, requests: [] });
const allEqual = (traffic: Traffic): Traffic => ({
  ...traffic,
  calls: traffic.calls.map((call) => ({ ...call, request: 2 })),
});

test('a timeout shows in closed connections, or else in the responses', () => {
  expect(timeout(silent(() => closing(300)))?.figures).toEqual({ timeoutMs: 300 });
  expect(timeout(silent(() => ({ ...hanging, tookMs: 400 })))?.figures).toEqual({ respondsAfterMs: 400 });
  expect(timeout(silent(() => hanging))?.summary).toBe('none within 2.0 s');
  expect(timeout(ofWorker(silent(() => hanging)))?.state).toBe('not-observed');
});

test("neither a client's cancellation nor the wait for a pool is a timeout of calls", () => {
  expect(timeout(silent(() => closing(2_000)))?.state).toBe('absent');
  expect(timeout(silent((nth) => (nth < 5 ? hanging : { calls: [], tookMs: 300 })))?.state).toBe('absent');
});

test('retries are counted with their backoff', () => {
  expect(retries(errors(() => retrying))?.figures).toEqual({ retries: 2, backoffMs: [100, 200] });
  expect(retries(errors(() => ({ ...failing, calls: [...failing.calls, [52, 53, 'ok']] })))?.summary).toBe(
    'at least 1, after 50 ms',
  );
  expect(retries(errors(() => failing))?.state).toBe('absent');
  expect(retries({ ...errors(() => retrying), protocol: 'tls' })?.state).toBe('not-observed');
});

test('calls that are always equal count as retries only where they multiply', () => {
  expect(retries(allEqual(errors(() => retrying)))?.figures).toEqual({ callFactor: 3 });
  expect(retries(allEqual(errors(() => failing)))?.state).toBe('absent');
});

test('a breaker stops the calls abruptly, unlike backoff', () => {
  const opening = errors((nth) => (nth < 5 || nth % 20 === 4 ? failing : rejected));
  expect(circuitBreaker(opening)?.figures).toEqual({ failures: 5, openMs: 1_000 });
  expect(circuitBreaker(errors(() => failing))?.state).toBe('absent');
  expect(circuitBreaker(ofWorker(opening))?.state).toBe('not-observed');
  expect(circuitBreaker(errors((nth) => (Number.isInteger(Math.log2(nth)) ? failing : rejected)))?.state).toBe(
    'not-observed',
  );
});

test('a bulkhead bounds the calls before any timeout or breaker does', () => {
  expect(bulkhead(silent((nth) => (nth < 4 ? hanging : rejected)))?.summary).toBe(
    'at most 4 at once; read still served',
  );
  expect(bulkhead(silent(() => hanging))?.state).toBe('absent');
  expect(bulkhead(silent(() => closing(300)))?.state).toBe('absent');
  expect(bulkhead(silent((nth) => (nth < 12 ? { ...hanging, tookMs: 400 } : rejected)))?.state).toBe('absent');
});

test('a request that never needed the dependency has no fallback', () => {
  expect(fallback(errors(() => ({ ...failing, isServed: true })))?.summary).toBe('write served without it');
  expect(fallback(errors(() => failing))).toMatchObject({ state: 'absent', summary: 'none for write' });
});

test('repeated cache misses of reads are not matched up as retries', () => {
  const traffic = errors(() => retrying);
  const requests = traffic.requests.map((request) => ({ ...request, f: request.f === 'read' ? 'write' : 'read' }));
  expect(retries({ ...traffic, requests })?.figures).not.toHaveProperty('retries');
});

test('requests that outlast the fault are said to wait for the dependency', () => {
  expect(fallback(errors(() => ({ ...hanging, tookMs: 3_000, isServed: true })))?.summary).toBe(
    'requests waited until the dependency was back',
  );
});

test('a read that finds nothing during the fault has no fallback', () => {
  const traffic = errors(() => ({ ...failing, isServed: true }));
  const reads = (isEmpty: boolean) =>
    traffic.requests.flatMap((one) =>
      one.f === 'write' ? { ...one, f: 'read', isEmpty: isEmpty && one.fromMs >= 2_000 } : [],
    );

  expect(fallback({ ...traffic, requests: reads(false) })?.state).toBe('present');
  expect(fallback({ ...traffic, requests: reads(true) })?.state).not.toBe('present');
});
