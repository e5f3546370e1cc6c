import { agreement, type Checker, fail, isPhase, linearizable, noLostWrites, pass, recovered } from '@qflow/checkers';
import { type FakeEnvironment, type Flaws, fakeEnvironment, fakeTarget } from '@qflow/testkit';
import { expect, test } from 'vitest';
import type { ClusterNode } from '../cluster/cluster.ts';
import { type ExperimentDefinition, experiment } from '../experiment/define.ts';
import { at, every, seconds } from '../experiment/timeline.ts';
import { crash } from '../faults/crash.ts';
import type { Fault } from '../faults/fault.ts';
import { pause } from '../faults/pause.ts';
import type { Progress } from '../result/reporter.ts';
import { type ChaosTestResults, resultSchema } from '../result/result.ts';
import type { Alert, AlertChannel } from '../safety/alert.ts';
import { safetyRulesSchema } from '../safety/rules.ts';
import { settingsSchema } from '../settings/settings.ts';
import { register } from '../workloads/register.ts';
import { Interrupted } from './interrupted.ts';
import { memoryPlace } from './place.ts';
import { ChaosTestSuite, type SuiteOptions } from './suite.ts';

const definition: ExperimentDefinition = {
  name: 'nodes/leader-failure',
  question: 'Does a leader take acknowledged writes with it when it crashes?',
  expectation: 'Another node leads soon, and every acknowledged write is still there.',
  cluster: { nodes: 4 },
  workload: register({ ratePerSecond: 50 }),
  timeline: [at(seconds(1), crash({ nodes: 'leader' }), { lastsMs: seconds(1) })],
  harmMs: seconds(3),
  recovery: { withinMs: seconds(5) },
  checks: [linearizable(), agreement(), noLostWrites(), recovered({ withinMs: 2_000 })],
};

interface Setup {
  readonly flaws?: Flaws;
  readonly changes?: Partial<ExperimentDefinition>;
  readonly settings?: object;
  readonly more?: Partial<SuiteOptions>;
  readonly environment?: FakeEnvironment;
}

function suiteOf({ flaws, changes, settings = {}, more = {}, environment = fakeEnvironment(flaws) }: Setup) {
  const suite = new ChaosTestSuite({
    catalogue: [experiment({ ...definition, ...changes })],
    names: [],
    environment,
    target: fakeTarget,
    settings: settingsSchema.parse(settings),
    seed: 7,
    runId: 'r1',
    version: '0.1.0',
    place: memoryPlace(),
    reporters: [],
    ...more,
  });
  return { suite, environment };
}

async function run(setup: Setup = {}) {
  const { suite, environment } = suiteOf(setup);
  const results = await suite.run();
  return { results, detail: only(results), environment, exitCode: results.exitCode };
}

const rules = (said: object) => safetyRulesSchema.parse(said);

const only = ({ nodeFailure }: ChaosTestResults) => nodeFailure.details[0]!;

test('a passing run: every phase in order, harm proved and healed, a result that fits its schema', async () => {
  const { results, detail, environment } = await run();

  expect(resultSchema.parse(results)).toEqual(results);
  expect(results).toMatchObject({ exitCode: 0, summary: { totalTests: 1, passed: 1 } });
  expect(detail.verdict).toBe('pass');
  expect(detail.phases.map(({ phase }) => phase)).toEqual([
    'deploy',
    'steady-state',
    'baseline',
    'harm',
    'heal',
    'recovery',
    'final-reads',
    'judgement',
  ]);
  expect(detail.faults).toMatchObject([{ nodes: ['n1'], proof: { proved: true }, healed: { proved: true } }]);
  expect(results.nodeFailure.resilientBehaviors.map(({ mechanism }) => mechanism)).toEqual([
    'view-change',
    'catch-up',
    'sync-finished',
  ]);
  expect(environment.clusters.map(({ isStopped }) => isStopped)).toEqual([true]);
});

test('after a healing, clients read each register before they write it again', async () => {
  const writes = register({ keys: 3, mix: { read: 1e-9, write: 1, cas: 0 } });
  const readKeys: (string | undefined)[] = [];
  const readInstead: typeof writes.readInstead = (operation) => {
    readKeys.push(operation.key);
    return writes.readInstead!(operation);
  };

  const { detail } = await run({ changes: { workload: { ...writes, readInstead } } });

  expect(detail.verdict).toBe('pass');
  expect(readKeys.toSorted()).toEqual(['r1', 'r2', 'r3']);
});

