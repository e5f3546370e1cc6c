// Facts that the processes of one command share. Each is a link to the id of its process, since a link is made atomically.

import { join } from 'node:path';
import { claimsFolderOf } from '../../contract.ts';
import { quietly } from '../../quietly.ts';
import { files, kill } from '../hooks/originals.ts';
import { settings } from './settings.ts';

const folder = claimsFolderOf(settings);

/** Fails where a claim of this name exists, even that of an ended process. */
export function claim(name: string): boolean {
  files.mkdirSync(folder, { recursive: true });
  try {
    files.symlinkSync(String(process.pid), join(folder, name));
    return true;
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'EEXIST') return false;
    throw error;
  }
}

export const release = (name: string): void => quietly(() => files.unlinkSync(join(folder, name)));

/** Whether a process that still runs holds this claim. */
export const isClaimed = (name: string): boolean =>
  quietly(() => kill(Number(files.readlinkSync(join(folder, name))), 0)) ?? false;
