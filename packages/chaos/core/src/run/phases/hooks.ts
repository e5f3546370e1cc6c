import type { PhaseHooks } from '../../cluster/hooks.ts';
import { needsOf } from '../../experiment/define.ts';
import type { Stage } from '../stage.ts';
import { readAll } from './final-reads.ts';

/** Calls a hook of the target, if it has one. */
export function callHook(
  hooks: PhaseHooks,
  name: keyof PhaseHooks,
  stage: Stage,
  signal = stage.cut.signal,
): Promise<void> | undefined {
  const { cluster, history, experiment, injector } = stage;
  const { siege, endsBare } = experiment.configuration ?? {};
  return hooks[name]?.({
    cluster,
    history,
    signal,
    needs: needsOf(experiment),
    isRandomized: experiment.isSwarm === true,
    endsWith: siege !== undefined ? 'permanent-fault' : endsBare === true ? 'bare-quorum' : null,
    unhealed: () => injector.usedRecords().flatMap(({ healedAtMs, nodes }) => (healedAtMs === null ? [nodes] : [])),
    finalReads: () => experiment.workload.finalReads(),
    read: (reads, nodes) => readAll(stage, reads, nodes),
  });
}
