import { serviceNamedBy } from '../cluster/selection.ts';
import { clusterNodesOf } from '../cluster/services.ts';
import type { Target } from '../cluster/target.ts';
import { FUSE_DISK } from '../cluster/volumes.ts';
import type { Experiment } from './experiment.ts';

/** The names of the nodes that a disk fault may hit. All others keep the plain disk. */
export function fuseDisksOf({ timeline, cluster }: Experiment, target: Pick<Target, 'services'>): readonly string[] {
  const selections = timeline.filter(({ fault }) => fault.needs.includes(FUSE_DISK)).map(({ fault }) => fault.nodes);
  return clusterNodesOf(target, cluster.nodes)
    .filter(({ service }) => target.services?.find(({ name }) => name === service)?.hasData !== false)
    .filter(({ name, service }) =>
      selections.some((selection) =>
        typeof selection === 'object' && 'names' in selection
          ? selection.names.includes(name)
          : service === undefined || (serviceNamedBy(selection) ?? service) === service,
      ),
    )
    .map(({ name }) => name);
}
