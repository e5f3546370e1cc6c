import { dirname, resolve } from 'node:path';
import { Misuse } from '@qflow/core';
import { openConfiguration } from '../configuration/document.ts';
import { withFilePlugin } from '../configuration/file-plugin.ts';
import { readConfiguration } from '../configuration/read.ts';
import type { Io } from '../terminal/io.ts';
import type { Catalogues } from './catalogues.ts';
import { loadPlugin } from './load.ts';

/** Adds the plugins of a configuration file. Every command and thread extends its registry here. @throws Misuse */
export async function withPlugins(
  known: Catalogues,
  config: string | undefined,
  io: Pick<Io, 'environment' | 'workingDirectory'>,
): Promise<Catalogues> {
  if (config === undefined) return known;
  const file = readConfiguration(config, io.workingDirectory, io.environment);
  const path = resolve(io.workingDirectory, config);
  const { placeOf } = openConfiguration(config, io.workingDirectory);
  let { registry } = known;
  for (const [index, specifier] of (file.plugins ?? []).entries()) {
    const where = `${placeOf(['plugins', index])}: plugins: ${specifier}`;
    try {
      registry = registry.with(await loadPlugin(specifier, dirname(path), where));
    } catch (thrown) {
      throw new Misuse(specifier, `${where}: ${thrown instanceof Error ? thrown.message : String(thrown)}`);
    }
  }
  registry = withFilePlugin(registry, file, dirname(path), placeOf);
  return registry === known.registry ? known : { ...known, registry, config: path };
}
