import { readdirSync } from 'node:fs';

/** The result of a look at a process or thread in /proc; none if that has exited meanwhile. */
export function unlessGone<Result>(look: () => Result): Result[] {
  try {
    return [look()];
  } catch (error) {
    const { code } = error as NodeJS.ErrnoException;
    if (code === 'ENOENT' || code === 'ESRCH') return [];
    throw error;
  }
}

/** The directories of a process's threads in /proc. */
export const threadsOf = (pid: number): readonly string[] =>
  unlessGone(() => readdirSync(`/proc/${pid}/task`).map((id) => `/proc/${pid}/task/${id}`)).flat();
