import { lstat, readdir, readFile, realpath } from 'node:fs/promises';
import { isAbsolute, join, sep } from 'node:path';
import { messageOf } from '@qflow/core';
import type { DataDirectory, Location } from './location.ts';

/** The place that the run has made for a store. */
export type OwnPlace =
  | { readonly folders: readonly string[] }
  | {
      /** Of a container whose writable mounts are all the run's: whether it has both ends of the connection from this port. */
      hasBothEnds(clientPort: number): Promise<boolean>;
    };

/** The port of a forwarded connection may equal that of a local one by chance, but not so many times in a row. */
const CONNECTIONS = 3;
/** A data directory is looked for among so many folders, the nearest first. */
const MOST_FOLDERS = 2_000;

/** Asks a server, without writing to it. Undefined only where its data lies in that place. */
export async function whyNotIn(place: OwnPlace, locate: () => Promise<Location>): Promise<string | undefined> {
  async function ask<Result>(question: (location: Location) => Promise<Result>): Promise<Result> {
    const location = await locate();
    return question(location).finally(location.close);
  }

  try {
    if ('folders' in place) {
      const directory = await ask((location) => location.dataDirectory());
      if (await liesIn(place.folders, directory)) return undefined;
      return `its server keeps its data in "${directory.path}", which is no folder that this run has made; use a preset, or start a server with the full path {data}`;
    }
    // Paths prove nothing here, since all containers of one image have the same.
    for (let count = 0; count < CONNECTIONS; count++) {
      if (!(await ask(async (location) => place.hasBothEnds(await location.clientPort()))))
        return 'its container forwards to a server that this run has not started; let the container run the server itself';
    }
    return undefined;
  } catch (thrown) {
    return `its server does not tell where its data lies (${messageOf(thrown)}); give it the login of an administrator, or let the run start a plain server`;
  }
}

async function liesIn(given: readonly string[], { path, lockFile }: DataDirectory): Promise<boolean> {
  const folders: string[] = [];
  // A command may have replaced its folder by a link to older data.
  for (const folder of given)
    if ((await lstat(folder).catch(() => undefined))?.isDirectory()) folders.push(await realpath(folder));
  if (lockFile !== undefined) return holds(folders, lockFile);
  // These paths mean another folder in each process.
  if (!isAbsolute(path) || /^\/(proc|dev\/fd)\//.test(path)) return false;
  const real = await realpath(path).catch(() => '');
  return folders.some((folder) => (real + sep).startsWith(folder + sep));
}

/** No link is followed. */
async function holds(roots: readonly string[], { name, content }: NonNullable<DataDirectory['lockFile']>) {
  const folders = [...roots];
  for (const folder of folders) {
    for (const entry of await readdir(folder, { withFileTypes: true }).catch(() => [])) {
      const path = join(folder, entry.name);
      if (entry.isDirectory() && folders.length < MOST_FOLDERS) folders.push(path);
      if (entry.isFile() && entry.name === name && (await readFile(path, 'utf8')) === content) return true;
    }
  }
  return false;
}
