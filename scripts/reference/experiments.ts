import { type Experiment, misfit, suiteOf } from '@qflow/core';
import { rollingUpgrade, withStorageSuite } from '@qflow/own-systems';
import { experimentCatalogue, quickSet } from '@qflow/suites';
import { qflow } from '@qflow/targets';
import {
  writesAndLinks,
  writesAndNodes,
} from '../../packages/experiments/own-systems/src/experiments/acknowledged-writes.ts';
import { whereIn } from './environments.ts';
import { code, page, table } from './markdown.ts';

export function experimentsPage(): string {
  const suites = [...new Set(experimentCatalogue.map(suiteOf))];
  return page(
    '# Experiments',
    'Each experiment puts one question to a cluster, harms the cluster, and judges the recorded history. *Harm* is how long the harm phase lasts; start, baseline and recovery come on top. Run one, a suite or all:',
    '```sh\nnpx qflow-chaos run nodes/leader-failure --dry-run    # shows harm, victims, checks and limits; starts nothing\nnpx qflow-chaos run nodes\nnpx qflow-chaos run\n```',
    `\`--quick\` runs ${quickSet.map(({ name }) => code(name)).join(', ')}.`,
    ...suites.flatMap((suite) => [`## ${suite}`, listed(experimentCatalogue.filter((one) => suiteOf(one) === suite))]),
    '## storage',
    'These run only when they are named: see [disks](../disks.md).',
    table(['experiment', 'question', 'expectation'], withStorageSuite([], qflow()).map(asked)),
    '## For systems of your own',
    '[Your own system](../your-own-system.md) is asked these too, and all others that it can answer.',
    table(['experiment', 'question', 'expectation'], [writesAndNodes, writesAndLinks, upgrade()].map(asked)),
  );
}

const asked = ({ name, question, expectation }: Experiment): readonly string[] => [code(name), question, expectation];

const listed = (experiments: readonly Experiment[]): string =>
  table(
    ['experiment', 'question', 'expectation', 'nodes', 'harm', 'runs in'],
    experiments.map((one) => [
      ...asked(one),
      String(one.cluster.nodes),
      `${one.harmMs / 1_000} s`,
      whereIn((environment) => misfit(one, environment, qflow()) === null),
    ]),
  );

function upgrade(): Experiment {
  const start = () => ({ executable: 'node', arguments: [] });
  return rollingUpgrade({ nodes: 3, start, next: start }).experiment;
}
