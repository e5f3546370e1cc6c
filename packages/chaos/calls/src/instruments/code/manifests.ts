import { readdir, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { decodeUtf8 } from '@qflow/host';

export interface Package {
  /** As it is imported. */
  readonly name: string;
  readonly folder: string;
  /** The folder of all packages, for one of Python. */
  readonly site: string | undefined;
}

export function packageOf(file: string): Package | undefined {
  const [folder, parent = '', name = ''] =
    /^(.*\/(?:node_modules|site-packages|dist-packages))\/((?:@[^/]+\/)?[^/]+)/.exec(file) ?? [];
  if (folder === undefined) return undefined;
  return { name, folder, site: parent.endsWith('node_modules') ? undefined : parent };
}

/** Without peers, which a plugin has. */
export const npmDependenciesOf = (folder: string): Promise<readonly string[]> =>
  readFile(join(folder, 'package.json'))
    .then((bytes) => Object.keys(JSON.parse(decodeUtf8(bytes, 'package.json')).dependencies))
    .catch(() => []);

/** By the names under which they are imported, which need not be those of their distributions. Without extras. */
export async function pythonDependenciesIn(site: string): Promise<ReadonlyMap<string, readonly string[]>> {
  const distributions = new Map<string, { modules: readonly string[]; required: readonly string[] }>();
  for (const folder of await readdir(site).catch(() => [])) {
    if (!folder.endsWith('.dist-info')) continue;
    const read = (name: string) => readFile(join(site, folder, name), 'utf8').catch(() => '');
    distributions.set(normalized(folder.split('-')[0]!), {
      modules: [...new Set((await read('RECORD')).match(/^\w+(?:\.py)?(?=[/,])/gm))],
      required: (await read('METADATA')).match(/(?<=^Requires-Dist: )(?!.*\bextra\b)[\w.-]+/gm) ?? [],
    });
  }
  const modulesOf = (name: string) => distributions.get(normalized(name))?.modules ?? [];
  return new Map(
    [...distributions.values()].flatMap(({ modules, required }) =>
      modules.map((name) => [name, required.flatMap(modulesOf)] as const),
    ),
  );
}

const normalized = (name: string): string => name.toLowerCase().replace(/[-_.]+/g, '_');
