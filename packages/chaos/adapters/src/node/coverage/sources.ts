import { basename, dirname, isAbsolute } from 'node:path';
import { quietly } from '../../quietly.ts';
import { pathOf } from '../hooks/callers.ts';
import { files } from '../hooks/originals.ts';
import { mapAt, mapOfFile, type PlacedMap, sourcesOf } from '../lines/source-maps.ts';
import { settings } from '../tool/settings.ts';

export interface Sources {
  /** The script's own file, or its name where it has none. */
  readonly file: string;
  /** The map of a transformation in memory. */
  readonly map: PlacedMap | undefined;
  readonly loaded: readonly string[];
  readonly hasChanged: boolean;
}

const { root, files: changedFiles } = settings.coverage!;

const tailOf = (file: string) => `${basename(dirname(file))}/${basename(file)}`;
const isInstalled = (file: string) => file.replace(root, '').includes('/node_modules/');

export const changed = new Set(changedFiles);
const tails = new Set(changedFiles.map(tailOf));
const names = new Set(changedFiles.map((file) => basename(file)));
const realPaths = new Map<string, string>();

export function realPathOf(file: string): string {
  if (!realPaths.has(file)) realPaths.set(file, quietly(() => files.realpathSync.native(file)) ?? file);
  return realPaths.get(file)!;
}

/** Undefined for the code of Node.js and of libraries. */
export function sourcesOfScript(url: string, mapUrl: string | undefined): Sources | undefined {
  if (url.startsWith('node:') || !(url || mapUrl)) return undefined;
  const name = (quietly(() => pathOf(url)) ?? url).replace(/\?[^/]*$/, '');
  const file = isAbsolute(name) ? realPathOf(name) : name;
  // Tools keep their builds in folders such as `node_modules/.cache`.
  const isLibrary = isInstalled(file) && !/\/node_modules\/\.(?!.*\/node_modules\/)/.test(file);
  if (isLibrary && !tails.has(tailOf(file))) return undefined;

  const isMapInMemory = mapUrl && !quietly(() => files.readFileSync(file, 'utf8'))?.includes(mapUrl);
  const map = isMapInMemory ? quietly(() => mapAt(mapUrl, isAbsolute(file) ? file : '.')) : undefined;
  const inputs = sourcesOf(map);
  const sources = (inputs.length > 0 ? inputs : [file]).flatMap(originalsOf);
  const isNamesake = (one: string) => !isAbsolute(one) && !isInstalled(one) && names.has(basename(one));
  const isTold = (one: string) => (one.startsWith(`${root}/`) && !isInstalled(one)) || tails.has(tailOf(one));
  return {
    file,
    map: inputs.length > 0 ? map : undefined,
    loaded: sources.filter((one) => isAbsolute(one) && isTold(one)),
    hasChanged: sources.some((one) => changed.has(one) || isNamesake(one)),
  };
}

function originalsOf(file: string): readonly string[] {
  if (!isAbsolute(file)) return [file];
  const sources = sourcesOf(mapOfFile(file));
  return (sources.length > 0 ? sources : [file]).map(realPathOf);
}
