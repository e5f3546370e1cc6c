import { type HistoryEvent, isFaultEvent, isOperation, linearizable, recovered } from '@qflow/checkers';
import { fakeEnvironment, fakeTarget } from '@qflow/testkit';
import { describe, expect, test } from 'vitest';
import type { Environment } from '../../cluster/environment.ts';
import { experiment } from '../../experiment/define.ts';
import { at, type TimelineEntry } from '../../experiment/timeline.ts';
import { failedChecks } from '../../exploration/failure.ts';
import { crash } from '../../faults/crash.ts';
import { settingsSchema } from '../../settings/settings.ts';
import { register } from '../../workloads/register.ts';
import { memoryPlace } from '../place.ts';
import { ChaosTestRunner } from '../runner.ts';

/** Times count from the first kill. */
interface Store {
  readonly refusesForMs?: number;
  /** Null: the store has no health check. */
  readonly unreadyForMs?: number | null;
}

async function run(timeline: readonly TimelineEntry[], { refusesForMs = 0, unreadyForMs = 0 }: Store = {}) {
  const fake = fakeEnvironment();
  const events: HistoryEvent[] = [];
  const killsMs: number[] = [];
  const isWithin = (ms: number): boolean => killsMs.length > 0 && fake.clock.nowNs() / 1e6 < killsMs[0]! + ms;
  const environment: Environment = {
    ...fake,
    async deploy(request) {
      const cluster = await fake.deploy(request);
      const health = () => (unreadyForMs === null ? {} : { ready: !isWithin(unreadyForMs) });
      return {
        ...cluster,
        observe: async (withinMs) => (await cluster.observe(withinMs)).map((seen) => ({ ...seen, ...health() })),
        client(node) {
          const client = cluster.client(node);
          return {
            apply: async (...sent) => (isWithin(refusesForMs) ? { type: 'fail', error: '504' } : client.apply(...sent)),
            close: () => client.close(),
          };
        },
      };
    },
  };
  const written = experiment({
    name: 'nodes/maintenance',
    question: 'Does the store survive its operator?',
    expectation: 'It does.',
    cluster: { nodes: 4 },
    workload: register({ ratePerSecond: 10 }),
    timeline,
    recovery: { withinMs: 8_000 },
    checks: [linearizable(), recovered({ withinMs: 5_000 })],
  });
  const historyEvent = (event: HistoryEvent): void => {
    events.push(event);
    if (isFaultEvent(event) && event.f === 'processes.kill') killsMs.push(event.time / 1e6);
  };
  const target = { ...fakeTarget, promises: {} };
  const runner = new ChaosTestRunner({ environment, target, settings: settingsSchema.parse({}), seed: 7, runId: 'r1' });
  const { detail } = await runner.run(written, { ...(await memoryPlace().open(written.name)), historyEvent });
  return { ...detail, events, killsMs };
}

const kill = (name: string) => crash({ nodes: { names: [name] } });
const first = at(500, kill('n2'), { lastsMs: 500 });

describe('a quiet phase', () => {
  const quiet = [at(500, kill('n2'), { lastsMs: 12_000, quiet: true }), at(13_000, kill('n3'), { quiet: true })];

  test('has no request from its first fault to the removal of its last, and is no outage', async () => {
    const { verdict, events, faults } = await run(quiet);
    const from = events.findIndex((event) => isFaultEvent(event) && event.f === 'processes.kill');
    const to = events.findLastIndex((event) => isFaultEvent(event) && event.phase === 'healed');

    expect(verdict).toBe('pass');
    expect(events.slice(from, to).filter(isOperation)).toEqual([]);
    expect(faults).toMatchObject([{ asked: { atMs: 500 } }, { asked: { atMs: 13_000 } }]);
  });

  test('is followed by load that must be served', async () => {
    expect(failedChecks(await run(quiet, { refusesForMs: Infinity }))).toContain('recovered');
  });
});

describe('a step that waits for readiness', () => {
  const steps = [first, at(1_100, kill('n3'), { lastsMs: 500, whenReady: true })];

  test('comes once all nodes are ready', async () => {
    const { verdict, killsMs } = await run(steps, { unreadyForMs: 6_000 });
    expect(verdict).toBe('pass');
    expect(killsMs[1]! - killsMs[0]!).toBeGreaterThanOrEqual(6_000);
  });

  test('is skipped, and fails the run, when they never are', async () => {
    const { verdict, reason, killsMs } = await run(steps, { unreadyForMs: Infinity });
    expect([verdict, killsMs.length]).toEqual(['fail', 1]);
    expect(reason).toContain('n2 does not report ready');
  });
});

test.each<[string, Store, boolean]>([
  ['reports ready and never serves again', { refusesForMs: Infinity }, true],
  ['admits that it cannot serve', { refusesForMs: Infinity, unreadyForMs: Infinity }, false],
  ['has no health check', { refusesForMs: Infinity, unreadyForMs: null }, false],
  ['reports ready throughout an election', { refusesForMs: 4_000 }, false],
])('honest-health of a store that %s', async (_, store, fails) => {
  expect(failedChecks(await run([first], store)).includes('honest-health')).toBe(fails);
});
