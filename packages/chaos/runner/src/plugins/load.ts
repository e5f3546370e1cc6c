import { existsSync } from 'node:fs';
import { isAbsolute, resolve } from 'node:path';
import type { Plugin } from '@qflow/core';
import { exportsOf, exportsOfPackage, isModule } from '../module/load.ts';
import { guarded } from './guarded.ts';
import { supervised } from './supervised.ts';
import { validPlugin } from './validate.ts';

/**
 * The plugin that a file or a package exports by default, as a value or from a function.
 * @param directory where paths and the search for packages start
 * @param where names the plugin, should it block or end the process
 */
export async function loadPlugin(specifier: string, directory: string, where: string): Promise<Plugin> {
  const path = resolve(directory, specifier);
  const isFile = specifier.startsWith('.') || isAbsolute(specifier) || (isModule(specifier) && existsSync(path));
  const value = await supervised(where, async () => {
    const { default: main } = await (isFile ? exportsOf(path) : exportsOfPackage(specifier, directory));
    if (main === undefined) throw new Error('it has no default export; write "export default { name, ... }"');
    // TypeScript that was compiled to CommonJS has its default export one level deeper.
    const exported = (main as { readonly default?: unknown } | null)?.default ?? main;
    return (typeof exported === 'function' ? exported() : exported) as unknown;
  });
  return guarded(validPlugin(value));
}
