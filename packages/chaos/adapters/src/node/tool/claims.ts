// Facts that the processes of one command share. Each is a link to the id of its process, since a link is made atomically.
import { join } from 'node:path';
import { claimsFolderOf } from '../../contract.ts';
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

export function release(name: string): void {
  try {
    files.unlinkSync(join(folder, name));
  } catch {
    // No process has claimed it.
  }
}

/** By a process that still runs. */
export function isClaimed(name: string): boolean {
  try {
    return kill(Number(files.readlinkSync(join(folder, name))), 0);
  } catch {
    return false;
  }
}
