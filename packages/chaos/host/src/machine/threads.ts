import { readdirSync } from 'node:fs';
import { unless } from '../child/unless.ts';

/** The result of a look at a process or thread in /proc; none if that has exited meanwhile. */
export const unlessGone = <Result>(look: () => Result): Result[] => unless(['ENOENT', 'ESRCH'], () => [look()]) ?? [];

/** The directories of a process's threads in /proc. */
export const threadsOf = (pid: number): readonly string[] =>
  unlessGone(() => readdirSync(`/proc/${pid}/task`).map((id) => `/proc/${pid}/task/${id}`)).flat();
