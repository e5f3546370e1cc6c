import { Misuse } from '../settings/misuse.ts';
import { nearest } from '../settings/nearest.ts';
import type { Plugin } from './plugin.ts';

/** One part of all plugins, such as their faults, by name and in the order of the plugins. */
export class Table<Entry> {
  readonly #noun: string;
  readonly #rows = new Map<string, { readonly entry: Entry; readonly plugin: string }>();

  /** @throws Misuse when a name is repeated */
  constructor(
    noun: string,
    plugins: readonly Plugin[],
    entriesOf: (plugin: Plugin) => readonly (readonly [string, Entry])[],
  ) {
    this.#noun = noun;
    for (const plugin of plugins) {
      for (const [name, entry] of entriesOf(plugin)) {
        const first = this.pluginOf(name);
        if (first !== undefined) {
          const owner = first === plugin.name ? '' : ` of plugin "${first}"`;
          throw new Misuse(plugin.name, `plugin "${plugin.name}" repeats the ${noun} "${name}"${owner}; rename it`);
        }
        this.#rows.set(name, { entry, plugin: plugin.name });
      }
    }
  }

  get names(): readonly string[] {
    return [...this.#rows.keys()];
  }

  get all(): readonly Entry[] {
    return [...this.#rows.values()].map(({ entry }) => entry);
  }

  has(name: string): boolean {
    return this.#rows.has(name);
  }

  pluginOf(name: string): string | undefined {
    return this.#rows.get(name)?.plugin;
  }

  /** @throws Misuse that suggests the nearest name */
  get(name: string): Entry {
    const row = this.#rows.get(name);
    if (row !== undefined) return row.entry;
    const guess = nearest(name, this.names);
    const help = guess === undefined ? `known are ${this.names.join(', ') || 'none'}` : `did you mean "${guess}"?`;
    throw new Misuse(name, `there is no ${this.#noun} "${name}"; ${help}`);
  }
}
