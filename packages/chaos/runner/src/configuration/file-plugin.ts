import type { Plugin, Registry } from '@qflow/core';
import type { ConfigurationFile } from './document.ts';
import { experimentFrom, nameAndOptions, placedIn, type WrittenExperiment } from './experiments.ts';
import { faultFactory } from './faults.ts';
import type { Configuration } from './schema.ts';

const name = 'configuration file';

/**
 * Adds the faults and experiments of a configuration file, as one more plugin.
 * @param base the folder of the file
 * @throws Misuse with the line and column
 */
export function withFilePlugin(
  registry: Registry,
  { faults = {}, experiments = [] }: Configuration,
  base: string,
  placeOf: ConfigurationFile['placeOf'],
): Registry {
  const placed = placedIn(placeOf);
  const written = experiments.flatMap((one, index) =>
    typeof one === 'string' ? [] : [{ one, path: ['experiments', index] }],
  );
  const used = written.flatMap(({ one }) => (one.timeline ?? []).map(({ fault }) => nameAndOptions(fault)[0]));
  const implied = Object.keys(faults)
    .filter((kind) => !used.includes(kind))
    .map((kind) => ({ one: defaultExperiment(kind), path: ['faults', kind] }));
  if (written.length + implied.length === 0) return registry;

  const factories = Object.entries(faults).map(([kind, fault]) => [kind, faultFactory(kind, fault, base)]);
  const plugin: Plugin = { name, faults: Object.fromEntries(factories) };
  const withFaults = placed(['faults'], () => registry.with(plugin));
  const resolved = [...written, ...implied]
    .filter(({ one }) => one.extends === undefined)
    .map(({ one, path }) => experimentFrom(one, withFaults, placedIn(placeOf, path)));
  return placed(['experiments'], () => registry.with({ ...plugin, experiments: resolved }));
}

/** A fault that no experiment of the file uses would otherwise never run. */
const defaultExperiment = (fault: string): WrittenExperiment => ({
  name: `faults/${fault}`,
  timeline: [{ at: '500ms', fault }],
  checks: ['no-lost-elements'],
});
