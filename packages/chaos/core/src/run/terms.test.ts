import { completedOperations, type Json, linearizable, noLostElements, noLostWrites, recovered } from '@qflow/checkers';
import { fakeEnvironment, fakeTarget } from '@qflow/testkit';
import { describe, expect, test } from 'vitest';
import type { Outcome, PlannedOperation } from '../cluster/client.ts';
import type { Environment } from '../cluster/environment.ts';
import type { Terms } from '../cluster/promises.ts';
import { type ExperimentDefinition, experiment } from '../experiment/define.ts';
import { at } from '../experiment/timeline.ts';
import { crash } from '../faults/crash.ts';
import { pause } from '../faults/pause.ts';
import { slow } from '../faults/slow.ts';
import type { FaultRecord } from '../result/result.ts';
import { settingsSchema } from '../settings/settings.ts';
import { register } from '../workloads/register.ts';
import { set } from '../workloads/set.ts';
import { memoryPlace } from './place.ts';
import { ChaosTestRunner } from './runner.ts';
import { ChaosTestSuite } from './suite.ts';

interface Moment extends PlannedOperation {
  readonly node: string;
  readonly nowMs: number;
  /** Time for which a node has been down; 0 while all run. */
  readonly downMs: number;
  readonly wasRestarted: boolean;
  /** Time since a node was last seen down; infinite before any fault. */
  readonly upMs: number;
  /** Gives no response until the client's timeout. */
  hang(): Promise<Outcome>;
  /** Names of the nodes that are down. */
  readonly down: readonly string[];
  /** Every acknowledged write, oldest first. */
  readonly log: { readonly key: string | undefined; readonly value: Json; readonly atMs: number }[];
}

/** A habit of a store: its own outcome of a request, or nothing for the sound one. */
type Habit = (moment: Moment) => Outcome | Promise<Outcome> | false | undefined;

const refused: Outcome = { type: 'fail', error: '503' };
const readAsOf = ({ log, key }: Moment, ms: number): Outcome => ({
  type: 'ok',
  value: log.findLast((write) => write.key === key && write.atMs <= ms)?.value ?? null,
});

function storeWith(habit: Habit): Environment {
  const fake = fakeEnvironment();
  const log: Moment['log'] = [];
  let wholeAtMs = 0;
  let downAtMs = -Infinity;
  const hang = () => fake.clock.sleep(2_000).then((): Outcome => ({ type: 'info', error: 'no response' }));
  async function apply(node: string, operation: PlannedOperation): Promise<Outcome> {
    const { nodes } = fake.clusters.at(-1)!.system;
    const nowMs = fake.clock.nowNs() / 1e6;
    if (nodes.every(({ state }) => state === 'running')) wholeAtMs = nowMs;
    else downAtMs = nowMs;
    const wasRestarted = nodes.some(({ incarnation }) => incarnation > 1);
    const down = nodes.flatMap(({ state }, index) => (state === 'running' ? [] : [`n${index + 1}`]));
    const times = { nowMs, downMs: nowMs - wholeAtMs, upMs: nowMs - downAtMs };
    const moment = { ...operation, ...times, node, down, wasRestarted, log, hang };
    const outcome = habit(moment) || (operation.f === 'read' && readAsOf(moment, nowMs));
    if (outcome) return outcome;
    log.push({ key: operation.key, value: operation.value, atMs: nowMs });
    return { type: 'ok', value: operation.value };
  }
  return {
    ...fake,
    deploy: async (request) => ({
      ...(await fake.deploy(request)),
      client: ({ name }) => ({ apply: (operation) => apply(name, operation), close: () => undefined }),
    }),
  };
}

const optionsOf = (habit: Habit | Environment, terms: Terms, settings: object) => ({
  environment: typeof habit === 'function' ? storeWith(habit) : habit,
  target: { ...fakeTarget, workloads: ['register', 'set'], promises: {}, ...terms },
  settings: settingsSchema.parse(settings),
  seed: 7,
  runId: 'r1',
});

