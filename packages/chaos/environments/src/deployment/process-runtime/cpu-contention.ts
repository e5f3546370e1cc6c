import type { ProcessIdentity } from '@qflow/core';
import {
  affinitiesOf,
  membersOf,
  ownCores,
  procFiles,
  type SpawnedProcess,
  setAffinity,
  spawnProcess,
} from '@qflow/host';
import type { Outsider } from '../outsider.ts';
import type { ServingNode } from '../runtime.ts';

interface Victim {
  readonly tree: ProcessIdentity;
  readonly share: number;
  /** The cores of each process before the fault. */
  readonly before: ReadonlyMap<number, string>;
}

/** Binds victims to one core, and runs busy loops there. All victims share that core, so the rest of the machine stays usable. */
export function cpuContention(nodes: readonly ServingNode[], mark: string): Outsider {
  const victims = new Map<string, Victim>();
  const loops: Promise<SpawnedProcess>[] = [];
  const core = (): string => `${ownCores().at(-1)}`;

  async function fitLoops(): Promise<void> {
    const wanted = Math.max(0, ...[...victims.values()].map(({ share }) => Math.round(1 / share) - 1));
    while (loops.length < wanted) loops.push(startLoop(core(), mark));
    await Promise.allSettled([...loops.splice(wanted).map(endLoop), ...loops]);
  }

  return {
    async apply({ name, index }, { share }: { readonly share: number }) {
      const tree = nodes[index]!.identity();
      const now = membersOf(tree).flatMap(({ pid }) =>
        affinitiesOf(pid)
          .slice(0, 1)
          .map((cores) => [pid, cores] as const),
      );
      victims.set(name, { tree, share, before: victims.get(name)?.before ?? new Map(now) });
      await setAffinity(tree, core);
      await fitLoops();
      return undefined;
    },

    async lift(name, begins) {
      const victim = victims.get(name);
      if (victim === undefined) return;
      begins();
      victims.delete(name);
      await fitLoops();
      const [inherited = core()] = victim.before.values();
      await setAffinity(victim.tree, (pid) => victim.before.get(pid) ?? inherited);
    },

    on: async () => [...victims.keys()],

    async account({ name, index }) {
      const busy = (await Promise.all(loops)).map(({ identity }) => identity.pid).filter(isBusy);
      const pids = [...membersOf(nodes[index]!.identity()).map(({ pid }) => pid), ...busy];
      const isBound = pids.flatMap(affinitiesOf).every((cores) => cores === core());
      return { isLimited: victims.has(name) && isBound && busy.length === loops.length, busyLoops: busy.length };
    },

    forget(name) {
      victims.delete(name);
      void fitLoops();
    },

    close() {
      victims.clear();
      return fitLoops();
    },
  };
}

/** The kernel ends the loop with this process, even where the watchdog dies too. */
const startLoop = (core: string, mark: string): Promise<SpawnedProcess> =>
  spawnProcess({
    executable: 'setpriv',
    arguments: ['--pdeathsig', 'KILL', 'taskset', '-c', core, 'yes'],
    environment: {},
    mark,
    stdio: 'ignore',
  });

async function endLoop(loop: Promise<SpawnedProcess>): Promise<void> {
  const { child, exited } = await loop;
  child.kill('SIGKILL');
  await exited;
}

const isBusy = (pid: number): boolean => procFiles(`${pid}/stat`)?.includes('(yes) R') === true;
