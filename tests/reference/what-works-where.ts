import { at, type Fault, type FaultData, misfit } from '@qflow/core';
import { code, merged, table } from './markdown.ts';
import { registry, type Setup, setups } from './setups.ts';

const kinds = [...new Set(setups.map(({ kind }) => kind))];
/** These need a key of the description, so the page tells of them below the tables. */
const needingKeys = ['operator-step', 'failover', 'old-disk', 'sybils', 'slow-requests'];

export function whatWorksWhereTables(): readonly string[] {
  const faults = registry.faults.names
    .filter((kind) => !needingKeys.includes(kind))
    .map((kind) => row(kind, (setup) => examplesOf(kind, setup).every((fault) => isInjectable(fault, setup))));
  return listed(faults);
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