const experimentWith = (changes: Partial<ExperimentDefinition>) =>
  experiment({
    name: 'nodes/leader-failure',
    question: 'Does the store survive its leader?',
    expectation: 'It does.',
    cluster: { nodes: 4 },
    workload: register({ ratePerSecond: 20, mix: { read: 1, write: 1, cas: 0 } }),
    timeline: [at(500, crash({ nodes: 'leader' }), { lastsMs: 3_000, awaitsFailover: true })],
    harmMs: 5_000,
    recovery: { withinMs: 10_000 },
    checks: [
      linearizable(),
      noLostWrites(),
      recovered({ withinMs: 2_000 }),
      completedOperations({ atLeast: 50, phase: 'harm' }),
    ],
    ...changes,
  });

async function run(
  habit: Habit | Environment,
  terms: Terms = {},
  changes: Partial<ExperimentDefinition> = {},
  settings = {},
) {
  const written = experimentWith(changes);
  const runner = new ChaosTestRunner(optionsOf(habit, terms, settings));
  return (await runner.run(written, await memoryPlace().open(written.name))).detail;
}

const sound: Habit = () => undefined;
const passed = { verdict: 'pass' };
const failed = (words: string) => ({ verdict: 'fail', reason: expect.stringContaining(words) });
const untimed = { checks: [completedOperations({ atLeast: 1 })] };

describe('a store that names no leader', () => {
  function withoutLeader(habit: Habit): Environment {
    const store = storeWith(habit);
    return {
      ...store,
      async deploy(request) {
        const cluster = await store.deploy(request);
        return { ...cluster, observe: async (ms) => (await cluster.observe(ms)).map(({ leader: _, ...rest }) => rest) };
      },
    };
  }
  const terms = { promises: { failoverMs: 2_000 } };

  test.each(['n1', 'n2', 'n3', 'n4'])('fails where no node takes over from %s', async (leader) => {
    const store = withoutLeader(({ down }) => down.includes(leader) && refused);

    expect(await run(store, terms, untimed)).toMatchObject(failed(`of the crash of ${leader}`));
  });

  test('passes once it has survived the crash of each node', async () => {
    const faults = ['n1', 'n2', 'n3', 'n4'].map((name) => ({ nodes: [name] }));

    expect(await run(withoutLeader(sound), terms)).toMatchObject({ ...passed, faults });
  });
});

describe('recovery', () => {
  const flaps =
    (kind: string, goodMs: number): Habit =>
    ({ f, wasRestarted, nowMs }) =>
      wasRestarted && f === kind && nowMs % 5_000 > goodMs && refused;

  test.each([
    ['write', 1_000],
    ['write', 4_000],
    ['read', 1_000],
    ['read', 4_000],
  ])('fails where each %s is served for only %i ms of five seconds', async (kind, goodMs) => {
    expect(await run(flaps(kind, goodMs), {}, untimed)).toMatchObject(failed(`${kind}s are not served steadily`));
  });

  test('probes reads where the workload only writes', async () => {
    const onlyWrites = { ...untimed, workload: set({ ratePerSecond: 20 }) };

    expect(await run(flaps('read', 1_000), {}, onlyWrites)).toMatchObject(failed('reads are not served steadily'));
    expect(await run(sound, {}, onlyWrites)).toMatchObject(passed);
  });

  test('passes with a rare error, and fails with a frequent one', async () => {
    let count = 0;
    const oneIn =
      (every: number): Habit =>
      ({ wasRestarted }) =>
        wasRestarted && ++count % every === 0 && refused;

    expect(await run(oneIn(40))).toMatchObject(passed);
    expect(await run(oneIn(5))).toMatchObject(failed('not served steadily'));
  });

  test('takes as long as promised, and the time to confirm it does not count', async () => {
    const warmsUp: Habit = ({ wasRestarted, nowMs }) => wasRestarted && nowMs < 20_000 && refused;

    expect(await run(warmsUp, {}, untimed)).toMatchObject(failed('promises.within changes it'));
    expect(await run(warmsUp, { promises: { withinMs: 20_000 } })).toMatchObject(passed);
    expect(await run(sound, { promises: { withinMs: 1_000 } })).toMatchObject(passed);
  });
});

