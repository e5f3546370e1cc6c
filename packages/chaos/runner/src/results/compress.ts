import { createReadStream, createWriteStream } from 'node:fs';
import { rename, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { createGzip } from 'node:zlib';
import type { RunPlace } from '@qflow/core';
import { qflowNodesIn } from './drop-data.ts';
import { namesIn } from './read.ts';

type Artefacts = Readonly<Record<string, string>>;

/** Compresses the files of each experiment once it has ended. Wrap it around the masking, which reads plain logs. */
export const compressingPlace = (place: RunPlace, runDirectory: string, withHistory: boolean): RunPlace => ({
  ...place,
  async open(experiment) {
    const opened = await place.open(experiment);
    return { ...opened, close: async () => compressArtefacts(await opened.close(), runDirectory, withHistory) };
  },
});

/**
 * Traces of nodes are always compressed. Scripts of users read histories and logs by name, so these need `withHistory`.
 * Undo journals stay plain for `recover`. Returns the artefacts with their new names.
 */
export async function compressArtefacts(
  artefacts: Artefacts,
  runDirectory: string,
  withHistory: boolean,
): Promise<Artefacts> {
  const { history, deployment } = artefacts;
  if (deployment !== undefined) {
    const folder = join(runDirectory, deployment);
    const traces = qflowNodesIn(folder)
      .flatMap(filesIn)
      .filter((path) => /events\.jsonl(\.\d+)?$/.test(path));
    for (const path of [...traces, ...(withHistory ? filesIn(join(folder, 'logs')) : [])]) await gzip(path);
  }
  const isCompressed = withHistory && history !== undefined && (await gzip(join(runDirectory, history)));
  return isCompressed ? { ...artefacts, history: `${history}.gz` } : artefacts;
}

const filesIn = (folder: string): string[] => namesIn(folder, 'files').map((name) => join(folder, name));

/** The original goes only once its copy is on disk. On a full disk it stays, and the result is false. */
async function gzip(path: string): Promise<boolean> {
  const part = `${path}.gz.part`;
  try {
    await pipeline(createReadStream(path), createGzip(), createWriteStream(part, { mode: 0o600, flush: true }));
    await rename(part, `${path}.gz`);
    await rm(path);
    return true;
  } catch {
    await rm(part, { force: true }).catch(() => undefined);
    return false;
  }
}
