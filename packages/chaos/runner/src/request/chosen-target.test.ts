import { clusterNodesOf, type Experiment, fitted } from '@qflow/core';
import { expect, test } from 'vitest';
import { catalogues } from '../plugins/catalogues.ts';
import { chosenTarget } from './chosen-target.ts';

/** What `qflow-chaos run --target etcd --env namespaces` asks three nodes of etcd, which pass all of it. */
const askedOfEtcd = [
  'nodes/leader-failure',
  'nodes/multiple-failures',
  'nodes/cascading-failures',
  'nodes/partial-failure',
  'nodes/random-failures-under-load',
  'network/split-brain',
  'network/asymmetric-partition',
  'network/intermittent-connectivity',
  'network/latency-spikes',
  'network/packet-loss',
  'network/congestion',
  'distributed/state-consistency',
  'nodes/acknowledged-writes',
  'network/acknowledged-writes',
];

test('a system that tells nothing but who leads is asked most of what Qflow is asked about nodes and network', async () => {
  const known = catalogues();
  const { experiments, target } = await chosenTarget({ target: 'etcd' }, {}, { workingDirectory: '.' }, known);
  const environment = known.registry.environment('namespaces');
  const asked = experiments.map((one) => fitted(one, { environment, target })).filter((one) => typeof one !== 'string');

  expect(asked.map(({ name }) => name)).toEqual(expect.arrayContaining(askedOfEtcd));
  expect(asked.map(({ cluster }) => cluster.nodes)).toEqual(asked.map(() => 3));
});

async function onEtcd(name: string, rate?: number) {
  const known = catalogues();
  const file = { target: { preset: 'etcd', ...(rate && { rate }) } };
  const { experiments, target } = await chosenTarget({}, file, { workingDirectory: '.' }, known);
  const written = experiments.find((one) => one.name === name)!;
  return fitted(written, { environment: known.registry.environment('namespaces'), target });
}

test.each([
  ['nodes/failure-during-consensus', 'Add "logLines.consensus"'],
  ['network/partition-during-consensus', 'Add "logLines.consensus"'],
  ['byzantine/equivocation', 'Target "etcd" tolerates only crashes. Add "byzantine: true"'],
])('%s does not run on a system that lacks its key, and says what would', async (name, remedy) => {
  expect(await onEtcd(name)).toContain(remedy);
});

test('split-brain splits three nodes three ways, and judges that', async () => {
  const { timeline, checks } = (await onEtcd('network/split-brain')) as Experiment;
  const nodes = clusterNodesOf({}, 3);

  expect(timeline.at(-1)!.fault.cuts!({ nodes, tolerance: 1 }, nodes.slice(0, 2))).toHaveLength(6);
  expect(checks.map(({ name }) => name)).toContain('refuses-without-quorum');
});

test.each([4, 20, 500])('congestion fills a link with its writes at %i requests a second', async (rate) => {
  const { timeline, workload } = (await onEtcd('network/congestion', rate)) as Experiment;

  expect(workload.options).toMatchObject({ mix: { read: 1, write: 1, cas: 0 } });
  expect(timeline[0]!.fault.data.bytesPerSecond).toBe((rate / 2) * Number(workload.options!.valueBytes));
});
