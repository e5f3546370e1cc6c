import type { Target } from '@qflow/core';
import { labelsOf, ownLabels } from '../system/labels.ts';
import { examplePlaces } from '../system/place.ts';
import { readBack } from '../system/preflight.ts';
import { parseTerms } from '../system/terms.ts';
import { type AttachOptions, attachOffers, prepareAttached } from './attached.ts';
import { type DeployOptions, offersOf, prepareDeployed } from './deployed.ts';
import type { SystemOptions } from './system.ts';

/** A system of the user's own: a command for each node, or processes that run already. */
export interface CommandOptions extends SystemOptions {
  /** The run starts the nodes and ends them, or attaches to them and restores them. */
  readonly nodes: DeployOptions | AttachOptions;
}

/** Any program as a target, with a client of your own. @throws RangeError when there is no node to attach to */
export function command(options: CommandOptions): Target {
  const { name = 'command', version = 'unknown', workloads = [], reports = [], services, tolerance, nodes } = options;
  const size = services?.flatMap((service) => service.nodes).length ?? options.size;
  const base = {
    name,
    version,
    workloads,
    reports,
    tolerance,
    services,
    ...(size === undefined ? {} : { size }),
    ...(options.client === undefined ? {} : { preflight: readBack }),
    ...parseTerms(options),
  };
  if (!('attach' in nodes)) {
    return {
      ...base,
      offers: offersOf({ ...options, mayLoseDisk: nodes.mayLoseDisk ?? true }),
      dialsDirectly: true,
      labels: async () => ({ origin: 'run', ...ownLabels(), ...nodes.labels }),
      commandLine: (index) => lineOf(nodes.start(index, examplePlaces(index + 1, services)[index]!)),
      prepare: async (request) => prepareDeployed(request, nodes, options),
    };
  }
  if (nodes.attach.length === 0) {
    throw new RangeError('There has to be at least one process to attach to');
  }
  const successors = new Map<number, number>();
  const pidOf = (index: number): number | undefined => successors.get(index) ?? nodes.attach[index]?.pid;
  return {
    ...base,
    attached: { nodes: nodes.attach.length, processes: nodes.attach },
    offers: attachOffers(nodes),
    labels: async (index) => labelsOf(pidOf(index)),
    commandLine: (index) => `(runs already as process ${pidOf(index)})`,
    prepare: async (request) => prepareAttached(request, nodes, options, successors),
  };
}

export const lineOf = ({
  executable,
  arguments: words,
}: {
  executable: string;
  arguments: readonly string[];
}): string =>
  [executable, ...words].map((word) => (/^[\w./:=@%+,-]+$/.test(word) ? word : JSON.stringify(word))).join(' ');
