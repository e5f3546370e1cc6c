import { type Experiment, suiteOf } from '@qflow/core';
import { experimentCatalogue, protocolExperiments, quickSet, withoutAdditions } from '@qflow/plugin';
import { rollingUpgrade } from '@qflow/systems';
import { writesAndLinks, writesAndNodes } from '../../packages/chaos/systems/src/experiments/acknowledged-writes.ts';
import { code, page, table } from './markdown.ts';

export function experimentsPage(): string {
  const suites = [...new Set(experimentCatalogue.map(suiteOf))];
  return page(
    '# Experiments',
    'Each experiment puts one question to a system. `--dry-run --details` prints its faults and checks, and `qflow-chaos list --config chaos.yaml` shows those that fit yours.',
    `On Qflow, \`--quick\` runs ${quickSet.map(({ name }) => code(name)).join(', ')}.`,
    'The guides describe the experiments of [applications](../applications.md#experiments), [races and calls](kinds.md), [databases and queues](workloads.md), [operator steps](../databases.md#operator-steps) and [disks](../disks.md).',
    ...suites.flatMap((suite) => [`## ${suite}`, ofSuite(experimentCatalogue.filter((one) => suiteOf(one) === suite))]),
    '## For systems of your own',
    '[Your own system](../stores.md) also gets these.',
    listed([writesAndNodes, writesAndLinks, upgrade()]),
  );
}

/** Qflow asks some questions of its own flows, blocks and health. */
const ofSuite = (experiments: readonly Experiment[]): string =>
  table(
    ['experiment', 'question'],
    experiments.map((one) => {
      const { question } = withoutAdditions(one);
      if (protocolExperiments.includes(one)) return [code(one.name), `Only on Qflow: ${question}`];
      return [code(one.name), question === one.question ? question : `${question} On Qflow: ${one.question}`];
    }),
  );

const listed = (experiments: readonly Experiment[]): string =>
  table(
    ['experiment', 'question'],
    experiments.map(({ name, question }) => [code(name), question]),
  );

function upgrade(): Experiment {
  const start = () => ({ executable: 'node', arguments: [] });
  return rollingUpgrade({ nodes: 3, start, next: start }).experiment;
}
