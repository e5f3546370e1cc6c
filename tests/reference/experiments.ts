import { withCallSuites } from '@qflow/calls';
import { type Experiment, suiteOf } from '@qflow/core';
import { experimentCatalogue, quickSet } from '@qflow/suites';
import { type OwnSystem, postgres, rollingUpgrade, withStorageSuite } from '@qflow/systems';
import { qflow } from '@qflow/targets';
import { writesAndLinks, writesAndNodes } from '../../packages/chaos/systems/src/experiments/acknowledged-writes.ts';
import { code, page, table } from './markdown.ts';
import { setups } from './setups.ts';

export function experimentsPage(): string {
  const suites = [...new Set(experimentCatalogue.map(suiteOf))];
  const ofDatabases = derived([
    ...setups.filter(({ kind }) => ['postgres', 'nats', 'etcd', 'redis'].includes(kind)),
    postgres({ nodes: 2 }),
  ]);
  const ofApplications = derived(setups.filter(({ kind }) => kind === 'application')).filter(
    (one) => !['app', 'distributed'].includes(suiteOf(one)),
  );
  return page(
    '# Experiments',
    'Each experiment puts one question to a cluster, injects faults, and judges the recorded history. A dry run prints its size, faults and checks for your target, and its report states the expectation. [What works where](what-works-where.md) lists the targets. Run one, a suite or all:',
    '```sh\nnpx qflow-chaos run nodes/leader-failure --dry-run --details    # shows faults, victims, checks and limits; starts nothing\nnpx qflow-chaos run nodes\nnpx qflow-chaos run\n```',
    `On Qflow, \`--quick\` runs ${quickSet.map(({ name }) => code(name)).join(', ')}.`,
    '## For applications',
    'These come beside [the suite `app`](../applications.md#experiments), here for a `server` with the services `db` and `api`, and the operation `write`.',
    listed(ofApplications),
    '## For databases and queues',
    'A [database](../databases.md) gets those that its operations and steps allow.',
    listed(ofDatabases),
    ...suites.flatMap((suite) => [`## ${suite}`, listed(experimentCatalogue.filter((one) => suiteOf(one) === suite))]),
    '## storage',
    'These run only when they are named: see [disks](../faults.md#power-failures-and-disk-faults).',
    listed(withStorageSuite([], qflow())),
    '## For systems of your own',
    '[Your own system](../stores.md) also gets these. [Applications](../applications.md#experiments) get the suite `app`, and [recorded traffic](../traffic.md) gets `races/traffic` and `calls/traffic`.',
    listed([writesAndNodes, writesAndLinks, upgrade()]),
  );
}

/** The experiments of these systems that no other table has. */
function derived(systems: readonly OwnSystem[]): readonly Experiment[] {
  const general = [...withStorageSuite(experimentCatalogue, qflow()), writesAndNodes, writesAndLinks];
  const all = systems.flatMap(({ experiments = [], target }) => withCallSuites(experiments, target));
  return all
    .filter((one) => !general.some(({ name }) => name === one.name))
    .filter((one, at, kept) => kept.findIndex(({ name }) => name === one.name) === at);
}

const listed = (experiments: readonly Experiment[]): string =>
  table(
    ['experiment', 'question'],
    experiments.map(({ name, question }) => [code(name), question]),
  );

function upgrade(): Experiment {
  const start = () => ({ executable: 'node', arguments: [] });
  return rollingUpgrade({ nodes: 3, start, next: start }).experiment;
}