test.for([
  { flaws: {}, verdict: 'pass', reason: 'hold under 1 verified fault' },
  { flaws: { neverStartsAgain: 'n3' }, verdict: 'fail', reason: 'starts-again: n3 cannot read its log' },
  { flaws: { neverStartsAgain: 'n3', starvedMs: 9_000 }, verdict: 'fail', reason: 'n3 cannot read its log' },
])('where all nodes restart before their own reads, $flaws gives $verdict', async ({ flaws, verdict, reason }) => {
  const { workload } = definition;

  const { detail } = await run({ flaws, changes: { workload: { ...workload, ownReads: workload.finalReads } } });

  expect(detail).toMatchObject({ verdict, reason: expect.stringContaining(reason) });
});

test('a node that does not start again says nothing once the watchdog is lost', async () => {
  const environment = fakeEnvironment({ neverStartsAgain: 'n3' });
  const { workload } = definition;
  // Any earlier, and the safety monitor would end the run.
  const finalReads = () => {
    const cluster = environment.clusters[0]!;
    const { start } = cluster.processes!;
    const loseWatchdog = () => Object.assign(cluster, { uncared: () => 'the watchdog has ended' });
    Object.assign(cluster.processes!, { start: (node: ClusterNode) => start(node).finally(loseWatchdog) });
    return workload.finalReads();
  };

  const { detail } = await run({ environment, changes: { workload: { ...workload, finalReads, ownReads: () => [] } } });

  expect(detail).toMatchObject({ verdict: 'inconclusive', reason: 'the run was cut short: n3 cannot read its log' });
});

test('a run that is to end on failure heals, and ends once a check has failed for good', async () => {
  const setup: Setup = { flaws: { losesWrites: true } };
  const whole = await run(setup);
  const { detail, environment } = await run({ ...setup, more: { endsOnFailure: true } });

  expect(detail).toMatchObject({ verdict: 'fail', reason: expect.stringContaining('linearizable: '), residue: [] });
  expect(detail.durationMs).toBeLessThan(whole.detail.durationMs);
  expect(detail.faults).toMatchObject([{ healed: { proved: true } }]);
  expect(environment.clusters.map(({ isStopped }) => isStopped)).toEqual([true]);
});

test('a run that is to end on failure is whole where no check has failed for good', async () => {
  const mayComeRight: Checker = {
    name: 'late',
    check: ({ events }) =>
      events.some((event) => isPhase(event) && event.phase === 'final-reads') ? pass() : fail('not yet', []),
  };
  const checks = [...definition.checks, mayComeRight];
  const { detail } = await run({ changes: { checks }, more: { endsOnFailure: true } });

  expect(detail.verdict).toBe('pass');
  expect(detail.phases.map(({ phase }) => phase)).toContain('final-reads');
});

test('the same seed gives the same run, another seed another', async () => {
  const historyOf = async (seed: number): Promise<string> => {
    const lines: string[] = [];
    const place = memoryPlace();
    const open = async (name: string) => ({
      ...(await place.open(name)),
      historyLine: (line: string) => lines.push(line),
    });
    await run({ more: { seed, place: { ...place, open } as never } });
    return lines.join('\n');
  };
  const first = await historyOf(1);

  expect(await historyOf(1)).toBe(first);
  expect(await historyOf(2)).not.toBe(first);
});

test.each<[string, Setup, string, number, string]>([
  ['a lost write', { flaws: { losesWrites: true } }, 'fail', 1, ''],
  [
    'no fail-over',
    { flaws: { neverFailsOver: true }, changes: { timeline: [at(0, crash({ nodes: 'leader' }))] } },
    'fail',
    1,
    'recovered',
  ],
  ['a node that stays behind', { flaws: { neverCatchesUp: true } }, 'fail', 1, 'back-to-steady-state'],
  ['residue', { flaws: { residue: 'a rule on n1' } }, 'fail', 5, 'left behind: a rule on n1'],
  ['an undo that fails', { flaws: { undoFails: 'processes.start' } }, 'fail', 5, ''],
  ['harm without effect', { flaws: { killDoesNothing: true } }, 'inconclusive', 3, 'a fault was not verified'],
  ['a deployment that fails', { flaws: { deployFails: true } }, 'inconclusive', 3, 'did not start: no room'],
  ['no steady state', { flaws: { deadNode: 'n3' } }, 'inconclusive', 3, 'no steady state: n3 did not serve'],
  ['a starved host', { flaws: { starvedMs: 20_000 } }, 'aborted', 4, 'stopped for safety: this machine did not run'],
  [
    'a bound missed on a starved host',
    { flaws: { starvedMs: 2_000, neverCatchesUp: true } },
    'inconclusive',
    3,
    'the host was starved',
  ],
  ['a control run', { settings: { failureRate: 0 } }, 'pass', 0, 'control run'],
  ['a ceiling too low', { settings: { blastRadius: 0.05 } }, 'not-runnable', 3, '--blast-radius 0.25'],
  ['no automatic recovery', { settings: { autoRecovery: false } }, 'inconclusive', 3, 'autoRecovery is off'],
])('%s', async (_, setup, verdict, code, reason) => {
  const { detail, results, exitCode, environment } = await run(setup);

  expect(resultSchema.safeParse(results).error).toBeUndefined();
  expect(detail).toMatchObject({ verdict, reason: expect.stringContaining(reason) });
  expect(exitCode).toBe(code);
  expect(environment.clusters.every(({ isStopped }) => isStopped)).toBe(true);
});

