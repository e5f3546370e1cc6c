import { linearizable } from '@qflow/checkers';
import { fakeEnvironment, fakeTarget } from '@qflow/testkit';
import { expect, test } from 'vitest';
import type { Environment } from '../../cluster/environment.ts';
import type { NodeSelection } from '../../cluster/selection.ts';
import { experiment } from '../../experiment/define.ts';
import { at } from '../../experiment/timeline.ts';
import { crash } from '../../faults/crash.ts';
import type { ChaosVerdict, FaultRecord } from '../../result/result.ts';
import { settingsSchema } from '../../settings/settings.ts';
import { register } from '../../workloads/register.ts';
import { memoryPlace } from '../place.ts';
import { ChaosTestRunner } from '../runner.ts';
import type { Failover } from '../stage.ts';
import { resilientBehaviorsOf } from './resilient-behaviors.ts';

interface Run {
  readonly selection?: NodeSelection;
  readonly hasLeaders?: boolean;
  readonly missing?: Failover['missing'];
  readonly events?: readonly string[];
  readonly verdict?: ChaosVerdict;
}

function behaviorsOf({ selection = 'leader', hasLeaders = true, missing = null, events = [], verdict = 'pass' }: Run) {
  const failovers = [
    { fault: 'crash', nodes: ['n2'], waitedMs: 1_400.4, missing },
    { fault: 'pause', nodes: ['n1'], waitedMs: 900, missing },
  ];
  const faults = failovers.map(
    ({ fault, nodes }) => ({ fault, nodes, asked: { fault: { nodes: selection } } }) as FaultRecord,
  );
  const run = {
    harms: [{ f: 'crash', nodes: ['n2'], atMs: 1_000 }],
    nodeEvents: events.map((event) => ({ node: 'n3', event, value: null, atMs: 2_000 })),
  };
  return resilientBehaviorsOf({ id: 'nodes/x', verdict, faults }, run, { failovers, hasLeaders });
}

test('a failover of a system that reports no events is a resilient behaviour', () => {
  expect(behaviorsOf({})).toEqual([
    {
      experiment: 'nodes/x',
      behavior: 'replaced its faulty leader, and served again',
      mechanism: 'failover',
      evidence: { times: 2, faults: ['crash', 'pause'], faultyNodes: ['n1', 'n2'], longestWaitMs: 1_400 },
    },
  ]);
});

test.each<[string, Run, readonly string[]]>([
  ['the leader and a follower', { selection: { role: 'leader', count: 2 } }, ['failover']],
  ['a follower', { selection: { role: 'follower', count: 1 } }, ['redundancy']],
  ['any node', { selection: { role: 'any', count: 1 } }, ['redundancy']],
  ['a guessed leader', { hasLeaders: false }, ['redundancy']],
  ['a leader without a successor', { missing: 'leader' }, []],
  ['the leader of a failed experiment', { verdict: 'fail' }, []],
  ['a leader whose peers report the change', { events: ['view-change'] }, ['view-change']],
  ['a leader whose peers report something else', { events: ['catch-up'] }, ['failover', 'catch-up']],
])('the mechanisms after a fault on %s', (_, run, mechanisms) => {
  expect(behaviorsOf(run).map(({ mechanism }) => mechanism)).toEqual(mechanisms);
});

test('a run sees the failover of nodes that report nothing', async () => {
  const fake = fakeEnvironment();
  const environment: Environment = {
    ...fake,
    deploy: (request) => fake.deploy({ ...request, history: { ...request.history, nodeEvent: () => undefined } }),
  };
  const target = { ...fakeTarget, promises: {} };
  const runner = new ChaosTestRunner({ environment, target, settings: settingsSchema.parse({}), seed: 7, runId: 'r1' });
  const written = experiment({
    name: 'nodes/leader-failure',
    question: 'Does the store survive its leader?',
    expectation: 'It does.',
    cluster: { nodes: 4 },
    workload: register({ ratePerSecond: 20 }),
    timeline: [at(500, crash({ nodes: 'leader' }), { lastsMs: 1_000, awaitsFailover: true })],
    recovery: { withinMs: 10_000 },
    checks: [linearizable()],
  });

  const { resilientBehaviors } = await runner.run(written, await memoryPlace().open(written.name));

  expect(resilientBehaviors).toMatchObject([{ mechanism: 'failover', evidence: { times: 1, faultyNodes: ['n1'] } }]);
});
