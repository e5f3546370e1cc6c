import type { EntryData, RunConfiguration } from '../experiment/configuration.ts';
import type { FaultRecord } from '../result/result.ts';

/**
 * The same configuration as the run used it: every entry at the moment that it had, every repetition an entry of its own,
 * those that hit nobody gone, and the victims of a role pinned to the nodes that were hit, so that each can be taken away
 * alone and the rest still hit the same. `faults` are the run's records, in the order of its timeline.
 * @param harmMs how long the run's harm lasted, where that was not the configuration's own
 */
export function explicitTimeline(
  configuration: RunConfiguration,
  faults: readonly Pick<FaultRecord, 'effective' | 'nodes' | 'asked'>[],
  harmMs = configuration.harmMs,
): RunConfiguration {
  // Each round has victims of its own.
  if (configuration.hasRounds === true) return configuration;
  const stretch = harmMs / configuration.harmMs;
  let record = 0;
  const timeline = configuration.timeline.flatMap((entry) => {
    const { repeats, starts } = entry;
    return Array.from({ length: 1 + (repeats?.times ?? 0) }, (_, repetition): EntryData[] => {
      const done = faults[record++];
      if (done?.effective == null) return [];
      const atMs = (done.asked as { readonly atMs: number }).atMs / stretch;
      const moved = 'atMs' in starts ? { atMs } : { ...starts, afterMs: atMs };
      const fault = pinned(entry.fault, done.nodes);
      // A label names one entry.
      return [{ ...entry, fault, starts: moved, repeats: null, label: repetition === 0 ? entry.label : null }];
    }).flat();
  });
  const { order: _, ...others } = configuration;
  return { ...others, timeline };
}

/** Whom a role meant in this run, by name. Names, and what refers to another entry, stay as they are. */
function pinned(fault: EntryData['fault'], nodes: readonly string[]): EntryData['fault'] {
  const selection = fault.nodes as unknown;
  const isRole = selection === 'leader' || (typeof selection === 'object' && selection !== null && 'role' in selection);
  return isRole && nodes.length > 0 ? { ...fault, nodes: { names: [...nodes] } } : fault;
}