test('what an environment does not offer is not runnable, and says where it would be', async () => {
  const environment = { ...fakeEnvironment(), offers: ['processes.pause'] as const };
  const elsewhere = [{ name: 'processes', offers: fakeEnvironment().offers }] as const;

  const { detail, exitCode } = await run({ environment, more: { elsewhere } });

  expect(detail).toMatchObject({
    verdict: 'not-runnable',
    reason:
      'Fault "crash" needs processes.kill, which the "simulation" environment does not offer. Run it with --env processes.',
  });
  expect(exitCode).toBe(3);
  expect(environment.clusters).toHaveLength(0);
});

test('a system that never gets done with what it was asked for has not recovered', async () => {
  const { detail } = await run({ flaws: { neverFinishes: true } });

  expect(detail.checks.find(({ name }) => name === 'back-to-steady-state')).toMatchObject({
    verdict: 'fail',
    reason: expect.stringContaining('n1 says that 1 are still under way'),
  });
});

test('a stop condition heals at once and aborts', async () => {
  const { detail, environment } = await run({
    flaws: { neverFailsOver: true },
    changes: {
      harmMs: seconds(60),
      timeline: [at(seconds(1), crash({ nodes: 'leader' }))],
      stopConditions: [{ stop: 'availability-below', floor: 0.5, forMs: 1_000 }],
    },
  });

  expect(detail).toMatchObject({ verdict: 'aborted', reason: expect.stringContaining('the floor is 0.5') });
  expect(detail.durationMs).toBeLessThan(10_000);
  expect(detail.faults).toMatchObject([{ healed: { proved: true } }]);
  expect(environment.clusters[0]!.system.nodes.map(({ state }) => state)).not.toContain('gone');
});

const doomed: Partial<ExperimentDefinition> = {
  timeline: [at(seconds(1), crash({ nodes: 'leader' }))],
  stopConditions: [{ stop: 'availability-below', floor: 0.5, forMs: 500 }],
};
const several = (count: number, changes: Partial<ExperimentDefinition>) =>
  Array.from({ length: count }, (_, place) =>
    experiment({ ...definition, ...changes, name: `nodes/number-${place + 1}` }),
  );

test('after repeated aborts nothing more is injected, and the rest say why', async () => {
  const sent: Alert[] = [];
  const channel = (name: string, on: AlertChannel['on'], send: AlertChannel['send']) => ({ name, on, send });
  const told: Progress[] = [];
  const { results, environment, exitCode } = await run({
    flaws: { neverFailsOver: true },
    more: {
      catalogue: several(4, { ...doomed, harmMs: seconds(60) }),
      alerts: [
        channel('pager', ['abort'], async (alert) => void sent.push(alert)),
        channel('mail', ['failure', 'residue'], async (alert) => void sent.push(alert)),
        channel('broken', ['abort'], () => Promise.reject(new Error('refused'))),
      ],
      reporters: [{ name: 'ear', onProgress: (progress) => told.push(progress) }],
    },
  });

  expect(environment.clusters).toHaveLength(2);
  expect(results.nodeFailure.details.map(({ verdict }) => verdict)).toEqual(Array(4).fill('aborted'));
  expect(results.nodeFailure.details[3]!.reason).toMatch(
    /^not started: 2 experiments in a row were aborted, the last one nodes\/number-2: stopped for safety/,
  );
  expect(exitCode).toBe(4);
  expect(sent).toMatchObject([
    { event: 'abort', run: 'r1', experiment: 'nodes/number-1', reason: expect.stringContaining('the floor is 0.5') },
    { event: 'abort', experiment: 'nodes/number-2' },
  ]);
  expect(told.filter(({ kind }) => kind === 'alert')).toMatchObject([
    { channel: 'pager', failed: null },
    { channel: 'broken', failed: 'refused' },
    { channel: 'pager', failed: null },
    { channel: 'broken', failed: 'refused' },
  ]);
});

