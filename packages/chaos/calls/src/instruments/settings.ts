import { type Cluster, serversOf } from '@qflow/core';
import type { Application } from '@qflow/systems';

// A description has each of these parts only for one source, and that source runs only where the part is there.

function required<Part>(part: Part | undefined, name: string): Part {
  if (part === undefined) throw new TypeError(`this run has no ${name}`);
  return part;
}

export const testsOf = ({ hosting }: Application) => required(hosting.tests, 'tests');
export const trafficSettingsOf = ({ requests }: Application) => required(requests.traffic, 'traffic');
export const firstStartOf = ({ firstStart }: Cluster) => required(firstStart, 'first start');
export const processesOf = ({ processes }: Cluster) => required(processes, 'processes');
export const firstNodeOf = ({ nodes }: Pick<Cluster, 'nodes'>) => required(nodes[0], 'node');
export const firstServerOf = (cluster: Cluster) => required(serversOf(cluster)[0], 'server');
