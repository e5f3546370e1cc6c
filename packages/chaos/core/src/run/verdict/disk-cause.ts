import type { FaultEvent } from '@qflow/checkers';
import { type CorruptedFile, diskEvents, type FileLoss, type PowerLoss } from '../../cluster/volumes.ts';

const NAMED_FILES = 2;

function size(bytes: number): string {
  if (bytes < 2 ** 10) return `${bytes} ${bytes === 1 ? 'byte' : 'bytes'}`;
  return bytes < 2 ** 20 ? `${Math.round(bytes / 2 ** 10)} KiB` : `${Math.round(bytes / 2 ** 20)} MiB`;
}

const causes: Readonly<Record<FileLoss['cause'], string>> = {
  'failed-sync': 'was not written again after its fsync had failed',
  'renamed-early': 'was renamed before it was synced',
  truncated: 'was emptied before its new content was synced',
  unsynced: 'was written and not synced',
  'unsynced-name': 'was created or renamed, and its directory was not synced',
  'unsynced-removal': 'came back, since its directory was not synced after its removal',
};

function describeLoss({ file, cause, bytes, zeros }: FileLoss): string {
  if (zeros > 0) return `\`${file}\` ends in ${size(zeros)} of zeros, as ext4 may leave an append before its fsync`;
  return `\`${file}\` ${causes[cause]}${bytes === 0 ? '' : `; ${size(bytes)} ${bytes === 1 ? 'was' : 'were'} lost`}`;
}

function listed(parts: readonly string[], separator: string): string {
  return parts.slice(0, NAMED_FILES).join(separator) + (parts.length > NAMED_FILES ? ', among other files' : '');
}

function describeError({ node, hits }: Pick<PowerLoss, 'node' | 'hits'>): string | undefined {
  if (hits.error) return `On ${node}, ${hits.error.first} failed with EIO`;
  return hits.full && `The disk of ${node} was full, and ${hits.full.first} was cut short or failed with ENOSPC`;
}

function describePowerLoss(loss: PowerLoss): string {
  const { node, hits, files, changes, keep } = loss;
  const isReboot = keep === 'all' && !hits.freeze;
  const event =
    describeError(loss) ??
    (isReboot ? `${node} was killed` : `The power of ${node} failed${hits.freeze ? ` ${hits.freeze.first}` : ''}`);
  if (changes === 0) return `${event}, and no write had reached its disk below {data}`;
  if (files.length === 0) return `${event}; its disk kept all that was written`;
  const isUnsynced = files.some(({ cause, zeros }) => cause !== 'failed-sync' && zeros === 0);
  const limit = isUnsynced ? ' (this disk does not see sync() and syncfs())' : '';
  return `${event}: ${listed(files.map(describeLoss), '; ')}${limit}`;
}

/** A fault event of a disk as a sentence; undefined for one that explains no failure. */
export function describeDiskEvent({ f, value }: FaultEvent): string | undefined {
  if (f === diskEvents.powerOff) return describePowerLoss(value as PowerLoss);
  if (f === diskEvents.ruleRemoved) return describeError(value as PowerLoss);
  if (f !== diskEvents.corrupted) return undefined;
  const { node, how, files } = value as { node: string; how: string; files: readonly CorruptedFile[] };
  const places = files.map(({ file, atByte }) => `\`${file}\` at byte ${atByte}`);
  const damage = how === 'flip' ? 'a flipped bit in' : 'a torn end of';
  return `${node} started in spite of ${damage} ${listed(places, ' and ')}`;
}

const syncSettings = 'Stored data did not survive a power failure. Check that no setting turns off or delays fsync.';

/** The usual fix for a failure after this event; undefined where the check's own advice fits. */
export function adviceAfter({ f, value }: FaultEvent): string | undefined {
  if (f === diskEvents.corrupted)
    return 'The system did not cope with corrupted data. Check that checksums are turned on. Store a checksum with each record, and refuse to go on where one is wrong.';
  const { hits, files: [loss] = [] } = value as Pick<PowerLoss, 'hits'> & Partial<PowerLoss>;
  if (hits.error)
    return 'Stored data did not survive an I/O error. Check that no setting makes the system ignore such errors. After a failed write or fsync, stop or write the data again: a second fsync does not save it.';
  if (hits.full)
    return 'Stored data did not survive a full disk. Set a quota or a reserve of free space, so that the system refuses writes earlier. Check each write for errors and for its length, and remove a partial record before the next.';
  if (loss === undefined) return undefined;
  if (loss.zeros > 0)
    return 'The system did not recover from a torn write. Check the setting for a truncated log in its crash recovery. At the start, drop an incomplete last record, also one that consists of zeros.';
  if (loss.cause === 'unsynced') return undefined;
  return loss.cause === 'unsynced-removal'
    ? `${syncSettings} After removing a file, fsync its directory before you respond.`
    : `${syncSettings} To replace a file: write a new one, fsync it, rename it, fsync the directory, and then respond.`;
}
