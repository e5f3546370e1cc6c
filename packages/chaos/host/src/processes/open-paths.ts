import { readdirSync, readlinkSync } from 'node:fs';

/** The paths of a process's open files, none of which is followed. Null where the system refuses to tell. */
export function openPathsOf(pid: number): readonly string[] | null {
  const paths: string[] = [];
  let isRefused = false;
  const attempt = (read: () => void): void => {
    try {
      read();
    } catch (thrown) {
      isRefused ||= (thrown as NodeJS.ErrnoException).code === 'EACCES';
    }
  };
  attempt(() => {
    for (const name of readdirSync(`/proc/${pid}/fd`))
      attempt(() => paths.push(readlinkSync(`/proc/${pid}/fd/${name}`)));
  });
  return isRefused ? null : paths;
}
