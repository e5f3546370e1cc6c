import { isAbsolute, relative } from 'node:path';
import { SETTINGS_VARIABLE, type Settings } from '../../contract.ts';
import type { Hosts } from '../../launch/hosts.ts';
import { quietly } from '../../quietly.ts';
import { files } from '../hooks/originals.ts';

export const settings: Required<Settings> & { readonly hosts: Hosts } = JSON.parse(process.env[SETTINGS_VARIABLE]!);

/** A server has no `tests`, so the modules that it loads ask this first. */
export const isUnderTests = settings.tests !== undefined;

export const isInWorker = isUnderTests && !settings.tests.isObserving;

/** Other workers and the developer's own programs use the same files. */
export const sharesFiles = isInWorker && !settings.tests.isSandboxed;

/** The adapter refuses unnamed addresses, always or at times. */
export const mayRefuse = settings.egress?.refuses === true || settings.egress?.passFile !== undefined;

export const root = files.realpathSync(settings.directory);

/** Relative to the project where it lies inside. */
export function shortPath(path: string): string {
  const inside = relative(root, path);
  return isAbsolute(path) && !inside.startsWith('../') ? inside : path;
}

export const projectPath = (path: string): string => relative(root, path);

/** @param folder is searched before the working directory */
export const installedFile = (specifier: string, folder = process.cwd()): string | undefined =>
  quietly(() => require.resolve(specifier, { paths: [folder, process.cwd()] }));