describe('a recovery that takes 8 s', () => {
  const promised = (withinMs: number): Terms => ({ promises: { withinMs } });
  const isLate = ({ down, upMs }: Moment): boolean => down.length === 0 && upMs < 8_000;
  const refuses: Habit = (moment) => isLate(moment) && refused;
  const hangsAtOneNode: Habit = (moment) => isLate(moment) && moment.node === 'n3' && moment.hang();
  const refusesReadsAtOneNode: Habit = (moment) => moment.node === 'n3' && moment.f === 'read' && refuses(moment);
  const restartOf = (atMs: number) => at(atMs, crash({ nodes: { names: ['n4'] } }), { lastsMs: 1_000 });
  const thenIdle = { ...untimed, timeline: [restartOf(500)], harmMs: 20_000 };
  const near8s = expect.closeTo(8_000, -3.3);

  test.each([
    ['everywhere', refuses],
    ['at one node that hangs', hangsAtOneNode],
    ['for the reads of one node', refusesReadsAtOneNode],
  ])('%s breaks a promise of 4 s and keeps one of 10 s, long before the fault phase ends', async (_, habit) => {
    expect(await run(habit, promised(4_000), thenIdle)).toMatchObject(failed('the recovery took'));
    expect(await run(habit, promised(10_000), thenIdle)).toMatchObject(passed);
  });

  test.each([4_000, 10_000])(
    'has one figure in the check, the metric and the chart, under a promise of %i ms',
    async (withinMs) => {
      const { checks, metrics, recoveries, faults } = await run(hangsAtOneNode, promised(withinMs), thenIdle);

      const [{ tookMs }] = checks.find(({ name }) => name === 'back-to-steady-state')!.evidence as [{ tookMs: number }];
      const fromMs = faults[0]!.healedAtMs!;
      expect(tookMs).toEqual(near8s);
      expect(metrics.healToRecovery?.value).toBeCloseTo(tookMs);
      expect(recoveries).toEqual([{ fromMs, toMs: expect.closeTo(fromMs + tookMs), isOver: true }]);
      expect(metrics.mttr?.value).toEqual(near8s);
    },
  );

  test('of reads is timed where the workload only writes', async () => {
    const changes = { ...thenIdle, workload: set({ ratePerSecond: 20 }) };

    const { verdict, metrics } = await run(refusesReadsAtOneNode, promised(10_000), changes);

    expect([verdict, metrics.healToRecovery?.value]).toEqual(['pass', near8s]);
  });

  test('fails after an earlier fault too, and holds the next one back', async () => {
    let isFirst = true;
    const once: Habit = (moment) => {
      if (moment.wasRestarted && moment.down.length > 0) isFirst = false;
      return isFirst && hangsAtOneNode(moment);
    };
    const twice = { ...untimed, timeline: [restartOf(500), restartOf(2_000)], harmMs: 4_000 };

    const { faults, ...detail } = await run(once, promised(4_000), twice);

    expect(detail).toMatchObject(failed(' n3'));
    expect(faults[1]!.injectedAtMs! - faults[0]!.healedAtMs!).toBeGreaterThan(8_000);
  });

  test.each([
    ['last', [restartOf(500)]],
    ['first', [restartOf(500), at(15_000, pause({ nodes: { names: ['n1'] } }), { lastsMs: 1 })]],
  ])('fails after the %s fault on a target without promises, whose timeline does not wait', async (_, timeline) => {
    const afterRestart: Habit = (moment) => moment.nowMs < 15_000 && refuses(moment);
    const changes = { ...thenIdle, timeline, recovery: { withinMs: 4_000 } };

    expect(await run(afterRestart, { promises: undefined }, changes)).toMatchObject(failed('back-to-steady-state'));
  });

  test('is not confused with a later outage, which fails only if it outlasts the bound', async () => {
    const downFor =
      (ms: number): Habit =>
      ({ upMs, f }) =>
        f === 'write' && upMs > 9_000 && upMs < 9_000 + ms && refused;

    expect(await run(downFor(1_000), promised(4_000), thenIdle)).toMatchObject(passed);
    expect(await run(downFor(9_000), promised(4_000), thenIdle)).toMatchObject(failed('service stopped again'));
  });

  test('of a replica counts from the removal, although the run was confirming service meanwhile', async () => {
    const catchesUp: Habit = (moment) =>
      isLate(moment) && moment.f === 'read' && moment.node === 'n2' && readAsOf(moment, moment.nowMs - moment.upMs);
    const eventual = (withinMs: number): Terms => ({ promises: { withinMs, consistency: 'eventual' } });
    const changes = { ...thenIdle, harmMs: 2_000 };
    const steadyLag: Habit = (moment) =>
      moment.wasRestarted && moment.f === 'read' && readAsOf(moment, moment.nowMs - 3_000);

    expect(await run(catchesUp, eventual(6_500), changes)).toMatchObject(failed('acknowledged writes were late'));
    expect(await run(catchesUp, eventual(10_000), changes)).toMatchObject(passed);
    expect(await run(steadyLag, eventual(4_000), changes)).toMatchObject(passed);
  });
});

