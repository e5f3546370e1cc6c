import { existsSync, realpathSync } from 'node:fs';
import type { Cluster, ClusterNode, FolderControl, Folders, LeftOut } from '@qflow/core';
import { entryOf, filesOpenForWriting, isBusy, WatchedFolder } from '@qflow/host/snapshots';
import type { RowChange } from '@qflow/protocols/readers';
import { Differences } from './differences.ts';
import type { Part } from './part.ts';

/** A file that changes at this size may be a log that was opened late. Each checkpoint would copy it. */
const SUSPECT_BYTES = 32 * 1024;

export async function openFolders(cluster: Cluster, nodes: readonly ClusterNode[]): Promise<Folders> {
  if (cluster.openFolders) return cluster.openFolders(nodes);
  const owners = new Map(nodes.map((node) => [cluster.locate?.(node).dataDirectory ?? '', node.name]));
  const watched = [...owners]
    .filter(([path]) => existsSync(path))
    .map(([path, owner]) => ({ path, owner, folder: new WatchedFolder(path) }));
  return {
    folders: watched.map(({ path, owner, folder }) => ({
      name: `{data} of ${owner}`,
      scan: (keeps, looksForWriters) =>
        folder.scan(keeps, looksForWriters ? filesOpenForWriting(realpathSync(path)) : []),
      restore: async (changes) => folder.restore(changes),
    })),
    leftOut: [],
    async close() {
      for (const { folder } of watched) folder.close();
    },
  };
}

export const isFile = (entry: string | undefined): boolean => (entryOf(entry)?.kind ?? 'folder') !== 'folder';

export class FolderPart implements Part {
  readonly name: string;
  readonly differences = new Differences();
  readonly #control: FolderControl;
  readonly #suspects = new Set<string>();
  #busy: readonly string[] = [];
  /** The circumstances under which the open files were last listed. */
  #lookedAt = '';

  constructor(control: FolderControl) {
    this.name = control.name;
    this.#control = control;
  }

  get leftOut(): readonly LeftOut[] {
    return this.#busy.map((path) => ({
      what: `${path} in ${this.name}`,
      why: 'a process keeps a file open there for writing, so it is not rewound',
    }));
  }

  async changes(isRecording: boolean): Promise<readonly RowChange[]> {
    const circumstances = isRecording ? `${this.#suspects.size} suspects` : 'rewinding';
    const { changes, busy } = await this.#control.scan(isRecording, circumstances !== this.#lookedAt);
    [this.#lookedAt, this.#busy] = [circumstances, busy];
    for (const { path, before, after } of isRecording ? changes : []) {
      if (before && after && entryOf(after)!.bytes > SUSPECT_BYTES) this.#suspects.add(path);
    }
    return changes.map(({ path, before, after }) => ({ table: '', key: path, before, after }));
  }

  async restore(changes: readonly RowChange[]): Promise<void> {
    const free = this.withoutBusy(changes).map(({ key, before, after }) => ({ path: key, before, after }));
    if (free.length > 0) await this.#control.restore(free);
  }

  /** Earlier checkpoints have files that were found open only later. */
  withoutBusy(changes: readonly RowChange[]): readonly RowChange[] {
    return changes.filter(({ key, before, after }) => !(isBusy(key, this.#busy) && isFile(before ?? after)));
  }
}
