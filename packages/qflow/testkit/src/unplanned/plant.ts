import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { build, type Plugin } from 'esbuild';
import { unplannedBugs } from './bugs.ts';
import { refuse } from './refuse.ts';
import { type Switched, switched, Unplantable } from './switched.ts';

const packages = new URL('../../../../', import.meta.url);

const source = (path: string): string => fileURLToPath(new URL(path, packages));
export const engineFile = (file: string): string => source(`qflow/engine/src/${file}`);

type Bugs = Parameters<typeof switched>[1];

export interface Planted extends Pick<Switched, 'rivals'> {
  /** The program. */
  readonly path: string;
}

/** Makes one program of the trial, the framework and an engine that has a switch for each bug. */
export async function plant(bugs: Bugs = unplannedBugs, name = 'trial'): Promise<Planted> {
  let files: ReadonlyMap<string, Switched>;
  try {
    files = switchedFiles(bugs);
  } catch (thrown) {
    if (thrown instanceof Unplantable) refuse(thrown.message);
    throw thrown;
  }
  // It stands inside the repository, where it finds the libraries.
  const path = source(`qflow/testkit/dist/unplanned/trials/${name}.mjs`);
  await build({
    entryPoints: [source('qflow/testkit/src/unplanned/trial.ts')],
    outfile: path,
    // The program names its sources from here. Other names would void the kept outcomes.
    absWorkingDir: source('.'),
    bundle: true,
    platform: 'node',
    target: 'node24',
    format: 'esm',
    conditions: ['source'],
    logLevel: 'error',
    plugins: [othersAsTheyAre, sources(files)],
  });
  return { path, rivals: new Map([...files.values()].flatMap(({ rivals }) => [...rivals])) };
}

/**
 * The sources of the engine that have bugs, by their paths.
 * @throws Unplantable
 */
export function switchedFiles(all: Bugs = unplannedBugs): ReadonlyMap<string, Switched> {
  const files = new Map<string, Switched>();
  for (const file of new Set(all.map((bug) => bug.file))) {
    const bugs = all.filter((bug) => bug.file === file);
    files.set(engineFile(file), switched(readFileSync(engineFile(file), 'utf8'), bugs));
  }
  return files;
}

/** Libraries stay where they are installed: some look for files beside them. */
const othersAsTheyAre: Plugin = {
  name: 'others-as-they-are',
  setup(building) {
    building.onResolve({ filter: /^[^./]/ }, ({ path, kind }) =>
      kind === 'entry-point' || path.startsWith('@qflow/') ? null : { path, external: true },
    );
  },
};

const importOfSwitches = `import { isBugOn } from ${JSON.stringify(source('qflow/testkit/src/unplanned/switches.ts'))};`;

/** Sources find the files beside them as if they stood where they stand, and some of them have switches. */
const sources = (files: ReadonlyMap<string, Switched>): Plugin => ({
  name: 'sources',
  setup(building) {
    building.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const file = files.get(path);
      return {
        contents: (file === undefined ? readFileSync(path, 'utf8') : `${importOfSwitches}\n${file.source}`)
          .replaceAll('import.meta.url', JSON.stringify(pathToFileURL(path).href))
          .replaceAll('import.meta.dirname', JSON.stringify(dirname(path))),
        loader: 'ts',
      };
    });
  },
});
