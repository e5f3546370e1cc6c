import { fitted } from '@qflow/core';
import { expect, test } from 'vitest';
import { catalogues } from '../plugins/catalogues.ts';
import { chosenTarget } from './chosen-target.ts';

/** What `qflow-chaos run --target etcd --env namespaces` asks three nodes of etcd, which pass all of it. */
const askedOfEtcd = [
  'nodes/leader-failure',
  'nodes/multiple-failures',
  'nodes/recovery-and-rejoin',
  'nodes/cascading-failures',
  'nodes/failure-during-consensus',
  'nodes/partial-failure',
  'nodes/random-failures-under-load',
  'network/split-brain',
  'network/asymmetric-partition',
  'network/intermittent-connectivity',
  'network/partition-during-consensus',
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