test('an abort takes harm away at once, and a restart may take its time', async () => {
  const told: Progress[] = [];
  const { detail } = await run({
    flaws: { neverFailsOver: true },
    changes: { ...doomed, harmMs: seconds(60) },
    more: { reporters: [{ name: 'ear', onProgress: (progress) => told.push(progress) }] },
  });

  const { harmRemovedMs, readyMs } = detail.abort!;
  expect(harmRemovedMs).toBeGreaterThan(0);
  expect(readyMs).toBeGreaterThanOrEqual(harmRemovedMs);
  expect(told.filter(({ kind }) => kind === 'cut' || kind === 'harm-removed')).toMatchObject([
    { reason: expect.stringContaining('the floor is 0.5') },
    { harmRemovedMs, readyMs },
  ]);
});

test('an abort between the journal entry and the kill reports the removal after the kill, and verifies it', async () => {
  const interruption = new AbortController();
  const late: Fault = {
    ...crash({ nodes: { names: ['n2'] } }),
    async inject({ clock, processes }, [node], healing) {
      await healing.register({ undo: 'processes.start', node: 'n2' });
      interruption.abort(new Interrupted('SIGINT'));
      await clock.sleep(150);
      await processes!.kill(node!);
      return null;
    },
  };
  const environment = fakeEnvironment();
  // As on a busy disk: the first undo finds nothing to do, and the kill lands while the journal records that.
  const write = async (): Promise<void> => environment.clusters[0]!.clock.sleep(200);
  const place = memoryPlace();
  const open: typeof place.open = async (name) => ({ ...(await place.open(name)), journal: { write } });

  const { detail } = await run({
    environment,
    changes: { timeline: [at(0, late)] },
    more: { signal: interruption.signal, place: { ...place, open } },
  });

  expect(detail).toMatchObject({ verdict: 'aborted', residue: [], faults: [{ healed: { proved: true } }] });
  expect(detail.abort!.harmRemovedMs).toBeGreaterThan(150);
});

test('a failure and what is left are told to whoever asked, and what is left opens the breaker', async () => {
  const sent: Alert[] = [];
  const { results, environment, exitCode } = await run({
    flaws: { residue: 'a stopped process' },
    more: {
      catalogue: several(2, {}),
      alerts: [{ name: 'mail', on: ['failure', 'residue'], send: async (alert) => void sent.push(alert) }],
    },
  });

  expect(sent).toMatchObject([
    { event: 'failure', experiment: 'nodes/number-1' },
    { event: 'residue', residue: [{ what: 'a stopped process' }] },
  ]);
  expect(environment.clusters).toHaveLength(1);
  expect(results.nodeFailure.details[1]).toMatchObject({
    verdict: 'aborted',
    reason: 'not started: nodes/number-1 left something behind: a stopped process',
  });
  expect(exitCode).toBe(5);
});

test.each<[string, Partial<SuiteOptions>, string]>([
  ['a label that is missing', { rules: rules({ requiredLabels: { stage: 'test' } }) }, 'carries no label "stage"'],
  [
    'a tolerance that nobody knows',
    { target: { ...fakeTarget, tolerance: () => Number.NaN } },
    'does not say how many of 4 faulty nodes it survives',
  ],
  [
    'a probe that nobody knows',
    { rules: rules({ stopConditions: [{ stop: 'probe', probe: 'queue', above: 1 }] }) },
    'the probe "queue", and there is none',
  ],
  [
    'what the target does not allow',
    { target: { ...fakeTarget, offers: ['processes.pause'] } },
    'which cannot be done to nodes of target "fake"',
  ],
])('is not runnable for %s, and starts nothing', async (_, more, words) => {
  const { detail, environment } = await run({ more });

  expect(detail).toMatchObject({ verdict: 'not-runnable', reason: expect.stringContaining(words) });
  expect(environment.clusters).toEqual([]);
});

