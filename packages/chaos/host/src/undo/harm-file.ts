import { existsSync, readFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import type { HarmFile } from '@qflow/core';
import { writeWholeFile } from './whole-file.ts';

/** What is written down for a node to do to itself; nothing where there is no file. */
export const readHarmFile = (path: string): HarmFile =>
  existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as HarmFile) : {};

/** Readers see the whole of it or none. A file that would hold nothing is removed. */
export async function writeHarmFile(path: string, harm: HarmFile): Promise<void> {
  if (Object.keys(harm).length === 0) {
    await rm(path, { force: true });
    return;
  }
  await writeWholeFile(path, harm);
}

/** Takes one harm out of a file, or the file away where none is named. False when it is not there. */
export async function liftFromFile(path: string, harm: string | undefined): Promise<boolean> {
  if (!existsSync(path)) {
    return false;
  }
  if (harm === undefined) {
    await rm(path);
    return true;
  }
  const { [harm]: lifted, ...others } = readHarmFile(path);
  await writeHarmFile(path, others);
  return lifted !== undefined;
}
