import { createInterface } from 'node:readline';
import type { Machine, PreparedTarget, ProcessIdentity } from '@qflow/core';
import { signal, spawnProcess } from '@qflow/host';

export interface Helpers extends Pick<Machine, 'startHelper'> {
  processes(): readonly ProcessIdentity[];
}

/** Runs a target's helper programs. They carry the run label `mark`, so they end with the cluster. */
export function helperPrograms(
  prepared: Pick<PreparedTarget, 'helpers'>,
  mark: string,
  registerEnd: (process: ProcessIdentity) => Promise<void>,
): Helpers {
  const running = new Set<ProcessIdentity>();
  return {
    processes: () => [...running],
    async startHelper(name, onLine) {
      const program = prepared.helpers?.[name];
      if (program === undefined) throw new Error(`The target has no helper program "${name}"`);
      const { child, identity, exited } = await spawnProcess({ ...program, mark, stdio: ['pipe', 'pipe', 'inherit'] });
      running.add(identity);
      void exited.then(() => running.delete(identity));
      // A write to a dead helper fails; the caller learns that from `exited`.
      child.stdin?.on('error', () => undefined);
      createInterface({ input: child.stdout! }).on('line', onLine);
      await registerEnd(identity);
      return {
        exited,
        writeLine: (line) => void child.stdin?.write(`${line}\n`),
        async kill() {
          signal(identity, 'SIGKILL');
          await exited;
        },
      };
    },
  };
}
