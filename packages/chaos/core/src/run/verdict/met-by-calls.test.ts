import { expect, test } from 'vitest';
import type { Service } from '../../cluster/services.ts';
import { recordHistory } from '../../history/record.ts';
import type { FaultRecord } from '../../result/result.ts';
import { metByCalls } from './met-by-calls.ts';

const services: readonly Service[] = [
  { name: 'web', nodes: ['web'], tolerance: 0 },
  { name: 'vault', nodes: ['vault'], tolerance: 0, role: 'dependency' },
  { name: 'copy', nodes: ['copy'], tolerance: 0, role: 'dependency' },
  { name: 'db', nodes: ['db-1', 'db-2'], tolerance: 0, role: 'dependency' },
];

/** The load begins at 100 ms, and a fault lasts from 200 to 300 ms. */
const onVault = {
  description: 'the fault',
  nodes: ['vault'],
  injectedAtMs: 200,
  removalAtMs: 300,
  healedAtMs: 310,
  proof: { proved: true },
} as FaultRecord;
const slow: FaultRecord = { ...onVault, links: [{ from: 'vault', to: 'web' }] };
const refused: FaultRecord = { ...slow, hidesCalls: true };

interface Seen {
  readonly caller?: string;
  /** Each takes 1 ms. Absent: the link has no log. */
  readonly calls?: readonly { readonly atMs: number; readonly kind?: number }[];
  /** The total of the link, by the time of each sample. */
  readonly bytes?: Readonly<Record<number, number>>;
  readonly healthChecksAtMs?: readonly number[];
  readonly failureAtMs?: number;
}

function judged(faults: readonly FaultRecord[], seen: Seen): readonly FaultRecord[] {
  const { caller = 'web', calls, bytes = {}, healthChecksAtMs = [], failureAtMs } = seen;
  const history = recordHistory();
  let nowMs = 0;
  history.startClock({ nowNs: () => nowMs * 1e6 });
  nowMs = 100;
  history.phase('baseline');
  if (failureAtMs !== undefined) {
    nowMs = failureAtMs;
    for (const type of ['invoke', 'info'] as const) history.operation({ process: 1, f: 'read', value: null, type });
  }

  const link = { to: 'vault', sentBytes: 9, receivedBytes: 0, protocol: null, hitBy: [], fullAtNs: calls ? null : 0 };
  const logged = (calls ?? []).map(({ atMs, kind = 1 }) => ({ kind, startNs: atMs * 1e6, endNs: (atMs + 1) * 1e6 }));
  const event = { node: caller, honest: true, time: 1e9 };
  history.nodeEvent({ ...event, event: 'link-traffic', value: link });
  history.nodeEvent({ ...event, event: 'link-calls', value: { to: 'vault', calls: logged } });

  const samples = Object.entries(bytes).map(([atMs, sentBytes]) => ({
    atNs: Number(atMs) * 1e6,
    links: [{ ...link, from: caller, sentBytes }],
  }));
  const healthChecks = healthChecksAtMs.map((atMs) => ({ fromNs: (atMs - 5) * 1e6, toNs: (atMs + 5) * 1e6 }));
  return metByCalls(faults, { history: history.frozen(), startNs: 0, services, meter: { samples, healthChecks } });
}

const callsAt = (...times: readonly number[]) => times.map((atMs) => ({ atMs }));
const met = (calls: number | null) => ({ calls, proof: { proved: true } });
const unmet = { calls: 0, proof: { proved: false, reason: expect.stringContaining('vault got no call') } };

test('only the calls while a fault lasts have met it', () => {
  expect(judged([slow], { calls: callsAt(50, 150, 210, 290, 305) })).toMatchObject([met(2)]);
  expect(judged([slow], { calls: callsAt(50, 150, 305) })).toMatchObject([unmet]);
});

test('a call after a fault has ended early has not met it', () => {
  const lapsed: FaultRecord = { ...onVault, lapse: { atMs: 220, cause: 'exit' } };

  expect(judged([lapsed], { calls: callsAt(250) })).toMatchObject([unmet]);
});

test('a round without calls counts after one that has opened a circuit breaker', () => {
  const second = { ...slow, injectedAtMs: 400, removalAtMs: 500, healedAtMs: 510 };

  expect(judged([slow, second], { calls: callsAt(210) })).toMatchObject([met(1), met(0)]);
});

test('a closed port counts if the load called it before, but not for a call at the start', () => {
  expect(judged([refused], { calls: callsAt(150) })).toMatchObject([met(null)]);
  expect(judged([refused], { calls: callsAt(50) })).toMatchObject([unmet]);
});

test("a ping for the run's health check meets nothing, and a call of the load at the same time does", () => {
  const ping = { atMs: 250, kind: 2 };
  const healthChecksAtMs = [250];

  expect(judged([slow], { calls: [ping], healthChecksAtMs })).toMatchObject([unmet]);
  expect(judged([slow], { calls: [...callsAt(150, 251), ping], healthChecksAtMs })).toMatchObject([met(1)]);
});

test('without a log of calls, the bytes while the fault lasts decide', () => {
  expect(judged([slow], { bytes: { 100: 1, 200: 5, 310: 6 } })).toMatchObject([met(null)]);
  expect(judged([slow], { bytes: { 100: 1, 200: 5, 310: 5 } })).toMatchObject([unmet]);
});

test('bytes without a call count for a store that copies another, and not as heartbeats of a server', () => {
  const stream = { calls: [], bytes: { 200: 5, 310: 6 } };

  expect(judged([onVault], { ...stream, caller: 'copy' })).toMatchObject([met(null)]);
  expect(judged([onVault], stream)).toMatchObject([unmet]);
});

test('a failed request shows a fault on the process of a dependency, but none on its unused link', () => {
  expect(judged([onVault], { calls: [], failureAtMs: 250 })).toMatchObject([met(null)]);
  expect(judged([slow], { calls: [], failureAtMs: 250 })).toMatchObject([unmet]);
});

test("a fault on a server's links needs calls too", () => {
  expect(judged([{ ...slow, nodes: ['web'] }], { calls: [] })).toMatchObject([{ proof: { proved: false } }]);
});

test.each<[string, Partial<FaultRecord>]>([
  ['a server', { nodes: ['web'] }],
  ['one replica of a dependency', { nodes: ['db-2'] }],
  ['the links between replicas', { nodes: ['db-1', 'db-2'], links: [{ from: 'db-1', to: 'db-2' }] }],
])('a fault on %s needs no call', (_, victims) => {
  const fault = { ...onVault, ...victims };

  expect(judged([fault], { calls: [] })).toEqual([fault]);
});
