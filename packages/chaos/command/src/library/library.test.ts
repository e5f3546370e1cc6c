import { existsSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import * as chaos from '../index.ts';

const { ChaosTestRunner, ChaosTestSuite } = chaos;

let directory: string;
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'library-'));
  vi.stubEnv('XDG_STATE_HOME', directory);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(directory, { recursive: true });
});

const simulated = () => ({ environment: 'simulation', seed: 1, out: join(directory, 'out') });
const small = chaos.experiment({
  name: 'payments/crash',
  question: 'Does a crash break agreement?',
  expectation: 'It does not.',
  cluster: { nodes: 4 },
  workload: chaos.register({ ratePerSecond: 20 }),
  baselineMs: 1_000,
  timeline: [chaos.at(100, chaos.crash({ nodes: 'leader' }), { lastsMs: 300 })],
  recovery: { withinMs: 10_000 },
  checks: [chaos.checkers.agreement()],
});

test('without options a suite has every experiment, and the five suites divide them', () => {
  const suites = [
    chaos.NodeFailureTests,
    chaos.NetworkPartitionTests,
    chaos.ResourceExhaustionTests,
    chaos.DistributedSystemChaosTests,
    chaos.ByzantineNodeTests,
  ];

  expect(new ChaosTestSuite().experiments).toEqual(chaos.experimentCatalogue);
  expect(suites.flatMap((Suite) => new Suite({ failureRate: 0.1 }).experiments)).toEqual(chaos.experimentCatalogue);
  expect(new chaos.NodeFailureTests({ experiments: ['leader-failure'] }).experiments).toHaveLength(1);
});

test('an option wins over a variable, and a further suite stands beside the five', async () => {
  vi.stubEnv('CHAOS_FAILURE_RATE', '0.9');
  vi.stubEnv('CHAOS_INTENSITY', '0.7');
  const results = await new ChaosTestSuite({ ...simulated(), failureRate: 0.2, experiments: [small] }).run();

  expect(results).toMatchObject({
    run: { settings: { failureRate: 0.2, intensity: 0.7, safetyChecks: true } },
    nodeFailure: { totalTests: 0 },
    suites: [{ category: 'payments', passed: 1 }],
    summary: { totalTests: 1 },
  });
  expect(existsSync(join(directory, 'out/result.json'))).toBe(true);
});

test("a plugin's check is reported in its own words, and a metric that throws costs no verdict", async () => {
  const check: chaos.Checker = {
    name: 'fast',
    meaning: 'Requests are fast.',
    category: 'performance',
    advice: 'Add a cache.',
    check: () => chaos.checkers.fail('too late', []),
  };
  const metrics = [{ name: 'cost', unit: 'ms', definition: 'Cost.', measure: () => JSON.parse('') }];
  const plugins = [{ name: 'mine', metrics, experiments: [{ ...small, checks: [check] }] }];
  const result = await new ChaosTestRunner({ ...simulated(), plugins }).run('payments/crash');

  expect(result).toMatchObject({
    verdict: 'fail',
    failurePoints: [{ category: 'performance', severity: 'minor' }],
    metrics: { cost: { value: null, reason: expect.stringContaining('the metric failed') } },
  });
  const page = readFileSync(join(directory, 'out/report.html'), 'utf8');
  for (const words of ['Requests are fast.', 'Add a cache.', '1 of 4 nodes killed']) expect(page).toContain(words);
  expect(page).not.toContain('wrong answers');
});

test('the kill switch and an aborted signal keep a run from starting', async () => {
  const aborted = await new ChaosTestRunner({ ...simulated(), signal: AbortSignal.abort() }).run(small);
  expect(aborted).toMatchObject({ verdict: 'aborted', faults: [] });

  await chaos.fileLever().halt('maintenance');
  await expect(new ChaosTestRunner(simulated()).run(small)).rejects.toThrow(/halted since .*maintenance/);
});

test.each([
  [null, 'options must be an object'],
  [{ failureRate: 2 }, 'failureRate is 2; allowed is a number from 0 to 1'],
  [{ failurRate: 0.1 }, 'there is no option "failurRate"; did you mean "failureRate"?'],
  [{ environment: 'simulaton' }, 'did you mean "simulation"?'],
  [{ environment: chaos.simulation }, 'options.environment must be a name or a value'],
  [{ experiments: 'nodes' }, 'options.experiments must be a list'],
  [{ plugins: [{ name: 'mine', fault: {} }] }, 'mine: a plugin has no part "fault"; did you mean "faults"?'],
  [{ plugins: [{ name: 'mine', platforms: [] }] }, 'mine: a plugin has no part "platforms"'],
  [{ plugins: [{ name: 'mine', faults: [] }] }, 'mine: faults must be an object'],
  [{ plugins: [{ name: 'etcd' }] }, 'two plugins are named "etcd"'],
  [
    { plugins: [{ name: 'mine', faults: { crash: chaos.crash } }] },
    'plugin "mine" repeats the fault "crash" of plugin "core"',
  ],
  [
    { plugins: [{ name: 'mine', experiments: [small, small] }] },
    'plugin "mine" repeats the experiment "payments/crash"',
  ],
  [
    { environment: 'lab', plugins: [{ name: 'mine', environments: { lab: chaos.simulation } }] },
    'set its name to "lab"',
  ],
  [
    { target: 'db', plugins: [{ name: 'mine', targets: { db: () => ({ name: 'db' }) } }] },
    'target "db" of plugin "mine": its function returned a value without prepare',
  ],
])('bad options are refused in one line (%#)', (options, message) => {
  for (const Class of [ChaosTestSuite, ChaosTestRunner, chaos.NodeFailureTests]) {
    expect(() => new Class(options as never)).toThrow(message);
  }
});
