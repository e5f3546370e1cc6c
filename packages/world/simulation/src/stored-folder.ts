import type { Folder, Log } from '@qflow/ports';
import type { StoredLog } from './stored-log.ts';

/** The disk that a folder lies on. */
interface Under {
  create(path: string): Log;
  drop(path: string): void;
  /** @throws StorageFailed */
  refuseRead(path: string): void;
}

/** Each file is a log of one record, so that whatever befalls logs on this disk befalls it too. */
export function openStoredFolder(prefix: string, logs: ReadonlyMap<string, StoredLog>, under: Under): Folder {
  /** Written, and not durable yet. */
  let written: Log[] = [];

  return {
    names: () =>
      [...logs]
        .filter(([path, { records }]) => path.startsWith(prefix) && records.length > 0)
        .map(([path]) => path.slice(prefix.length)),

    read(name) {
      under.refuseRead(prefix + name);
      const records = logs.get(prefix + name)?.records;
      const content = records?.at(0)?.slice() ?? null;
      if (content !== null && records?.conditionOf(0) !== 'sound') {
        content[0] = (content[0] ?? 0) ^ 1;
      }
      return content;
    },

    write(name, content) {
      if (holdsDurably(logs.get(prefix + name), content)) {
        return;
      }
      under.drop(prefix + name);
      const log = under.create(prefix + name);
      try {
        log.append(content);
      } catch (thrown) {
        // No sync may ever follow, and a full disk would use up the node's descriptors.
        log.close();
        throw thrown;
      }
      written.push(log);
    },

    sync() {
      const all = written;
      written = [];
      try {
        for (const log of all) {
          log.sync();
        }
      } finally {
        for (const log of all) {
          log.close();
        }
      }
    },

    remove: (name) => under.drop(prefix + name),
  };
}

function holdsDurably(log: StoredLog | undefined, content: Uint8Array): boolean {
  const held = log?.synced === 1 && log.records.conditionOf(0) === 'sound' ? log.records.at(0) : undefined;
  return held?.length === content.length && held.every((byte, place) => byte === content[place]);
}
