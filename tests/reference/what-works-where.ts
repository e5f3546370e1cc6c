import { at, type Fault, type FaultData, misfit } from '@qflow/core';
import { code, merged, page, table } from './markdown.ts';
import { registry, type Setup, setups } from './setups.ts';

const kinds = [...new Set(setups.map(({ kind }) => kind))];
const operatorSteps = ['operator-step', 'failover'];

export function whatWorksWherePage(): string {
  const faults = registry.faults.names
    .filter((kind) => !operatorSteps.includes(kind))
    .map((kind) => row(kind, (setup) => examplesOf(kind, setup).every((fault) => isInjectable(fault, setup))));
  return page(
    '# What works where',
    'Each cell names the [environments](../concepts.md#environments) in which a fault works: **P**rocesses, **N**amespaces, **D**ocker, **K**ubernetes, **S**imulation.',
    [
      '- The *application* is [one server](../applications.md) with PostgreSQL (`db`) and an HTTP dependency (`api`).',
      '- The *HTTP store* is [three equal nodes](../stores.md) with `read`, `write` and `leader`.',
      '- The other columns are the presets of `--target`, with their default settings. PostgreSQL and NATS also have [operator steps](../databases.md#operator-steps).',
      '- The tables assume a Linux machine that lacks nothing, and a system that the run starts. A system that [runs already](../safety.md#a-system-that-runs-already) gets fewer faults.',
      '- In Docker, `races`, `calls` and HTTP faults need [a project that the run starts](../compose.md#single-calls). `calls/start` and `races/start` stay out, and so do the resilience patterns of a killed dependency. Kubernetes has none of these.',
      '- On Kubernetes, rights and pod settings limit the faults, and [further experiments](../kubernetes.md#faults) follow from the workloads.',
    ].join('\n'),

    ...listed(faults),
    '## Experiments',
    'An experiment runs where the target has its faults and the operations of its workload. `qflow-chaos list --config chaos.yaml` marks those that do not fit your system, and `--dry-run` gives the reasons. An experiment may run without an optional fault or check, and the plan and the report name those.',
  );
}

function row(name: string, works: (setup: Setup) => boolean): readonly string[] {
  const results = setups.map(works);
  const cellOf = (kind: string): string =>
    setups
      .filter((setup, index) => setup.kind === kind && results[index])
      .map(({ environment }) => environment.name[0]!.toUpperCase())
      .join(' ');
  return [code(name), ...kinds.map(cellOf)];
}

/** Rows with nothing but the last column, which is Qflow's, get a table of their own. */
function listed(rows: readonly (readonly string[])[]): readonly string[] {
  const ofQflow = rows.filter((cells) => cells.slice(1, -1).join('') === '' && cells.at(-1) !== '');
  const general = rows.filter((cells) => !ofQflow.includes(cells)).map((cells) => cells.map((cell) => cell || '–'));
  return [
    table(['fault', ...kinds], merged(general)),
    `**Only Qflow** gets these:`,
    table(
      ['fault', 'qflow'],
      merged(ofQflow).map((cells) => [cells[0]!, cells.at(-1)!]),
    ),
  ];
}

function examplesOf(kind: string, { target }: Setup): readonly Fault[] {
  const { examples = [{}] } = registry.faults.get(kind);
  const service = target.services?.find(({ name }) => name === 'api')?.name;
  const nodes = { role: 'any', count: 1, ...(service && { service }) };
  return examples.map((options) => registry.fault({ kind, nodes, ...options } as FaultData));
}

function isInjectable(fault: Fault, { experiments, environment, target }: Setup): boolean {
  const carrier = experiments.find((one) => misfit(one, environment, target) === null)!;
  return misfit({ ...carrier, timeline: [at(0, fault)] }, environment, target) === null;
}