describe('a timeline that waits for an election of 7 s', () => {
  const elects: Habit = ({ down, downMs }) => down.includes('n1') && downMs < 7_000 && refused;
  const on = (name: string) => ({ nodes: { names: [name] } });
  const lengthOf = ({ injectedAtMs, removalAtMs }: FaultRecord): number => removalAtMs! - injectedAtMs!;

  test('keeps faults together that were meant to overlap', async () => {
    const timeline = [
      at(0, slow({ ...on('n2'), stoppedShare: [0.1, 0.2] }), { lastsMs: 5_000 }),
      at(1_000, crash(on('n1')), { lastsMs: 500, awaitsFailover: true }),
      at(3_000, pause(on('n3')), { lastsMs: 500 }),
    ];

    const { verdict, faults } = await run(elects, {}, { ...untimed, cluster: { nodes: 7 }, timeline });

    expect(verdict).toBe('pass');
    expect(faults[2]!.injectedAtMs! - faults[1]!.injectedAtMs!).toBeGreaterThan(8_900);
    expect(faults[0]!.removalAtMs).toBeGreaterThan(faults[2]!.healedAtMs!);
  });

  test('measures that election once, and makes the faults of all experiments outlast it', async () => {
    const measured: unknown[] = [];
    const timeline = [at(0, pause(on('n3')), { lastsMs: 250, outlastsFailover: true })];
    const { nodeFailure } = await new ChaosTestSuite({
      ...optionsOf(elects, {}, {}),
      catalogue: ['nodes/one', 'nodes/two'].map((name) => experimentWith({ ...untimed, name, timeline })),
      ...{ names: [], version: '0', place: memoryPlace(), reporters: [] },
      onFailoverMeasured: (ms) => measured.push(ms),
    }).run();

    expect(measured).toEqual([expect.closeTo(7_000, -3)]);
    for (const { verdict, faults } of nodeFailure.details) {
      expect([verdict, faults.length, lengthOf(faults[0]!)]).toEqual(['pass', 1, expect.closeTo(14_000, -3)]);
    }
  });

  test('goes by the promise where nothing was measured, and says so where there is none either', async () => {
    const changes = { ...untimed, timeline: [at(0, pause(on('n3')), { lastsMs: 250, outlastsFailover: true })] };

    const promised = await run(elects, { promises: { failoverMs: 9_000 } }, changes);

    expect(lengthOf(promised.faults[0]!)).toBeCloseTo(9_000, -3);
    expect((await run(elects, {}, changes)).leftOut).toMatchObject([{ what: 'faults that outlast a failover' }]);
  });
});

describe('failover', () => {
  const electsIn =
    (ms: number): Habit =>
    ({ downMs }) =>
      downMs > 0 && downMs < ms && refused;

  test('a slow election fails the default, names its key, and passes once promised', async () => {
    expect(await run(electsIn(11_000))).toMatchObject(failed('promises.failover changes it'));
    expect(await run(electsIn(11_000), { promises: { failoverMs: 15_000 } })).toMatchObject(passed);
    expect(await run(electsIn(1_500), { promises: { failoverMs: 1_000 } })).toMatchObject(failed('fails-over'));
  });

  test('a promised outage trips no stop condition', async () => {
    expect(await run(electsIn(80_000), { promises: { failoverMs: 90_000 }, ratePerSecond: 2 })).toMatchObject(passed);
  });

  test('the fault outlasts the election, so a new leader that forgets is found', async () => {
    const forgets: Habit = (moment) => {
      if (moment.downMs >= 11_000) moment.log.length = 0;
      return electsIn(11_000)(moment);
    };

    expect(await run(forgets, {}, { checks: [linearizable()] })).toMatchObject(failed('linearizable'));
  });

  test('without a failover and without a promise the run is inconclusive', async () => {
    expect(await run(electsIn(Infinity), {}, untimed)).toMatchObject({
      verdict: 'inconclusive',
      reason: expect.stringContaining('no failover was tested'),
    });
  });
});

