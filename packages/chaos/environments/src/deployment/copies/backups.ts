import { cp, lstat, mkdir, readdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { type BackupControl, type ClusterNode, DISK_RESTORE, type HistoryRecorder } from '@qflow/core';
import { DiskUntouched } from '@qflow/host';
import type { NodeProcess } from '../node-process.ts';
import { reachedOn } from '../volume.ts';

/** Sockets and pipes belong to a process, and are left out. */
const copyFolder = (from: string, to: string): Promise<void> =>
  cp(from, to, {
    recursive: true,
    preserveTimestamps: true,
    verbatimSymlinks: true,
    filter: (path) => lstat(path).then((entry) => !entry.isSocket() && !entry.isFIFO()),
  });

/** Copies a folder of a node, which stands still meanwhile. Resolves with the time of the copy, on the clock of files. */
export async function copyAtRest(found: NodeProcess, folder: string, copy: string): Promise<number> {
  await rm(copy, { recursive: true, force: true });
  await mkdir(dirname(copy), { recursive: true, mode: 0o700 });
  const instance = found.instance();
  const isStopped = instance.state() === 'running' && (await instance.signal('SIGSTOP'));
  try {
    if (isStopped) await instance.until('paused');
    await copyFolder(reachedOn(found.volume, folder), copy);
    return Date.now();
  } finally {
    if (isStopped && (await instance.signal('SIGCONT'))) await instance.until('running');
  }
}

/** @param privateDirectory takes the copies, which may hold keys */
export function backupControl(
  nodeOf: (node: ClusterNode) => NodeProcess,
  privateDirectory: string,
  history: Pick<HistoryRecorder, 'faultEvent'>,
): BackupControl {
  const takenAtMs = new Map<string, number>();
  const copyOf = ({ index }: ClusterNode): string => join(privateDirectory, `backup-${index + 1}`);

  return {
    async take(node) {
      takenAtMs.set(node.name, await copyAtRest(nodeOf(node), nodeOf(node).volume.path, copyOf(node)));
    },

    async restore(node) {
      const { state, volume } = nodeOf(node);
      if (state() !== 'gone') throw new DiskUntouched(node, `the node is ${state()}; stop it first`);
      if (!takenAtMs.has(node.name)) throw new DiskUntouched(node, 'no copy of it was taken');
      await volume.wipe();
      await copyFolder(copyOf(node), reachedOn(volume));
      history.faultEvent({ f: DISK_RESTORE, value: { node: node.name }, phase: 'invoked' });
    },

    async newerFiles(node) {
      const entries = await readdir(reachedOn(nodeOf(node).volume), { withFileTypes: true, recursive: true });
      const files = await Promise.all(
        entries.flatMap((entry) => (entry.isFile() ? lstat(join(entry.parentPath, entry.name)) : [])),
      );
      return files.filter(({ mtimeMs }) => mtimeMs > (takenAtMs.get(node.name) ?? 0) + 1).length;
    },
  };
}
