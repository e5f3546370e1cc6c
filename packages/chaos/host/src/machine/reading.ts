import { existsSync } from 'node:fs';
import { statfs } from 'node:fs/promises';
import { availableParallelism, cpus, loadavg, release } from 'node:os';
import type { HostReading, ProcessIdentity } from '@qflow/core';
import { membersOf } from '../processes/identity.ts';
import { processTable } from '../processes/process-tables/of-this-machine.ts';
import { watchOthersLoad } from './others-load.ts';
import type { SchedulingProbe } from './scheduling/probe.ts';
import { watchWaiting } from './scheduling/waiting.ts';

/** Why nobody knows how much memory is left here, or null. */
export const whyMemoryIsUnknown = (): string | null =>
  existsSync('/proc/meminfo')
    ? null
    : 'only Linux tells what programs may still take, with what is merely cached (/proc/meminfo)';

/**
 * Reads the figures of this machine; what it does not tell, they leave out.
 * @param directory lies on the disk whose free space counts
 * @param nodes the living ones
 * @param helpers all else that the run has started
 */
export function readHost(
  directory: string,
  probe: SchedulingProbe,
  nodes: () => readonly ProcessIdentity[],
  helpers: () => readonly ProcessIdentity[] = () => [],
): () => Promise<HostReading> {
  const others = watchOthersLoad();
  const waiting = watchWaiting(() => (existsSync('/proc/self') ? pidsOf(nodes()) : []));
  // Without /proc, Linux lists none.
  const machine = { cores: cpus().length || availableParallelism(), kernel: release() };
  const tellsMemory = whyMemoryIsUnknown() === null;
  return async () => {
    const { bavail, bsize } = await statfs(directory);
    const othersBusyCores = others.read(() => pidsOf([...helpers(), ...nodes()]).flat());
    return {
      ...machine,
      load: loadavg()[0] ?? 0,
      starvedMs: probe.read(),
      waitingShare: waiting.read(),
      ...(othersBusyCores === null ? {} : { othersBusyCores }),
      ...(tellsMemory ? { freeMemoryBytes: process.availableMemory() } : {}),
      // What anyone but root may still take.
      freeDiskBytes: bavail * bsize,
    };
  };
}

function pidsOf(identities: readonly ProcessIdentity[]): readonly (readonly number[])[] {
  const all = processTable.all();
  return identities.map((identity) => membersOf(identity, all).map(({ pid }) => pid));
}
