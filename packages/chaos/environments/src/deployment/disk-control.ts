import { createHash } from 'node:crypto';
import { readdir, readFile, rename, rm, writeFile } from 'node:fs/promises';
import { basename, dirname, extname, join, relative } from 'node:path';
import type { ClusterNode, DiskControl, HistoryRecorder, LogRecord } from '@qflow/core';
import { DiskUntouched } from '@qflow/host';
import { nthOf } from '../nth-of.ts';
import type { NodeProcess } from './node-process.ts';
import { readSyncs } from './syncs-file.ts';
import { reachedOn } from './volume.ts';

/** Damages the files of nodes that are not running; never a file outside `directory`, the deployment's own. */
export function diskControl(
  nodeOf: (node: ClusterNode) => NodeProcess,
  directory: string,
  history: Pick<HistoryRecorder, 'faultEvent'>,
): DiskControl {
  function idle(node: ClusterNode): NodeProcess {
    const found = nodeOf(node);
    if (found.state() !== 'gone') {
      throw new DiskUntouched(node, `the node is ${found.state()}; stop it first`);
    }
    for (const path of [found.volume.path, found.specification.logFile]) {
      const way = relative(directory, path);
      if (way === '' || way.startsWith('..')) {
        throw new DiskUntouched(node, `${path} is not inside the deployment's directory ${directory}`);
      }
    }
    return found;
  }

  type ReadLog = { readonly path: string; readonly log: Buffer; readonly records: readonly LogRecord[] };

  async function readOne(node: ClusterNode, path: string): Promise<ReadLog> {
    const log = await readFile(path);
    // A target that does not tell where its records lie has one: the whole log.
    const records = nodeOf(node).specification.logRecords?.(log) ?? [{ start: 0, end: log.length }];
    return { path, log, records };
  }

  /** What lies beside the log that the target names, and ends as its name does: those among them that have a middle. */
  async function pathOf(node: ClusterNode, which: number | undefined): Promise<string> {
    const logFile = reachedOn(nodeOf(node).volume, nodeOf(node).specification.logFile);
    if (which === undefined) return logFile;
    const names = (await namesIn(dirname(logFile))).filter((name) => extname(name) === extname(logFile)).toSorted();
    const logs = await Promise.all(names.map((name) => readOne(node, join(dirname(logFile), name))));
    return (
      nthOf(
        logs.filter(({ records }) => records.length > 1),
        which,
      )?.path ?? logFile
    );
  }

  function whyTooShort(node: ClusterNode, damage: 'tear' | 'flip', { path, log, records }: ReadLog): string | null {
    if (records.length === 0 || log.length === 0) return `its log ${path} holds no record`;
    if (damage === 'flip' && records.length < 2 && nodeOf(node).specification.logRecords !== undefined) {
      return `its log ${path} holds one record, so none is in its middle`;
    }
    return null;
  }

  async function readLog(node: ClusterNode, damage: 'tear' | 'flip', which: number | undefined): Promise<ReadLog> {
    idle(node);
    const read = await readOne(node, await pathOf(node, which));
    const why = whyTooShort(node, damage, read);
    if (why !== null) throw new DiskUntouched(node, why);
    return read;
  }

  const recordEvent = (f: string, node: ClusterNode, more: Readonly<Record<string, number | string>> = {}) =>
    history.faultEvent({ f, value: { node: node.name, ...more }, phase: 'invoked' });

  return {
    async wipe(node) {
      const { volume, specification } = idle(node);
      await volume.wipe();
      specification.afterWipe?.();
      recordEvent('disks.wipe', node);
    },

    async tear(node, which) {
      const { path, log, records } = await readLog(node, 'tear', which);
      const { start, end } = records.at(-1)!;
      // More than was ever acknowledged, cut off: what was synced before stays whole, as it does in a crash.
      const half = log.subarray(start, start + Math.max(1, (end - start) >> 1));
      await writeFile(path, Buffer.concat([log.subarray(0, end), half]));
      recordEvent('disks.tear', node, { atByte: end, bytes: half.length, ...namedIn(path, which) });
    },

    async flip(node, which) {
      const { path, log, records } = await readLog(node, 'flip', which);
      const { start, end } = records[(records.length - 1) >> 1]!;
      const atByte = start + ((end - start) >> 1);
      log[atByte]! ^= 1;
      await writeFile(path, log);
      recordEvent('disks.flip', node, { atByte, ...namedIn(path, which) });
    },

    async hasRecordsFor(node, damage, which) {
      return whyTooShort(node, damage, await readOne(node, await pathOf(node, which))) === null;
    },

    async syncs(node) {
      const { syncsFile } = nodeOf(node).specification;
      return syncsFile === undefined ? [] : readSyncs(syncsFile);
    },

    async logDigest(node, which) {
      return createHash('sha256')
        .update(await readFile(await pathOf(node, which)))
        .digest('hex');
    },

    async usedBytes(node) {
      return nodeOf(node).volume.usedBytes();
    },

    files: {
      async damage(node, folder, { removed, swapped }) {
        const dataDirectory = reachedOn(idle(node).volume);
        const fileOf = (name: string): string => join(dataDirectory, folder, name);
        const outside = [...removed, ...swapped.flat()]
          .map(fileOf)
          .find((file) => !file.startsWith(join(dataDirectory, '/')));
        if (outside !== undefined) throw new DiskUntouched(node, `${outside} is not inside its data directory`);
        for (const name of removed) {
          await rm(fileOf(name));
        }
        for (const [one, other] of swapped) {
          const aside = fileOf(`${one}.swapped`);
          await rename(fileOf(one), aside);
          await rename(fileOf(other), fileOf(one));
          await rename(aside, fileOf(other));
        }
      },

      async digests(node, folder) {
        const directory = join(reachedOn(nodeOf(node).volume), folder);
        const found = (await namesIn(directory)).map(async (name) => [name, await digestOf(join(directory, name))]);
        return Object.fromEntries(await Promise.all(found));
      },
    },
  };
}

/** The fault event names a log only where it was asked for among others. */
const namedIn = (path: string, which: number | undefined) => (which === undefined ? {} : { log: basename(path) });

async function namesIn(directory: string): Promise<readonly string[]> {
  try {
    return await readdir(directory);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return [];
    throw error;
  }
}

/** Empty for a file that went away meanwhile: nodes collect what nobody needs. */
async function digestOf(path: string): Promise<string> {
  try {
    return createHash('sha256')
      .update(await readFile(path))
      .digest('hex');
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return '';
    throw error;
  }
}
