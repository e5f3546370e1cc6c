import { type Log, StorageCorrupt, StorageFailed } from '@qflow/ports';
import type { DiskAction, DiskRule } from './disk-rule.ts';
import type { Fingerprint } from './fingerprint.ts';
import type { Incarnation } from './incarnation.ts';
import { StoredRecords } from './stored-records.ts';

export interface StoredLog {
  records: StoredRecords;
  /** So many of them are durable; the next crash may take any end of the others. */
  synced: number;
}

/** The disk that a log lies on. */
interface Under {
  readonly fingerprint: Fingerprint;
  rule(): DiskRule;
  /** @throws StorageFailed */
  refuse(action: DiskAction): void;
  takes(ms: number): void;
  /** A sync that takes so long. */
  syncs(ms: number): void;
  hasRoom(bytes: number): boolean;
  grow(bytes: number): void;
}

/** @throws StorageCorrupt when a damaged record has sound ones after it */
export function openStoredLog(name: string, log: StoredLog, existed: boolean, life: Incarnation, under: Under): Log {
  cutTornTail(name, log);
  // As the real log does: whoever opens it may tell these records, so no later refusal may take them back.
  if (life.mayAct() && !under.rule().ignoresSync) log.synced = log.records.length;
  const found = log.records.first(log.records.length);
  let told = () => found;
  let isOpen = true;
  life.openLogs += 1;

  /** False for the dead, whose writes reach nothing. */
  function mayWrite(): boolean {
    if (!life.mayAct()) {
      return false;
    }
    if (!isOpen) {
      throw new StorageFailed(name, 'EBADF');
    }
    return true;
  }

  /** What was written since the last sync is in doubt once that failed: it is cut away, as the real log does. */
  function giveUpUnsynced(): void {
    under.grow(-log.records.bytesFrom(log.synced));
    log.records.remove(log.synced);
  }

  return {
    existed,
    records: () => told(),

    append(bytes) {
      if (!mayWrite()) {
        return;
      }
      under.fingerprint.appended(life.node, bytes);
      under.takes(under.rule().writeMs);
      try {
        under.refuse('append');
        if (!under.hasRoom(bytes.length)) {
          throw new StorageFailed(name, 'ENOSPC');
        }
      } catch (error) {
        giveUpUnsynced();
        if (under.rule().failure?.halfWritten) {
          leaveHalf(log, bytes, under);
        }
        throw error;
      }
      mend(log, under);
      log.records.push(bytes);
      under.grow(bytes.length);
    },

    sync() {
      if (!mayWrite()) {
        return;
      }
      under.fingerprint.synced(life.node, log.records.length - log.synced);
      under.syncs(under.rule().syncMs);
      try {
        under.refuse('sync');
      } catch (error) {
        giveUpUnsynced();
        throw error;
      }
      if (!under.rule().ignoresSync) {
        log.synced = log.records.length;
      }
    },

    replace(records) {
      const replacement = recordsOf(records);
      const { length } = replacement;
      if (!mayWrite()) {
        return;
      }
      under.fingerprint.synced(life.node, length);
      under.takes(under.rule().writeMs);
      under.syncs(under.rule().syncMs);
      under.refuse('replace');
      // The old records go only when the new ones are there.
      if (!under.hasRoom(replacement.bytesFrom(0))) {
        throw new StorageFailed(name, 'ENOSPC');
      }
      under.grow(replacement.bytesFrom(0) - log.records.bytesFrom(0));
      log.records = replacement;
      log.synced = length;
      told = () => replacement.first(length);
    },

    close() {
      life.openLogs -= isOpen ? 1 : 0;
      isOpen = false;
    },
  };
}

function recordsOf(all: Iterable<Uint8Array>): StoredRecords {
  const records = new StoredRecords();
  for (const bytes of all) {
    records.push(bytes);
  }
  return records;
}

/** The disk died in the middle of a record: half of it is there, until the next write or opening cuts it away. */
function leaveHalf(log: StoredLog, bytes: Uint8Array, under: Under): void {
  const half = firstHalf(bytes);
  mend(log, under);
  log.records.push(half, 'half');
  log.synced = log.records.length;
  under.grow(half.length);
}

export const firstHalf = (bytes: Uint8Array): Uint8Array => bytes.subarray(0, Math.ceil(bytes.length / 2));

function mend(log: StoredLog, under: Under): void {
  const last = log.records.length - 1;
  if (log.records.conditionOf(last) === 'half') {
    under.grow(-log.records.bytesFrom(last));
    log.records.remove(last);
    log.synced = last;
  }
}

function cutTornTail(name: string, log: StoredLog): void {
  const { records, synced } = log;
  let first = 0;
  let offset = 0;
  while (first < synced && records.conditionOf(first) === 'sound') {
    offset += records.at(first)?.length ?? 0;
    first += 1;
  }
  for (let later = first; later < synced; later += 1) {
    if (records.conditionOf(later) === 'sound') {
      throw new StorageCorrupt(name, offset);
    }
  }
  records.remove(first, synced);
  log.synced = first;
}