describe('eventual consistency', () => {
  const eventual: Terms = { promises: { consistency: 'eventual' } };
  const lagsBy =
    (ms: number): Habit =>
    (moment) =>
      moment.f === 'read' && moment.node === 'n2' && moment.wasRestarted && readAsOf(moment, moment.nowMs - ms);

  test('stale reads fail the default, name its key, and pass once allowed', async () => {
    expect(await run(lagsBy(3_000))).toMatchObject(failed('promises.consistency: eventual'));
    expect(await run(lagsBy(3_000), eventual)).toMatchObject(passed);
  });

  test('a node that never catches up fails', async () => {
    expect(await run(lagsBy(Infinity), eventual)).toMatchObject({ verdict: 'fail' });
  });

  test('later writes do not hide a loss', async () => {
    const forgets: Habit = ({ downMs, log }) => void (downMs > 0 && log.splice(0));

    expect(await run(forgets, eventual)).toMatchObject(failed('no-lost-writes'));
  });

  test('a value that no client wrote fails', async () => {
    const invents: Habit = ({ f, downMs }) => f === 'read' && downMs > 0 && { type: 'ok', value: 'other' };

    expect(await run(invents, eventual)).toMatchObject(failed('no client had written'));
  });
});

describe('a long run', () => {
  const outage = {
    ...untimed,
    beyondTolerance: { nodes: 4, why: 'it is the question' },
    timeline: [at(500, crash({ nodes: 'all' }))],
  };

  test('repeats its faults at their own length', async () => {
    const result = await run(({ downMs }) => downMs > 0 && refused, { ratePerSecond: 5 }, outage, {
      duration: 120_000,
    });

    expect(result).toMatchObject({ verdict: 'pass', settings: { duration: 120_000 } });
    expect(result.faults.length).toBeGreaterThan(8);
    for (const { injectedAtMs, healedAtMs } of result.faults) expect(healedAtMs! - injectedAtMs!).toBeLessThan(5_000);
  });

  test('ends with a failure at the first round that the system does not recover from', async () => {
    const result = await run(({ wasRestarted }) => wasRestarted && refused, {}, outage, { duration: 120_000 });

    expect(result).toMatchObject({ ...failed('promises.within'), faults: [{ fault: 'crash' }] });
  });
});

/** The store as a real one, on a host that may be starved. */
function real(habit: Habit, load = 0): Environment {
  const store = storeWith(habit);
  return {
    ...store,
    async deploy(request) {
      const { fingerprint: _, ...cluster } = await store.deploy(request);
      return { ...cluster, host: async () => ({ ...(await cluster.host()), load }) };
    },
  };
}
const restart = { timeline: [at(500, crash({ nodes: { names: ['n4'] } }), { lastsMs: 1_000 })], harmMs: 2_000 };