test('a protected node is never chosen, and never harmed by name', async () => {
  const timeline = [
    at(seconds(0.2), pause({ nodes: { role: 'any', count: 1 } }), { lastsMs: 100, repeats: every(400, 5) }),
  ];
  const spared = rules({ protectedNodes: ['n1', 'n2', 'n3'] });
  const { detail } = await run({ changes: { timeline }, settings: { failureRate: 1 }, more: { rules: spared } });
  expect(new Set(detail.faults.flatMap(({ nodes }) => nodes))).toEqual(new Set(['n4']));

  const named = await run({
    changes: { timeline: [at(0, crash({ nodes: { names: ['n2'] } }))] },
    more: { rules: spared },
  });
  expect(named.detail).toMatchObject({
    verdict: 'not-runnable',
    reason: 'Fault "crash" affects n2, which the rules protect.',
  });

  const whole = await run({
    changes: {
      timeline: [at(0, crash({ nodes: { role: 'any', count: 4 } }))],
      beyondTolerance: { nodes: 4, why: 'to see it start from nothing' },
    },
    more: { rules: rules({ protectedNodes: ['n1'] }) },
  });
  expect(whole.detail).toMatchObject({
    verdict: 'not-runnable',
    reason: 'It affects 4 of 4 nodes at once, and the rules protect n1.',
  });
});

test("a probe of the user's own aborts the run", async () => {
  const { detail } = await run({
    changes: { harmMs: seconds(60) },
    more: {
      probes: { queue: async () => 11 },
      rules: rules({ stopConditions: [{ stop: 'probe', probe: 'queue', above: 10 }] }),
    },
  });

  expect(detail).toMatchObject({ verdict: 'aborted', reason: expect.stringContaining('the probe "queue" says 11') });
});

test('with safety checks off no stop condition ends the run', async () => {
  const { detail } = await run({
    settings: { safetyChecks: false },
    changes: { stopConditions: [{ stop: 'deadline', windows: 0.1 }] },
  });

  expect(detail.verdict).toBe('pass');
});

test('Ctrl-C heals, keeps what there is, and starts nothing more', async () => {
  const user = new AbortController();
  const catalogue = ['nodes/leader-failure', 'nodes/single-failure'].map((name) => experiment({ ...definition, name }));
  const reporter = {
    name: 'user',
    onProgress(progress: Progress) {
      if (progress.kind === 'fault' && progress.stage === 'proved') user.abort(new Interrupted('SIGINT'));
    },
  };

  const { results, environment } = await run({ more: { catalogue, signal: user.signal, reporters: [reporter] } });

  expect(results.exitCode).toBe(130);
  expect(results.nodeFailure.details).toMatchObject([
    { verdict: 'aborted', faults: [{ healed: { proved: true } }] },
    { verdict: 'aborted', reason: expect.stringContaining('not started') },
  ]);
  expect(environment.clusters).toHaveLength(1);
  expect(environment.clusters[0]).toMatchObject({ isStopped: true });
});

test('repetitions are thinned by the failure rate, and those left out stand in the result', async () => {
  const timeline = [
    at(seconds(0.2), pause({ nodes: { role: 'follower', count: 1 } }), { lastsMs: 100, repeats: every(500, 4) }),
  ];
  const all = await run({ changes: { timeline }, settings: { failureRate: 1 } });
  const few = await run({ changes: { timeline }, settings: { failureRate: 0.01 } });

  // Ten times the 1.4 faults of the default rate are three rounds of five.
  expect(all.detail.faults.filter(({ effective }) => effective !== null)).toHaveLength(15);
  expect(few.detail.faults).toHaveLength(5);
  expect(few.detail.faults.filter(({ effective }) => effective !== null)).toHaveLength(1);
  expect(few.detail.verdict).toBe('pass');
});

test.each([
  [{}, 1],
  [{ failureRate: 0.01 }, 1],
  [{ failureRate: 0.3 }, 3],
  [{ failureRate: 0.3, duration: 4_500 }, 3],
  [{ duration: 35_000 }, 7],
  [{ failureRate: 0.3, duration: 35_000 }, 21],
  [{ failureRate: 0.05, duration: 35_000 }, 3],
])('with the settings %j, one fault in the timeline comes %i times', async (settings, times) => {
  const { detail } = await run({ settings });

  expect(detail.verdict).toBe('pass');
  expect(detail.faults.filter(({ proof }) => proof.proved)).toHaveLength(times);
});

