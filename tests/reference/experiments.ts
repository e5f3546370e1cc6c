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
    (one) => suiteOf(one) !== 'distributed',
  );
  return page(
    '# Experiments',
    'Each experiment puts one question to a cluster, injects faults, and judges the recorded history. *Faults* is the length of the fault phase; start, baseline and recovery come on top. Sizes and bounds are those for Qflow; [what works where](what-works-where.md) lists the other targets. Run one, a suite or all:',
    '```sh\nnpx qflow-chaos run nodes/leader-failure --dry-run    # shows faults, victims, checks and limits; starts nothing\nnpx qflow-chaos run nodes\nnpx qflow-chaos run\n```',
    `On Qflow, \`--quick\` runs ${quickSet.map(({ name }) => code(name)).join(', ')}.`,
    '## For applications',
    'These follow from the description: here a `server` with the services `db` and `api`, and the operation `write`.',
    table(['experiment', 'question', 'expectation'], ofApplications.map(asked)),
    '## For databases and queues',
    'A [database](../databases.md) gets those that its operations and steps allow.',
    table(['experiment', 'question', 'expectation'], ofDatabases.map(asked)),
    ...suites.flatMap((suite) => [`## ${suite}`, listed(experimentCatalogue.filter((one) => suiteOf(one) === suite))]),
    '## storage',
    'These run only when they are named: see [disks](../faults.md#power-failures-and-disk-faults).',
    table(['experiment', 'question', 'expectation'], withStorageSuite([], qflow()).map(asked)),
    '## For systems of your own',
    '[Your own system](../stores.md) also gets these. [Applications](../applications.md#experiments) get the suite `app`, and [recorded traffic](../traffic.md) gets `races/traffic` and `calls/traffic`.',
    table(['experiment', 'question', 'expectation'], [writesAndNodes, writesAndLinks, upgrade()].map(asked)),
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

const asked = ({ name, question, expectation }: Experiment): readonly string[] => [code(name), question, expectation];

const listed = (experiments: readonly Experiment[]): string =>
  table(
    ['experiment', 'question', 'expectation', 'nodes', 'faults'],
    experiments.map((one) => [...asked(one), String(one.cluster.nodes), `${one.harmMs / 1_000} s`]),
  );

function upgrade(): Experiment {
  const start = () => ({ executable: 'node', arguments: [] });
  return rollingUpgrade({ nodes: 3, start, next: start }).experiment;
}
