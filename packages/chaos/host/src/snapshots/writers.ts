import { constants, lstatSync, readdirSync, readlinkSync, type Stats, statSync } from 'node:fs';
import { unless } from '../child/unless.ts';

const unreadable = ['ENOENT', 'EACCES', 'EPERM', 'ESRCH'];

export const identityOf = ({ dev, ino }: Stats): string => `${dev} ${ino}`;

/** The identities of the files below a path that any visible process has open for writing. Only Linux tells. */
export function filesOpenForWriting(below: string): string[] {
  const namesIn = (folder: string) => unless(unreadable, () => readdirSync(folder)) ?? [];
  const isWritten = (link: string) => readlinkSync(link).startsWith(below) && lstatSync(link).mode & constants.S_IWUSR;
  return namesIn('/proc')
    .filter(Number)
    .flatMap((pid) => namesIn(`/proc/${pid}/fd`).map((name) => `/proc/${pid}/fd/${name}`))
    .flatMap((link) => unless(unreadable, () => (isWritten(link) ? identityOf(statSync(link)) : undefined)) ?? []);
}