test('a fault that changes the system for good comes once at any rate', async () => {
  const { detail } = await run({ settings: { failureRate: 1 }, changes: { injectsOnce: true } });

  expect(detail.faults).toHaveLength(1);
});

test('another duration stretches the whole timeline', async () => {
  const { detail } = await run({ settings: { duration: seconds(4.5) } });

  const harm = detail.phases.find(({ phase }) => phase === 'harm')!;
  expect(detail.faults[0]!.injectedAtMs! - harm.startedAtMs).toBeCloseTo(1_500, -2);
  expect(harm.endedAtMs - harm.startedAtMs).toBeGreaterThanOrEqual(4_500);
});

test('reporters hear of each phase and fault, of the load, and of the end', async () => {
  const heard: string[] = [];
  const reporter = {
    name: 'ear',
    onProgress: (progress: Progress) => heard.push(progress.kind === 'phase' ? progress.phase : progress.kind),
    onExperimentEnd: () => heard.push('end'),
    onRunEnd: () => void heard.push('run end'),
  };

  await run({ more: { reporters: [reporter] } });

  expect(new Set(heard)).toEqual(
    new Set([
      'experiment-started',
      'deploy',
      'steady-state',
      'baseline',
      'harm',
      'fault',
      'load',
      'heal',
      'recovery',
      'final-reads',
      'end',
      'run end',
    ]),
  );
  expect(heard.slice(-2)).toEqual(['end', 'run end']);
});

test('a verdict whose record could not be written stays open', async () => {
  const place = memoryPlace();
  const open = async (name: string) => ({
    ...(await place.open(name)),
    close: () => Promise.reject(new Error('disk full')),
  });

  const { detail } = await run({ more: { place: { ...place, open } } });

  expect(detail).toMatchObject({ verdict: 'inconclusive', reason: expect.stringContaining('disk full') });
});

test('no harm is done when the journal cannot be written', async () => {
  const place = memoryPlace();
  const open = async (name: string) => ({
    ...(await place.open(name)),
    journal: { write: () => Promise.reject(new Error('disk full')) },
  });

  const { detail, environment } = await run({ more: { place: { ...place, open } } });

  expect(detail.faults).toMatchObject([{ proof: { proved: false, reason: expect.stringContaining('disk full') } }]);
  expect(environment.clusters[0]!.system.nodes.map(({ incarnation }) => incarnation)).toEqual([1, 1, 1, 1]);
});

test('a fault that waits for what never comes ends with its run', async () => {
  let looked = 0;
  const crashing = crash({ nodes: 'leader' });
  const forlorn: Fault = {
    ...crashing,
    inject: async (...given) => ({ crashed: await crashing.inject(...given) }),
    async proveHealed({ clock }) {
      for (;;) {
        looked += 1;
        await clock.sleep(50);
      }
    },
  };
  await run({ changes: { timeline: [at(seconds(1), forlorn, { lastsMs: seconds(1) })] } });
  const before = looked;
  expect(before).toBeGreaterThan(10);
  // The fake's time passes whenever somebody sleeps: it would have looked thousands of times by then.
  for (let turn = 0; turn < 100; turn += 1) {
    await new Promise(setImmediate);
  }
  expect(looked).toBe(before);
});

test('a signal during the repeat on a fresh deployment leaves the finished failure standing', async () => {
  const signals = new AbortController();
  const deployments: SuiteOptions['deployments'] = {
    async lease(_, room, isRepeat) {
      if (isRepeat) signals.abort(new Interrupted('SIGTERM'));
      return { environment: fakeEnvironment(), room, after: isRepeat ? null : ['nodes/other'], end: async () => [] };
    },
  };
  const checks = [{ name: 'never', check: () => fail('it broke', []) }];
  const { results, detail } = await run({ changes: { checks }, more: { deployments, signal: signals.signal } });

  expect(detail).toMatchObject({ verdict: 'fail', reuse: { fresh: { verdict: 'aborted' } } });
  expect(results).toMatchObject({ exitCode: 143, findings: [{ check: 'never', status: 'new' }] });
});

test('the result of a halted run says so', async () => {
  const halt = { at: '2027-01-01T00:00:00.000Z', reason: 'incident' };
  const killSwitch = {
    watch(onHalt: (given: typeof halt) => void) {
      onHalt(halt);
      return () => undefined;
    },
  } as NonNullable<SuiteOptions['killSwitch']>;

  const { results } = await run({ more: { killSwitch } });

  expect(results).toMatchObject({ exitCode: 4, run: { isHalted: true } });
});
