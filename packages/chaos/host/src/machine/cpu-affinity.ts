import { readFileSync } from 'node:fs';
import type { ProcessIdentity } from '@qflow/core';
import { findProgram } from '../processes/find-program.ts';
import { membersOf } from '../processes/identity.ts';
import { runProgram } from '../programs/run-program.ts';
import { threadsOf, unlessGone } from './threads.ts';

const ATTEMPTS = 3;
const TASKSET_MS = 5_000;

/** Why no core can be exhausted on this machine, or null. */
export function whyNoCpuExhaustion(): string | null {
  if (process.platform !== 'linux') return 'CPU exhaustion needs Linux';
  const missing = ['taskset', 'setpriv', 'yes'].find((name) => findProgram(name, process.env.PATH) === undefined);
  if (missing !== undefined) return `there is no program "${missing}" (apt-get install util-linux coreutils)`;
  return ownCores().length > 1 ? null : 'CPU exhaustion needs a second core, for the clients';
}

/** The cores that this process may use. */
export const ownCores = (): readonly number[] =>
  affinityAt('/proc/self')
    .split(',')
    .flatMap((range) => {
      const [first = 0, last = first] = range.split('-').map(Number);
      return Array.from({ length: last - first + 1 }, (_, place) => first + place);
    });

const affinityAt = (directory: string): string =>
  /^Cpus_allowed_list:\s*(\S+)/m.exec(readFileSync(`${directory}/status`, 'latin1'))?.[1] ?? '';

/** The list of allowed cores, such as `0-3,8`, of each thread of a process. */
export const affinitiesOf = (pid: number): readonly string[] =>
  threadsOf(pid).flatMap((thread) => unlessGone(() => affinityAt(thread)));

/** Sets the cores of all threads of a tree. Repeats, since threads and processes come and go meanwhile. */
export async function setAffinity(tree: ProcessIdentity, coresOf: (pid: number) => string): Promise<void> {
  for (let attempt = 0; ; attempt++) {
    const wrong = membersOf(tree).filter(({ pid }) => affinitiesOf(pid).some((cores) => cores !== coresOf(pid)));
    if (wrong.length === 0) return;
    if (attempt === ATTEMPTS) throw new Error(`taskset could not set the cores of process ${wrong[0]!.pid}`);
    await Promise.allSettled(
      wrong.map(({ pid }) =>
        runProgram(['taskset', '-a', '-c', '-p', coresOf(pid), `${pid}`], { withinMs: TASKSET_MS }),
      ),
    );
  }
}
