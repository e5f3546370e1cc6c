import { spawnSync } from 'node:child_process';
import { accessSync, constants, existsSync, readdirSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { nearest } from '@qflow/core';

/** What starts the nodes of a system, and has to be on this machine. */
export interface NeededProgram {
  /** A name that is looked for in PATH, or a path. */
  readonly name: string;
  /** Where a relative path starts. Absent: where this process runs. */
  readonly directory?: string;
  /** Where it was named, for whoever has to correct it. */
  readonly saidIn?: string;
  /** The command that brings it. */
  readonly install?: string;
}

/** Why the nodes cannot be started, and what to do, or null. */
export function whyMissing({ name, directory = '.', install }: NeededProgram): string | null {
  if (!existsSync(directory)) return `there is no folder ${directory} to start it in`;
  const folders = (process.env.PATH ?? '').split(':').filter((folder) => folder !== '');
  const places = name.includes('/') ? [resolve(directory, name)] : folders.map((folder) => join(folder, name));
  if (places.some(isProgram)) return null;
  if (install !== undefined) return `"${name}" is not on this machine; ${install} brings it`;
  if (name.includes('/')) return `there is no program ${places[0]}`;
  const near = nearest(name, folders.flatMap(namesIn));
  return `there is no program "${name}" in PATH${near === undefined ? '' : `; did you mean "${near}"?`}`;
}

/** What a program calls its version: `unknown` where it is missing or does not say. */
export function versionOf(name: string): string {
  const { stdout } = spawnSync(name, ['--version'], { encoding: 'utf8', timeout: 5_000, maxBuffer: 64 * 1024 });
  return /\d+(\.\d+)+/.exec(stdout ?? '')?.[0] ?? 'unknown';
}

export function isProgram(path: string): boolean {
  try {
    accessSync(path, constants.X_OK);
    return statSync(path).isFile();
  } catch {
    return false;
  }
}

export function namesIn(folder: string): readonly string[] {
  try {
    return readdirSync(folder);
  } catch {
    return [];
  }
}