describe('a store that queues its writes', () => {
  const ofSet = { ...restart, workload: set({ ratePerSecond: 10 }), checks: [noLostElements()] };
  /** After the restart it applies one write in `everyMs`, and never the one named. */
  function queueing(everyMs: number, dropped?: string): Habit {
    let restartedAtMs: number | undefined;
    return ({ f, log, nowMs, wasRestarted }) => {
      if (wasRestarted) restartedAtMs ??= nowMs;
      const applied = log.slice(0, restartedAtMs === undefined ? undefined : (nowMs - restartedAtMs) / everyMs);
      return f === 'read' && { type: 'ok', value: applied.map(({ value }) => value).filter((one) => one !== dropped) };
    };
  }

  test.each([
    [100, undefined, 'pass', 'no-lost-elements'],
    [400, undefined, 'inconclusive', 'were late, and none is lost'],
    [400, 10_000, 'fail', 'were late, and none is lost'],
    [2_000, undefined, 'inconclusive', 'still showing up'],
  ])('at %i ms a write, with the bound %s, is a %s', async (everyMs, withinMs, verdict, words) => {
    expect(await run(real(queueing(everyMs)), { promises: { withinMs } }, ofSet)).toMatchObject({
      verdict,
      reason: expect.stringContaining(words),
    });
  });

  test('has lost only the write that is missing once it has come to rest', async () => {
    expect(await run(real(queueing(400, 'e3')), {}, ofSet)).toMatchObject(failed('no-lost-elements: 1 of '));
  });

  test('gets its stale reads explained by the 202', async () => {
    const accepting: Habit = (moment) => {
      if (moment.f === 'read') return readAsOf(moment, moment.nowMs - 500);
      moment.log.push({ key: moment.key, value: moment.value, atMs: moment.nowMs });
      return { type: 'ok', value: moment.value, exchange: { request: 'PUT /', response: '202', status: 202 } };
    };

    expect(await run(accepting)).toMatchObject(failed('writes got 202 Accepted'));
  });
});

describe('an application that gives prompt errors after a restart', () => {
  const application = { ...restart, ...untimed, isOfApplication: true } as const;
  const errors = (status: number, share: number, forMs = Infinity): Habit => {
    let [restartedAtMs, count] = [Infinity, 0];
    const exchange = { request: 'POST /', response: String(status), status };
    return ({ f, wasRestarted, nowMs }) => {
      if (wasRestarted) restartedAtMs = Math.min(restartedAtMs, nowMs);
      const isDue = f === 'write' && wasRestarted && nowMs < restartedAtMs + forMs;
      return isDue && count++ % 10 < 10 * share && { type: 'info', error: String(status), exchange };
    };
  };
  const withoutLeader = (store: Environment): Environment => ({
    ...store,
    async deploy(request) {
      const cluster = await store.deploy(request);
      return { ...cluster, observe: async (ms) => (await cluster.observe(ms)).map(({ leader: _, ...rest }) => rest) };
    },
  });
  const starved = (habit: Habit) => run(withoutLeader(real(habit, 1_000)), {}, application);

  test.each([1, 0.7, 0.2])('fails on a starved host too, at a share of %s', async (share) => {
    expect(await starved(errors(500, share))).toMatchObject(failed('recovers: '));
  });

  test('is excused on a starved host where it is only late', async () => {
    expect(await starved(errors(500, 1, 14_000))).toMatchObject({ verdict: 'inconclusive' });
    expect(await run(withoutLeader(real(errors(500, 1, 14_000))), {}, application)).toMatchObject(failed('recovers: '));
  });

  test('is told of "refused" for a 409, and not for a 429', async () => {
    expect(await starved(errors(409, 0.9))).toMatchObject(failed('add "refused: [409]"'));
    expect((await starved(errors(429, 0.9))).reason).not.toContain('refused');
  });
});

test.each([
  [false, ['baseline', 'invariant', 'harm']],
  [true, ['baseline', 'invariant', 'baseline', 'harm']],
])('an invariant that is broken under load (%s) is judged at rest, before a new baseline', async (isBroken, phases) => {
  const sentAtRest: number[] = [];
  const workload: ExperimentDefinition['workload'] = {
    ...register({ ratePerSecond: 20, mix: { read: 1, write: 1, cas: 0 } }),
    invariant: {
      isBroken: async () => isBroken,
      async recordAtRest({ cluster, history, signal }) {
        const before = history.soFar().events.length;
        await cluster.clock.sleep(1_000, signal);
        sentAtRest.push(history.soFar().events.length - before);
      },
    },
  };
  const detail = await run(sound, {}, { ...untimed, workload });

  expect(detail).toMatchObject({ ...passed, metrics: { availability: { value: 1 } } });
  expect(detail.phases.map(({ phase }) => phase).join()).toContain(phases.join());
  expect(sentAtRest).toEqual(isBroken ? [0] : []);
});
