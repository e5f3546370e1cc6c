import { lstatSync, mkdirSync, readlinkSync, realpathSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { tried } from '../child/unless.ts';

const STICKY = 0o1000;
const MAX_LINKS = 20;

/**
 * Whether only this account and root can change the folder, or where its path leads. A missing folder is judged by its parent.
 * @param mayBeSticky accepts a folder such as /tmp, in which no one can replace the entries of others
 */
export function isOwnFolder(path: string, uid: number, mayBeSticky = false): boolean {
  function isOwn(step: string, mayBeShared: boolean, links: number): boolean {
    const parent = dirname(step);
    const found = lstatSync(step, { throwIfNoEntry: false });
    // A sticky folder such as /tmp protects the entries that exist, and no missing one.
    if (parent !== step && !isOwn(parent, found !== undefined, links)) return false;
    if (found === undefined) return true;
    if (found.uid !== uid && found.uid !== 0) return false;
    if (found.isSymbolicLink()) {
      return links < MAX_LINKS && isOwn(resolve(realpathSync(parent), readlinkSync(step)), mayBeShared, links + 1);
    }
    // By convention, a group with the number of its owner has no other member.
    const isShared = (found.mode & (found.gid === found.uid ? 0o002 : 0o022)) !== 0;
    return !isShared || (mayBeShared && (found.mode & STICKY) !== 0);
  }
  return tried(() => isOwn(resolve(path), mayBeSticky, 0)) ?? false;
}

/** Makes the folder level by level, each only within a parent that no other account controls. Returns whether it is this account's. */
export function makeOwnFolder(path: string, uid: number, mayBeSticky = false): boolean {
  const parent = dirname(path);
  if (parent !== path && makeOwnFolder(parent, uid, true) && lstatSync(path, { throwIfNoEntry: false }) === undefined) {
    mkdirSync(path, { mode: 0o700 });
  }
  return isOwnFolder(path, uid, mayBeSticky);
}
