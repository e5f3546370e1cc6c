import type { EntryChange } from '@qflow/core';
import { serve } from '@qflow/environments/containers/agent';
import { filesOpenForWriting, WatchedFolder } from '@qflow/host/snapshots';

// The agent of a container that has the run's volumes, or sees the processes of one node.

const folders = new Map<string, WatchedFolder>();

const methods = {
  scan(path: string, keeps: boolean, open: readonly string[]) {
    if (!folders.has(path)) folders.set(path, new WatchedFolder(path));
    return folders.get(path)!.scan(keeps, open);
  },
  restore: (path: string, changes: readonly EntryChange[]): void => folders.get(path)!.restore(changes),
  filesOpenForWriting,
};

export type FolderMethods = typeof methods;

export default function main(lines: AsyncIterable<string>): Promise<void> {
  return serve(lines, methods, async () => undefined);
}
