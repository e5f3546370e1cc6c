import { type Plugin, Registry } from '@qflow/core';
import { omit } from 'es-toolkit/object';

/** The name of the plugin that holds the experiments which a program passes as values. */
export const CALLER = 'options';

type Override = Pick<Plugin, 'name' | 'experiments' | 'targets' | 'environments'>;

/** A registry in which these parts replace those of the same name: for values that a caller hands over on purpose. */
export function overridden({ plugins }: Registry, override: Override): Registry {
  const replaced = new Set(override.experiments?.map(({ name }) => name));
  const others = plugins.map((plugin) => ({
    ...plugin,
    experiments: (plugin.experiments ?? []).filter(({ name }) => !replaced.has(name)),
    targets: omit(plugin.targets ?? {}, Object.keys(override.targets ?? {})),
    environments: omit(plugin.environments ?? {}, Object.keys(override.environments ?? {})),
  }));
  return new Registry([...others, override]);
}
