import type { Hooks } from '../../cluster/hooks.ts';
import type { Stage } from '../stage.ts';

/** Above the number of any client. */
export const FIRST_WATCHER = 1_000_000;

/**
 * Writes down what clients would have to be lucky to see, where the cluster lets it look without disturbing anything.
 *
 * A watcher at each node reads whatever the node shows anew, so that a wrong answer counts however soon it is put right.
 * @returns how to end that
 */
export function watch({ experiment, cluster, history, processes, cut }: Stage, hooks: Hooks = {}): () => void {
  const reads = experiment.workload.ownReads?.();
  if (cluster.watch === undefined || reads === undefined) return () => undefined;

  const endReading = cluster.watch(reads, (node, { f, key, value }, result) => {
    const asked = { process: FIRST_WATCHER + node.index, f, ...(key === undefined ? {} : { key }), node: node.name };
    history.operation({ ...asked, type: 'invoke', value });
    history.operation({ ...asked, type: 'ok', value: result });
  });
  const endFollowing = processes.follow(async (operation, outcome) =>
    hooks.afterResponse?.({ cluster, history }, operation, outcome).catch((thrown) => cut.abort(thrown)),
  );
  return () => {
    endReading();
    endFollowing();
  };
}
