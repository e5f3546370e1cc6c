import { tell } from '../tool/channel.ts';
import { files } from './originals.ts';
import { type Around, type Internal, wrap } from './wrap.ts';

/** Access to the internals of one library. A missing one stops the run. */
export interface Library {
  need(value: Internal, detail: string): Internal;
  wrap(owner: Internal, name: string, around: Around): void;
}

export function libraryNamed(library: string, versionOf: () => string): Library {
  const need = (value: unknown, detail: string) =>
    value ?? tell('stop', { cause: 'misfit', library, version: versionOf(), detail });
  return {
    need,
    wrap(owner, name, around) {
      const original = need(owner?.[name], name);
      const isReplaced = Reflect.set(owner, name, original);
      need(isReplaced || undefined, `a writable ${name}`);
      wrap(owner, name, around);
    },
  };
}

export function libraryAt(file: string): Library {
  const [folder, name = file] = /^.*\/node_modules\/((?:@[^/]+\/)?[^/]+)/.exec(file) ?? [];
  return libraryNamed(name, () => JSON.parse(files.readFileSync(`${folder}/package.json`, 'utf8')).version);
}
