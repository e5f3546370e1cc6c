import { type Cluster, type ClusterNode, type Healing, NodeDidNotStart, recordHistory } from '@qflow/core';
import { expect, onTestFinished, test, vi } from 'vitest';
import { httpSystem } from '../description/target.ts';
import { applicationOf } from './described.ts';
import { startupSuite } from './startup.ts';

const { application } = applicationOf(
  httpSystem({
    start: 'web {port} {db} {mail}',
    services: { db: 'store {port}', mail: { url: 'http://127.0.0.1:1' } },
    write: 'POST / {value}',
    read: 'GET /{write.id}',
  }).target,
)!;

test('each dependency that the run starts has an experiment, which runs only by name', () => {
  expect(startupSuite(application)).toMatchObject([{ name: 'startup/db-down', onlyIfNamed: true }]);
});

test.each([
  ['ready', 'pass'],
  ['exited', 'pass'],
  ['late', 'fail'],
])('a start that ends as %s is a %s', (end, verdict) => {
  const check = startupSuite(application)[0]!.checks.find(({ name }) => name === 'starts-or-exits')!;
  const history = recordHistory();
  history.startClock({ nowNs: () => 0 });
  history.faultEvent({ f: 'start-without', phase: 'proved', value: { evidence: { starts: { server: end } } } });

  expect(check.onlyWarns).toBeUndefined();
  expect(check.check(history.frozen())).toMatchObject({ verdict });
});

const server = { name: 'server', index: 0 };

/** The start of the server during the outage, at some time after its beginning. `dbAtMs` is infinite while db is down. */
type Habit = (atMs: number, dbAtMs: number) => boolean | Error;

/** Runs the fault on virtual time, where a start times out after 20 s. */
async function proofOf(habit: Habit, { dbStartMs = 100, usualStartMs = 100, calls = true } = {}) {
  vi.useFakeTimers({ now: 0 });
  onTestFinished(() => void vi.useRealTimers());
  const sleep = (ms: number) => new Promise((wake) => setTimeout(wake, ms));
  let [starts, sentBytes, dbAtMs] = [0, 0, Number.POSITIVE_INFINITY];
  async function start({ name }: ClusterNode, options?: { mayGoOn(): boolean }): Promise<unknown> {
    if (name === 'db') return sleep(dbStartMs).then(() => (dbAtMs = Date.now()));
    if (++starts !== 2) return sleep(usualStartMs).then(() => (sentBytes += Number(calls)));
    for (const beganMs = Date.now(); Date.now() - beganMs < 20_000 || options?.mayGoOn(); await sleep(500)) {
      const end = habit(Date.now() - beganMs, dbAtMs - beganMs);
      if (end) return end === true || Promise.reject(end);
    }
    throw new NodeDidNotStart(server, 'no answer', 'late');
  }
  const done = async () => undefined;
  const cluster = {
    processes: { kill: done, state: async () => 'gone', start },
    links: { calls: { traffic: async () => [{ from: 'server', to: 'db', sentBytes }] } },
    clock: { sleep, nowNs: () => Date.now() * 1e6 },
  } as unknown as Cluster;
  // There a killed dependency has no proxy to close.
  const hosting = { ...application.hosting, target: { ...application.hosting.target, environment: 'namespaces' } };
  const { fault } = startupSuite({ ...application, hosting })[0]!.timeline[0]!;
  const healing: Healing = { register: done, now: done, scope: () => healing };
  const victims = [server, { name: 'db', index: 1 }];
  const [captured] = await Promise.all([fault.inject(cluster, victims, healing), vi.runAllTimersAsync()]);
  return fault.prove(cluster, victims, captured);
}

test.each<[string, string, Habit, object]>([
  ['exits', 'exited', () => new NodeDidNotStart(server, 'exit code 1', 'exited'), {}],
  ['hangs', 'late', () => false, {}],
  ['waits for a slow dependency', 'ready', (atMs, dbAtMs) => atMs > dbAtMs, { dbStartMs: 40_000 }],
  ['doubles its pause', 'ready', (atMs, dbAtMs) => atMs > 2 * dbAtMs, { dbStartMs: 40_000 }],
  ['loads for 15 s, and then tries once', 'late', (_, dbAtMs) => dbAtMs < 15_000, { usualStartMs: 15_000 }],
])('a server that %s ends as %s', async (_, end, habit, times) => {
  expect(await proofOf(habit, times)).toMatchObject({ proved: true, evidence: { starts: { server: end } } });
});

test.each([
  [new Error('spawn EAGAIN'), 'the run could not start server: spawn EAGAIN'],
  [true, 'neither the start of server nor the requests after it call db'],
])('a start that ends with %s and never calls verifies nothing', async (end, reason) => {
  expect(await proofOf(() => end, { calls: false })).toEqual({ proved: false, reason });
});
